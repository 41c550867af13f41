// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.protobuf.Message;
import io.meridian.proto.Parcel;
import io.meridian.proto.ParcelReceipt;
import io.meridian.store.timer.CoarseTimer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The way that entries take from this node to the learners of one far node: straight there, or through the relay of its
 * region (ADR 0058). Safe for any thread; no method waits.
 *
 * <p>It begins straight, and goes through the relay once an empty parcel has come back that way in time. When the relay
 * fails it or is slow, all calls that went there fail, and the route is straight again: Raft repeats what is missing.
 * A learner that falls far behind is sent its entries straight, even if it is the relay. If the relay fails twice for
 * one learner and serves no other, that learner becomes the relay.
 */
final class LearnerRoute implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LearnerRoute.class);

    /** How long short calls through a relay may go unanswered: some round trips between any two regions. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Bytes that are under way add to that, as on a link of 2 MB a second. */
    private static final long NANOS_A_BYTE = 500;

    private static final long LOOK_MILLIS = 200;
    /** The pause between a failure and the next trial. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long TRIAL_MILLIS_MAX = 15_000;

    private final PeerLink.Context context;
    private final PeerRegions regions;
    private final String node;
    private final ParcelFeed straight;
    // The groups whose entries take this route: their commit indices must follow them.
    private final Set<String> groups = ConcurrentHashMap.newKeySet();

    // All of these are guarded by the monitor.
    private final SequencedSet<Call> throughRelay = new LinkedHashSet<>();
    private @Nullable Detour detour;
    // The region's relay, if that has answered and yet not reached this node the last time.
    private @Nullable ParcelFeed failedRelay;
    private long unansweredBytes;
    private long lastNumber;
    private long answeredNanos = System.nanoTime();
    private long nextTrialNanos = System.nanoTime();
    private long mayRelayNanos = System.nanoTime();
    private boolean isWatched;

    /** The relay that is used, or is being tried. */
    private static final class Detour {
        final PeerRegions.Far region;
        final ParcelFeed relay;
        boolean isProven;

        Detour(PeerRegions.Far region, ParcelFeed relay) {
            this.region = region;
            this.relay = relay;
        }
    }

    /** A parcel that waits for its answer. */
    private final class Call implements InvokeCallback {
        final long sentNanos = System.nanoTime();
        final ParcelFeed feed;
        final int bytes;
        // Null for a trial.
        final @Nullable PendingCall caller;
        boolean isDone;

        Call(ParcelFeed feed, int bytes, @Nullable PendingCall caller) {
            this.feed = feed;
            this.bytes = bytes;
            this.caller = caller;
        }

        @Override
        public void complete(@Nullable Object reply, @Nullable Throwable error) {
            if (error != null) {
                failed(this, error.toString(), true);
            } else if (reply instanceof ParcelReceipt receipt
                    && (caller != null || !receipt.getProblem().isEmpty())) {
                failed(this, receipt.getProblem(), false);
            } else if (reply instanceof Message message && answered(this) && caller != null) {
                reply(caller, message, feed);
            }
        }
    }

    /** @param link for entries */
    LearnerRoute(PeerLink.Context context, PeerLink link) {
        this.context = context;
        this.regions = context.regions();
        this.node = link.peer();
        this.straight = new ParcelFeed(link, regions);
    }

    /** Sends a request as {@link OutboundStream#call}. */
    void call(Shipment shipment, InvokeCallback callback, long timeoutMillis) throws RemotingException {
        groups.add(shipment.head().getGroupId());
        List<Call> givenUp = new ArrayList<>();
        try {
            synchronized (this) {
                int bytes = shipment.data().size();
                if (unansweredBytes > 0
                        && unansweredBytes + bytes > context.options().queuedBytesMax()) {
                    context.counters().refused.increment();
                    throw new RemotingException("too many bytes are under way to " + node);
                }
                steer(shipment, givenUp);
                PendingCall caller = new PendingCall(callback, context.threads().control());
                begin(new Call(feed(), bytes, caller), label().setNumber(++lastNumber), shipment, timeoutMillis);
            }
        } finally {
            fail(givenUp, "its route has changed");
        }
    }

    /** Whether the group's last entries for the node have taken this route. */
    boolean carries(String group) {
        return groups.contains(group);
    }

    /** Sends a request that wants no reply, behind those before it; false if it was not taken. */
    synchronized boolean tell(Shipment shipment) {
        try {
            feed().add(label().setNumber(++lastNumber), shipment, null, 0);
            return true;
        } catch (RemotingException notTaken) {
            return false;
        }
    }

    /** Notes entries that took no route, as a voter's do: the node stops relaying, so that nothing delays them. */
    synchronized void bypassed(String group) {
        groups.remove(group);
        mayRelayNanos = System.nanoTime() + PAUSE_NANOS;
        PeerRegions.Far region = regions.of(node);
        if (region != null) {
            region.relay.compareAndSet(straight, null);
        }
    }

    private ParcelFeed feed() {
        return detour != null && detour.isProven ? detour.relay : straight;
    }

    private Parcel.Builder label() {
        return Parcel.newBuilder()
                .setOrigin(context.self().node())
                .setIncarnation(context.self().incarnation())
                .setTarget(node);
    }

    /** Leaves a relay that is none any more, and tries the one that is. */
    private void steer(Shipment next, List<Call> givenUp) throws RemotingException {
        PeerRegions.Far region = regions.of(node);
        ParcelFeed relay = region != null && regions.mayRelay(region) ? region.relay.get() : null;
        if (region != null
                && relay != null
                && !region.equals(regions.of(relay.link().peer()))) {
            region.relay.compareAndSet(relay, null);
            relay = null;
        }
        if (detour != null && !detour.relay.equals(relay)) {
            givenUp.addAll(goStraight("the region's relay has changed"));
        }
        if (!Objects.equals(failedRelay, relay)) {
            failedRelay = null;
        }
        // A learner that is far behind shares nothing with the others, and would only be in their way.
        if (region != null && relay != null && next.head().getEntriesCount() > 0 && relay.isPast(next.nameOf(0))) {
            region.relay.compareAndSet(straight, null);
            nextTrialNanos = System.nanoTime() + PAUSE_NANOS;
            mayRelayNanos = nextTrialNanos;
            givenUp.addAll(goStraight("it is far behind the others"));
        }
        if (detour == null
                && region != null
                && relay != null
                && !relay.equals(straight)
                && System.nanoTime() - nextTrialNanos >= 0
                && (next.bringsNewest() || relay.isShelved(next.nameOf(0)))) {
            begin(new Call(relay, 0, null), label(), null, TRIAL_MILLIS_MAX);
            detour = new Detour(region, relay);
        }
    }

    private void begin(Call call, Parcel.Builder label, @Nullable Shipment contents, long timeoutMillis)
            throws RemotingException {
        call.feed.add(label, contents, call, timeoutMillis);
        unansweredBytes += call.bytes;
        if (!call.feed.equals(straight)) {
            throughRelay.add(call);
            if (!isWatched) {
                isWatched = true;
                CoarseTimer.runAfter(LOOK_MILLIS, this::watch);
            }
        }
    }

    /** Ends a call; true only the first time, and then the caller of this must complete it. */
    private boolean end(Call call) {
        if (call.isDone) {
            return false;
        }
        call.isDone = true;
        unansweredBytes -= call.bytes;
        throughRelay.remove(call);
        return true;
    }

    private synchronized boolean answered(Call call) {
        if (!end(call)) {
            return false;
        }
        if (call.feed.equals(straight)) {
            // The first node of a region that answers while there is no relay becomes that.
            PeerRegions.Far region = regions.of(node);
            if (region != null && regions.mayRelay(region) && System.nanoTime() - mayRelayNanos >= 0) {
                region.relay.compareAndSet(null, straight);
            }
            return true;
        }
        answeredNanos = System.nanoTime();
        if (detour != null && !detour.isProven) {
            detour.isProven = true;
            failedRelay = null;
            detour.region.relayed.incrementAndGet();
            LOG.info(
                    "{}: entries for {} go through {}",
                    context.self().node(),
                    node,
                    detour.relay.link().peer());
        }
        return true;
    }

    /** Raft may read its log when it gets a reply: on the thread of the learner's link, so that no other one waits. */
    private void reply(PendingCall caller, Message reply, ParcelFeed cameBy) {
        Executor own = straight.link().dedicatedThread();
        if (own == null || cameBy.equals(straight)) {
            caller.reply(reply);
            return;
        }
        try {
            own.execute(() -> caller.reply(reply));
        } catch (RejectedExecutionException closed) {
            caller.fail(new RemotingException("the transport is closed", closed));
        }
    }

    private void failed(Call call, String reason, boolean isFeedsFault) {
        List<Call> givenUp;
        synchronized (this) {
            if (call.isDone) {
                return;
            }
            if (call.feed.equals(straight)) {
                end(call);
                givenUp = List.of(call);
            } else {
                givenUp = giveUpRelay(reason, isFeedsFault);
            }
        }
        fail(givenUp, reason);
    }

    private void watch() {
        List<Call> givenUp = List.of();
        String reason = "no answer came in time";
        synchronized (this) {
            long now = System.nanoTime();
            if (!throughRelay.isEmpty() && isLate(throughRelay.getFirst(), now)) {
                // A relay that answers for others stays: then this node, or the way between the two, is at fault.
                givenUp = giveUpRelay(reason, now - throughRelay.getFirst().feed.heardNanos() > PATIENCE_NANOS / 2);
            }
            isWatched = !throughRelay.isEmpty();
            if (isWatched) {
                CoarseTimer.runAfter(LOOK_MILLIS, this::watch);
            }
        }
        fail(givenUp, reason);
    }

    /** Whether answers have stopped, or take longer than the bytes under way explain. */
    private boolean isLate(Call oldest, long now) {
        long age = now - oldest.sentNanos;
        long silence = Math.min(age, now - answeredNanos);
        return silence > PATIENCE_NANOS + oldest.bytes * NANOS_A_BYTE
                || age > PATIENCE_NANOS + unansweredBytes * NANOS_A_BYTE;
    }

    private List<Call> giveUpRelay(String reason, boolean isRelaysFault) {
        Detour left = detour;
        nextTrialNanos = System.nanoTime() + PAUSE_NANOS;
        List<Call> ended = goStraight(reason);
        if (left == null) {
            return ended;
        }
        if (isRelaysFault) {
            left.region.relay.compareAndSet(left.relay, null);
        } else if (left.relay.equals(failedRelay)
                && left.region.relayed.get() == 0
                && System.nanoTime() - mayRelayNanos >= 0) {
            // The others have had a whole pause to try it too, so it is the relay that is cut off.
            left.region.relay.compareAndSet(left.relay, straight);
        } else {
            failedRelay = left.relay;
        }
        return ended;
    }

    /** Returns the calls that this has ended, to be failed outside of the monitor. */
    private List<Call> goStraight(String reason) {
        if (detour != null && detour.isProven) {
            detour.region.relayed.decrementAndGet();
            LOG.info(
                    "{}: entries for {} go there straight, not through {}: {}",
                    context.self().node(),
                    node,
                    detour.relay.link().peer(),
                    reason);
        }
        detour = null;
        List<Call> ended = List.copyOf(throughRelay);
        ended.forEach(this::end);
        return ended;
    }

    private void fail(List<Call> calls, String reason) {
        for (Call call : calls) {
            if (call.caller != null) {
                call.caller.fail(new RemotingException("entries have not reached " + node + ": " + reason));
            }
        }
    }

    /** Stops using a relay for a node that cannot be reached, or has left. */
    void linkBroken() {
        List<Call> givenUp;
        String reason = "its own link broke";
        synchronized (this) {
            givenUp = goStraight(reason);
        }
        fail(givenUp, reason);
    }

    @Override
    public void close() {
        straight.close();
    }
}
