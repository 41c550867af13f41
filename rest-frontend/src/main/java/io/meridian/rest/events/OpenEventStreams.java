// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.events;

import io.meridian.engine.Bytes;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplySize;
import io.meridian.engine.budget.Backlog;
import io.meridian.engine.budget.Use;
import io.meridian.router.LoopContext;
import io.meridian.router.budget.UnreadReplies;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The event streams of one event loop, which may number thousands, and their shared state: a buffer budget, a
 * keep-alive timer and the last encoded message. Confined to the event loop, except for {@link #endAll}.
 */
public final class OpenEventStreams {
    /** The keep-alive interval. A proxy would close a connection that stays silent. */
    private static final int KEEP_ALIVE_SECONDS = 15;

    /** How many keep-alive comments are sent before yielding to other clients. */
    private static final int KEEP_ALIVES_PER_ITERATION = 100;

    /**
     * Limit (http): Unread messages of a subscription | {QUEUED_BYTES_MAX}; {REDUCED_BYTES_MAX} while an event loop's
     * clients have {TOTAL_QUEUED_BYTES_MAX} unread. Then each message, and otherwise a longer one, needs room in the
     * node's memory budget | They are dropped, and a final event says so
     */
    private static final long QUEUED_BYTES_MAX = 8L << 20;

    /** Once this much is queued for all clients together, each client is limited to REDUCED_BYTES_MAX. */
    private static final long TOTAL_QUEUED_BYTES_MAX = 64L << 20;

    /**
     * Limit (http): GraphQL events above {REDUCED_BYTES_MAX}, while an event loop has {TOTAL_QUEUED_BYTES_MAX} of
     * unread events | Sent only if the encoded event can be shared with the previous subscriber, who selected the same
     * fields | The subscription ends with {@code BUSY}
     */
    private static final long REDUCED_BYTES_MAX = 256L << 10;

    private static final Reply.Failure STOPPING = FailureKind.CLUSTERDOWN.failure("this node is stopping");

    private final LoopContext loopContext;
    private final Backlog backlog;
    private final ScheduledExecutorService loop;
    // Ordered by last activity, with the longest silent stream first.
    private final LinkedHashSet<EventStream> open = new LinkedHashSet<>();
    // The streams whose next event is too large for the remaining budget, oldest first.
    private final LinkedHashSet<EventStream> awaitingBudget = new LinkedHashSet<>();
    private boolean isWaking;
    private long queuedBytes;
    // The part of them that is in held messages, which the node's budget counts separately.
    private long heldBytes;
    private long seconds;
    private boolean isTicking;
    private final LastEvent lastText = new LastEvent(PushMessageFeed::event);
    private final LastEvent lastBase64 = new LastEvent(PushMessageFeed::base64Event);
    private @Nullable LastEvent lastCustom;

    /** The last message that was encoded in one format. */
    private static final class LastEvent {
        private final PushEncoder encoder;
        private @Nullable Reply message;
        private byte[] event = {};

        LastEvent(PushEncoder encoder) {
            this.encoder = encoder;
        }

        // Identity is intended: all subscribers receive the same object.
        @SuppressWarnings("ReferenceEquality")
        boolean has(Reply next) {
            return next == message;
        }

        byte[] of(Reply next) {
            if (!has(next)) {
                event = encoder.encode(next);
                message = next;
            }
            return event;
        }

        void forget() {
            message = null;
            event = new byte[0];
        }
    }

    public OpenEventStreams(LoopContext loopContext, ScheduledExecutorService loop) {
        this.loopContext = loopContext;
        this.backlog = new Backlog(loopContext.budget(), Use.MESSAGES);
        this.loop = loop;
    }

    /** Records activity on a stream, and returns the current time on the keep-alive clock. */
    long recordActivity(EventStream stream) {
        open.addLast(stream);
        if (!isTicking) {
            isTicking = true;
            tickLater();
        }
        return seconds;
    }

    /** Whether a message needs {@link #tryHold}. The reduced queues of thousands of streams could fill the heap. */
    boolean mustHold(byte[] event) {
        return event.length > REDUCED_BYTES_MAX || isExhausted();
    }

    /** Counts a message in the node's budget, once for all its subscribers. Null if there is no room. */
    UnreadReplies.@Nullable Held tryHold(int database, byte[] event) {
        return loopContext
                .unreadReplies()
                .tryHold(database, new Reply.Bulk(Bytes.of(event)), event.length, UnreadReplies.Loss.PERMANENT);
    }

    /**
     * Adjusts the total of queued bytes.
     *
     * @param isHeld whether {@link #tryHold} has counted them
     */
    void adjustQueued(long delta, boolean isHeld) {
        queuedBytes += delta;
        heldBytes += isHeld ? delta : 0;
        backlog.resize(queuedBytes - heldBytes);
        wakeLater();
    }

    /** Whether the shared budget is exhausted, so that each client gets only a small queue. */
    boolean isExhausted() {
        return queuedBytes >= TOTAL_QUEUED_BYTES_MAX || (queuedBytes > QUEUED_BYTES_MAX && !backlog.hasRoom());
    }

    /** Resumes a stream once the budget is no longer {@link #isExhausted exhausted}. */
    void awaitBudget(EventStream stream) {
        awaitingBudget.add(stream);
        wakeLater();
    }

    void cancelWait(EventStream stream) {
        awaitingBudget.remove(stream);
    }

    private void wakeLater() {
        if (!isWaking && !awaitingBudget.isEmpty() && !isExhausted()) {
            isWaking = true;
            defer(this::wake);
        }
    }

    /**
     * Wakes one stream per iteration. The first few use up the budget, so the others would read their entries for
     * nothing.
     */
    private void wake() {
        isWaking = false;
        if (!awaitingBudget.isEmpty() && !isExhausted()) {
            awaitingBudget.removeFirst().resume();
            wakeLater();
        }
    }

    /**
     * The current limit on one stream's queue. It shrinks under pressure, because one HTTP/2 connection can open many
     * streams.
     */
    long queuedBytesMax() {
        return isExhausted() ? REDUCED_BYTES_MAX : QUEUED_BYTES_MAX;
    }

    void remove(EventStream stream) {
        open.remove(stream);
        awaitingBudget.remove(stream);
    }

    void defer(Runnable action) {
        loopContext.atIterationEnd(action);
    }

    private void tickLater() {
        var _ = loop.schedule(this::tick, 1, TimeUnit.SECONDS);
    }

    private void tick() {
        seconds++;
        lastText.forget();
        lastBase64.forget();
        lastCustom = null;
        wakeLater();
        sendKeepAlives();
        isTicking = !open.isEmpty();
        if (isTicking) {
            tickLater();
        }
    }

    /** Sends a keep-alive comment on each stream that has been silent for too long. */
    private void sendKeepAlives() {
        for (int i = 0; i < KEEP_ALIVES_PER_ITERATION; i++) {
            if (open.isEmpty() || seconds - open.getFirst().sentSecond() < KEEP_ALIVE_SECONDS) {
                return;
            }
            open.getFirst().sendKeepAlive();
        }
        loop.execute(this::sendKeepAlives);
    }

    /** Encodes a message as an event. Consecutive calls with the same message share one array. */
    byte[] event(Reply of) {
        return lastText.of(of);
    }

    /** Like {@link #event(Reply)}, as a JSON array of base64 strings. */
    byte[] base64Event(Reply of) {
        return lastBase64.of(of);
    }

    /** Like {@link #event(Reply)}, in a feed's own format. */
    byte[] event(Reply of, PushEncoder encoder) {
        if (lastCustom == null || !lastCustom.encoder.equals(encoder)) {
            lastCustom = new LastEvent(encoder);
        }
        return lastCustom.of(of);
    }

    /** Whether the budget allows a message's event in this format. A small or shared one is always allowed. */
    boolean mayEncode(Reply message, PushEncoder encoder) {
        return !isExhausted()
                || ReplySize.onWire(message, REDUCED_BYTES_MAX) <= REDUCED_BYTES_MAX
                || (lastCustom != null && lastCustom.has(message) && lastCustom.encoder.equals(encoder));
    }

    /**
     * Ends all streams because the node is stopping, so that their clients reconnect to another node. May be called
     * from any thread.
     */
    public void endAll() {
        loop.execute(() -> List.copyOf(open).forEach(this::end));
    }

    public void end(EventStream stream) {
        stream.end(STOPPING.line());
    }
}
