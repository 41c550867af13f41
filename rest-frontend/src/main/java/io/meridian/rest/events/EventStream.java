// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.events;

import io.meridian.engine.Reply;
import io.meridian.rest.message.RestErrors;
import io.meridian.rest.message.RestRequest;
import io.meridian.rest.transport.ResponseWire;
import io.meridian.router.budget.UnreadReplies;
import io.meridian.router.stats.Traffic;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A response of server-sent events, which lasts until the client disconnects. Confined to the event loop.
 *
 * <p>Events are queued here and written in small chunks. So the backlog of a slow client can be dropped, with an error
 * event, and does not delay the other responses of its HTTP/2 connection.
 */
public final class EventStream {
    public static final String TYPE = "text/event-stream";

    private static final Logger LOG = LoggerFactory.getLogger(EventStream.class);
    private static final byte[] KEEP_ALIVE = ": keepalive\n\n".getBytes(StandardCharsets.US_ASCII);
    private static final String SLOW_CLIENT = "ERR this client reads too slowly: its pending messages were dropped";
    private static final String NO_BUFFER = "BUSY too many large events on this node are waiting to be read; reconnect";

    /**
     * Limit (http): Unread stream entries of a client | {CHUNK_BYTES * 2} plus one entry; {CHUNK_BYTES} while an event
     * loop's clients have {OpenEventStreams.TOTAL_QUEUED_BYTES_MAX} unread | Reading pauses. A longer entry waits until
     * the other clients have read theirs or are disconnected
     *
     * <p>Even if all other streams of an HTTP/2 connection have a chunk pending, one response still fits into the
     * connection's budget.
     */
    private static final int CHUNK_BYTES = 8 * 1024;

    /** How long a killed client has to receive its final error event. */
    private static final long KILLED_SECONDS = 5;

    /** The memory overhead of a queued event. */
    private static final int EVENT_OVERHEAD_BYTES = 32;

    private final ResponseWire wire;
    private final ChannelHandlerContext context;
    private final OpenEventStreams all;
    private final EventFeed feed;
    private final Traffic traffic;
    private final int database;
    private final Runnable deferredWrite = this::write;
    private ArrayDeque<Queued> queue = new ArrayDeque<>(0);
    private long queuedBytes;
    // How many bytes of the first queued event were already written.
    private int writtenOfFirst;
    private long sentSecond;
    private boolean isScheduled;
    // Whether a chunk was written that the client has not received yet.
    private boolean isWriting;
    private boolean isEnding;
    private boolean isClosed;
    private boolean isKilled;

    /** @param held the message's part of the node's budget */
    // It is never compared.
    @SuppressWarnings("ArrayRecordComponent")
    private record Queued(byte[] event, UnreadReplies.@Nullable Held held) {}

    public EventStream(
            ResponseWire wire,
            ChannelHandlerContext context,
            OpenEventStreams all,
            EventFeed feed,
            Traffic traffic,
            int database) {
        this.database = database;
        this.wire = wire;
        this.context = context;
        this.all = all;
        this.feed = feed;
        this.traffic = traffic;
    }

    /**
     * Whether to start an event stream after this reply to the feed's command. A browser gets one even after a
     * transient failure, so that it retries: EventSource reconnects when a stream ends, but never after a status other
     * than 200.
     */
    public static boolean shouldStart(Reply reply, RestRequest request) {
        if (!(reply instanceof Reply.Failure failure)) {
            return true;
        }
        HttpResponseStatus status = RestErrors.statusOf(failure);
        return request.method().equals(HttpMethod.GET)
                && request.headers().get("accept", "").contains(TYPE)
                && (status.equals(HttpResponseStatus.SERVICE_UNAVAILABLE)
                        || status.equals(HttpResponseStatus.TOO_MANY_REQUESTS));
    }

    /** Sends a push message from the session. */
    public void push(Reply message) {
        Optional<PushEncoder> encoder = feed.pushEncoder();
        if (encoder.isPresent()) {
            push(message, encoder.get());
        } else {
            sendMessage(feed.isBase64() ? all.base64Event(message) : all.event(message));
        }
    }

    private void push(Reply message, PushEncoder encoder) {
        if (isEnding || isClosed) {
            return;
        }
        // Clients choose their encoders, so each of them could otherwise have its own copy of a large message.
        if (!all.mayEncode(message, encoder)) {
            abort(NO_BUFFER);
            return;
        }
        byte[] event = all.event(message, encoder);
        if (event.length > 0) {
            sendMessage(event);
        }
    }

    private void sendMessage(byte[] event) {
        if (!all.mustHold(event)) {
            send(event);
        } else if (admits(event)) {
            UnreadReplies.Held held = all.tryHold(database, event);
            if (held == null) {
                abort(NO_BUFFER);
            } else {
                add(new Queued(event, held));
            }
        }
    }

    /** Sends a comment, so that the client receives the response's head before the first event. */
    public void sendComment() {
        send(KEEP_ALIVE);
    }

    /** Sends an event, unless the stream is ending. The caller must not modify the array afterwards. */
    void send(byte[] event) {
        if (admits(event)) {
            add(new Queued(event, null));
        }
    }

    /** Whether the event may be queued. Ends the stream if its client is too slow for that. */
    private boolean admits(byte[] event) {
        if (isEnding || isClosed) {
            return false;
        }
        if (isWriting && !queue.isEmpty() && queuedBytes + event.length > all.queuedBytesMax()) {
            LOG.warn(
                    "closing the event stream of {}: it does not read its messages",
                    context.channel().remoteAddress());
            abort(SLOW_CLIENT);
            return false;
        }
        return true;
    }

    /** Drops the queued events, and ends the stream with an error event. */
    void abort(String reason) {
        if (!isEnding && !isClosed && !queue.isEmpty()) {
            drop();
        }
        end(reason);
    }

    /** Disconnects the client after an error event. A client that only listens might not notice a silent close. */
    public void kill() {
        if (!isKilled) {
            isKilled = true;
            abort("ERR disconnected, and messages may have been lost; reconnect");
            var _ = context.executor().schedule(this::close, KILLED_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void close() {
        var _ = context.close();
    }

    /** Drops the queued events, except one that is already partly written. */
    private void drop() {
        while (queue.size() > (writtenOfFirst > 0 ? 1 : 0)) {
            release(queue.removeLast());
        }
        queue = new ArrayDeque<>(queue);
    }

    /** Ends the stream with an error event, after all queued events. */
    public void end(String reason) {
        if (!isEnding && !isClosed) {
            isEnding = true;
            add(new Queued(feed.error(reason), null));
        }
    }

    /** Ends the stream without any event, for a HEAD request. */
    public void endAfterHead() {
        isEnding = true;
        isClosed = true;
        var _ = wire.writeChunk(context, Unpooled.EMPTY_BUFFER, true);
    }

    private void release(Queued queued) {
        count(queued, -1);
        if (queued.held != null) {
            queued.held.release();
        }
    }

    private void count(Queued queued, int sign) {
        long more = sign * ((long) queued.event.length + EVENT_OVERHEAD_BYTES);
        queuedBytes += more;
        all.adjustQueued(more, queued.held != null);
    }

    /** Releases the stream's resources after the client has disconnected. */
    public void onDisconnect() {
        isClosed = true;
        writtenOfFirst = 0;
        drop();
        all.remove(this);
    }

    /** Sends a keep-alive comment, unless a write is pending. */
    void sendKeepAlive() {
        sentSecond = all.recordActivity(this);
        if (!isWriting) {
            send(KEEP_ALIVE);
        }
    }

    /** When the stream last sent something, on the clock of {@link OpenEventStreams}. */
    long sentSecond() {
        return sentSecond;
    }

    /** Resumes the feed, because the session accepts commands again. */
    public void resume() {
        all.cancelWait(this);
        if (!isEnding && !isClosed) {
            feed.resume(this);
        }
    }

    /**
     * The bytes that the feed may spend on events that no other client shares: one chunk if the event loop's budget is
     * exhausted.
     */
    long budgetBytes() {
        return all.isExhausted() ? CHUNK_BYTES : Long.MAX_VALUE;
    }

    /** Resumes the feed once more {@link #budgetBytes budget} is available. */
    void awaitBudget() {
        if (!isClosed) {
            all.awaitBudget(this);
        }
    }

    /** Runs the action at the end of this event loop iteration, unless the stream has closed by then. */
    void defer(Runnable action) {
        all.defer(() -> {
            if (!isClosed) {
                action.run();
            }
        });
    }

    private void add(Queued queued) {
        queue.add(queued);
        count(queued, 1);
        if (queuedBytes >= CHUNK_BYTES) {
            write();
        } else if (!isScheduled && !isWriting) {
            isScheduled = true;
            all.defer(deferredWrite);
        }
    }

    private void write() {
        isScheduled = false;
        while (!isWriting && !isClosed && !queue.isEmpty()) {
            ByteBuf chunk = nextChunk();
            traffic.written(chunk.readableBytes());
            isClosed = isEnding && queue.isEmpty();
            sentSecond = all.recordActivity(this);
            ChannelFuture written = wire.writeChunk(context, chunk, isClosed);
            if (!written.isSuccess()) {
                isWriting = true;
                var _ = written.addListener(result -> {
                    // A failed write means that the client has disconnected.
                    if (result.isSuccess()) {
                        isWriting = false;
                        write();
                    }
                });
            }
        }
        if (!isWriting) {
            resume();
        }
    }

    private ByteBuf nextChunk() {
        ByteBuf chunk = Unpooled.buffer((int) Math.min(queuedBytes, CHUNK_BYTES));
        while (chunk.isWritable() && !queue.isEmpty()) {
            byte[] first = queue.getFirst().event;
            int count = Math.min(chunk.writableBytes(), first.length - writtenOfFirst);
            chunk.writeBytes(first, writtenOfFirst, count);
            writtenOfFirst += count;
            if (writtenOfFirst == first.length) {
                release(queue.remove());
                writtenOfFirst = 0;
            }
        }
        if (queue.isEmpty()) {
            // Replace the deque, whose array may have grown.
            queue = new ArrayDeque<>(0);
        }
        return chunk;
    }
}
