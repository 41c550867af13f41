// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.protobuf.Message;
import io.meridian.proto.RelayBatch;
import io.meridian.proto.RelayReceipt;
import io.meridian.store.timer.CoarseTimer;
import io.meridian.time.NodeClock;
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
 * The route of entries from this node to the learners on one remote node: direct, or through its region's relay (ADR
 * 0058). Thread-safe and non-blocking.
 *
 * <p>The route starts direct, and switches to the relay once an empty relay batch has made the round trip in time. If
 * the relay fails or is slow, all calls through it fail and the route is direct again; Raft resends what is missing. A
 * learner that falls far behind gets its entries directly, even if it is the relay. If the relay fails twice for one
 * learner and serves no other, that learner becomes the relay.
 */
final class LearnerRoute implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LearnerRoute.class);

    /** The timeout for small calls through a relay: a few round trips between any two regions. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** In-flight bytes extend the timeout, assuming a link of 2 MB/s. */
    private static final long NANOS_PER_BYTE = 500;

    private static final long CHECK_MILLIS = 200;
    /** The delay between a failure and the next trial of the relay. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long TRIAL_MILLIS_MAX = 15_000;

    private final NodeClock clock;
    private final PeerLink.Context context;
    private final PeerRegions regions;
    private final String node;
    private final RelaySender direct;
    // The groups whose entries take this route. Their commit indexes must take it too.
    private final Set<String> groups = ConcurrentHashMap.newKeySet();

    // These fields are guarded by the monitor.
    private final SequencedSet<Call> throughRelay = new LinkedHashSet<>();
    private @Nullable Detour detour;
    // The region's relay, if last time it responded but could not reach this route's node.
    private @Nullable RelaySender failedRelay;
    private long unansweredBytes;
    private long lastNumber;
    private long answeredNanos;
    private long nextTrialNanos;
    private long mayRelayNanos;
    private boolean isWatched;

    /** The relay in use or on trial. */
    private static final class Detour {
        final PeerRegions.RemoteRegion region;
        final RelaySender relay;
        boolean isProven;

        Detour(PeerRegions.RemoteRegion region, RelaySender relay) {
            this.region = region;
            this.relay = relay;
        }
    }

    /** A relay batch that is waiting for its reply. */
    private final class Call implements InvokeCallback {
        final long sentNanos = clock.nanos();
        final RelaySender sender;
        final int bytes;
        // Null for a trial.
        final @Nullable PendingCall caller;
        boolean isDone;

        Call(RelaySender sender, int bytes, @Nullable PendingCall caller) {
            this.sender = sender;
            this.bytes = bytes;
            this.caller = caller;
        }

        @Override
        public void complete(@Nullable Object reply, @Nullable Throwable error) {
            if (error != null) {
                failed(this, error.toString(), true);
            } else if (reply instanceof RelayReceipt receipt
                    && (caller != null || !receipt.getProblem().isEmpty())) {
                failed(this, receipt.getProblem(), false);
            } else if (reply instanceof Message message && answered(this) && caller != null) {
                reply(caller, message, sender);
            }
        }
    }

    /** @param link the link that carries entries */
    LearnerRoute(PeerLink.Context context, PeerLink link) {
        this.clock = context.clock();
        this.mayRelayNanos = clock.nanos();
        this.nextTrialNanos = clock.nanos();
        this.answeredNanos = clock.nanos();
        this.context = context;
        this.regions = context.regions();
        this.node = link.peer();
        this.direct = new RelaySender(link, regions, clock);
    }

    /** Sends a request like {@link OutboundStream#call}. */
    void call(DetachedEntries entries, InvokeCallback callback, long timeoutMillis) throws RemotingException {
        groups.add(entries.head().getGroupId());
        List<Call> aborted = new ArrayList<>();
        try {
            synchronized (this) {
                int bytes = entries.data().size();
                if (unansweredBytes > 0
                        && unansweredBytes + bytes > context.options().queuedBytesMax()) {
                    context.counters().refused.increment();
                    throw new RemotingException("too many bytes are in flight to " + node);
                }
                updateRoute(entries, aborted);
                PendingCall caller = new PendingCall(callback, context.threads().control());
                begin(new Call(sender(), bytes, caller), header().setNumber(++lastNumber), entries, timeoutMillis);
            }
        } finally {
            fail(aborted, "its route has changed");
        }
    }

    /** Whether the group's latest entries for the node took this route. */
    boolean carries(String group) {
        return groups.contains(group);
    }

    /** Sends a one-way request after the earlier ones; returns false if it was not accepted. */
    synchronized boolean sendOneWay(DetachedEntries entries) {
        try {
            sender().add(header().setNumber(++lastNumber), entries, null, 0);
            return true;
        } catch (RemotingException notTaken) {
            return false;
        }
    }

    /**
     * Records entries that bypassed the route, as a voter's do. The node stops being a relay, so that nothing delays
     * them.
     */
    synchronized void bypassed(String group) {
        groups.remove(group);
        mayRelayNanos = clock.nanos() + PAUSE_NANOS;
        PeerRegions.RemoteRegion region = regions.of(node);
        if (region != null) {
            region.relay.compareAndSet(direct, null);
        }
    }

    private RelaySender sender() {
        return detour != null && detour.isProven ? detour.relay : direct;
    }

    private RelayBatch.Builder header() {
        return RelayBatch.newBuilder()
                .setOrigin(context.self().node())
                .setIncarnation(context.self().incarnation())
                .setTarget(node);
    }

    /** Leaves a node that is no longer the relay, and tries the current one. */
    private void updateRoute(DetachedEntries next, List<Call> aborted) throws RemotingException {
        PeerRegions.RemoteRegion region = regions.of(node);
        RelaySender relay = region != null && regions.mayRelay(region) ? region.relay.get() : null;
        if (region != null
                && relay != null
                && !region.equals(regions.of(relay.link().peer()))) {
            region.relay.compareAndSet(relay, null);
            relay = null;
        }
        if (detour != null && !detour.relay.equals(relay)) {
            aborted.addAll(goDirect("the region's relay has changed"));
        }
        if (!Objects.equals(failedRelay, relay)) {
            failedRelay = null;
        }
        // A learner that is far behind shares no entries with the others, and would only delay them.
        if (region != null && relay != null && next.head().getEntriesCount() > 0 && relay.isPast(next.idOf(0))) {
            region.relay.compareAndSet(direct, null);
            nextTrialNanos = clock.nanos() + PAUSE_NANOS;
            mayRelayNanos = nextTrialNanos;
            aborted.addAll(goDirect("it is far behind the others"));
        }
        if (detour == null
                && region != null
                && relay != null
                && !relay.equals(direct)
                && clock.nanos() - nextTrialNanos >= 0
                && (next.reachesCommitIndex() || relay.isCached(next.idOf(0)))) {
            begin(new Call(relay, 0, null), header(), null, TRIAL_MILLIS_MAX);
            detour = new Detour(region, relay);
        }
    }

    private void begin(Call call, RelayBatch.Builder header, @Nullable DetachedEntries contents, long timeoutMillis)
            throws RemotingException {
        call.sender.add(header, contents, call, timeoutMillis);
        unansweredBytes += call.bytes;
        if (!call.sender.equals(direct)) {
            throughRelay.add(call);
            if (!isWatched) {
                isWatched = true;
                CoarseTimer.runAfter(CHECK_MILLIS, this::watch);
            }
        }
    }

    /** Finishes a call. Returns true only the first time, and the caller must then complete it. */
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
        if (call.sender.equals(direct)) {
            // While a region has no relay, the first of its nodes to respond becomes the relay.
            PeerRegions.RemoteRegion region = regions.of(node);
            if (region != null && regions.mayRelay(region) && clock.nanos() - mayRelayNanos >= 0) {
                region.relay.compareAndSet(null, direct);
            }
            return true;
        }
        answeredNanos = clock.nanos();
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

    /**
     * Raft may read its log when it gets a reply, so replies run on the learner's own link thread and block no other.
     */
    private void reply(PendingCall caller, Message reply, RelaySender via) {
        Executor own = direct.link().dedicatedThread();
        if (own == null || via.equals(direct)) {
            caller.reply(reply);
            return;
        }
        try {
            own.execute(() -> caller.reply(reply));
        } catch (RejectedExecutionException closed) {
            caller.fail(new RemotingException("the transport is closed", closed));
        }
    }

    private void failed(Call call, String reason, boolean isSenderFault) {
        List<Call> aborted;
        synchronized (this) {
            if (call.isDone) {
                return;
            }
            if (call.sender.equals(direct)) {
                end(call);
                aborted = List.of(call);
            } else {
                aborted = giveUpRelay(reason, isSenderFault);
            }
        }
        fail(aborted, reason);
    }

    private void watch() {
        List<Call> aborted = List.of();
        String reason = "no reply arrived in time";
        synchronized (this) {
            long now = clock.nanos();
            if (!throughRelay.isEmpty() && isLate(throughRelay.getFirst(), now)) {
                // A relay that responds for others is kept: the fault then lies with this route's node, or the path
                // between the two.
                aborted =
                        giveUpRelay(reason, now - throughRelay.getFirst().sender.heardNanos() > TIMEOUT_NANOS / 2);
            }
            isWatched = !throughRelay.isEmpty();
            if (isWatched) {
                CoarseTimer.runAfter(CHECK_MILLIS, this::watch);
            }
        }
        fail(aborted, reason);
    }

    /** Whether replies have stopped, or take longer than the in-flight bytes explain. */
    private boolean isLate(Call oldest, long now) {
        long age = now - oldest.sentNanos;
        long silence = Math.min(age, now - answeredNanos);
        return silence > TIMEOUT_NANOS + oldest.bytes * NANOS_PER_BYTE
                || age > TIMEOUT_NANOS + unansweredBytes * NANOS_PER_BYTE;
    }

    private List<Call> giveUpRelay(String reason, boolean isRelaysFault) {
        Detour left = detour;
        nextTrialNanos = clock.nanos() + PAUSE_NANOS;
        List<Call> ended = goDirect(reason);
        if (left == null) {
            return ended;
        }
        if (isRelaysFault) {
            left.region.relay.compareAndSet(left.relay, null);
        } else if (left.relay.equals(failedRelay)
                && left.region.relayed.get() == 0
                && clock.nanos() - mayRelayNanos >= 0) {
            // The other learners have had a full backoff period to try it too, so it is the relay that is cut off.
            left.region.relay.compareAndSet(left.relay, direct);
        } else {
            failedRelay = left.relay;
        }
        return ended;
    }

    /** Switches to the direct route. Returns the aborted calls, which the caller must fail outside the monitor. */
    private List<Call> goDirect(String reason) {
        if (detour != null && detour.isProven) {
            detour.region.relayed.decrementAndGet();
            LOG.info(
                    "{}: entries for {} go there directly, not through {}: {}",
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

    /** Stops using a relay for a node that is unreachable or has left. */
    void linkBroken() {
        List<Call> aborted;
        String reason = "its own link broke";
        synchronized (this) {
            aborted = goDirect(reason);
        }
        fail(aborted, reason);
    }

    @Override
    public void close() {
        direct.close();
    }
}
