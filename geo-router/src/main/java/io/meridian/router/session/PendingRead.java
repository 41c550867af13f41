// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.Caller;
import io.meridian.engine.entry.CallerCheck;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.entry.TokenCheck;
import io.meridian.metadata.Consistency;
import io.meridian.router.common.Loop;
import io.meridian.router.common.NodeContext;
import io.meridian.router.common.ReplySink;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.common.SessionWaits;
import io.meridian.router.local.LocalRead;
import io.meridian.router.local.LongReads;
import io.meridian.router.route.AppliedWait;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.LeaderCall;
import io.meridian.router.route.Peers;
import io.meridian.router.route.RemoteReplica;
import io.meridian.router.stats.SessionTraces;
import io.meridian.router.trace.Trace;
import io.meridian.rpc.Backoff;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A read that cannot be answered immediately. It waits until the local replica is fresh enough, or goes to the leader.
 *
 * <p>It is retried until its deadline, which is safe because reads have no effects. The exception is a read that
 * advances a cursor, which is sent to a node only once. Confined to the event loop.
 */
final class PendingRead {
    /** The placeholder answer after {@link #cancel()}, so that late replies are ignored. */
    private static final Answer CANCELLED = new Answer(Reply.NIL, "", "", null, 0, 0);
    /**
     * The placeholder answer while an earlier long read is running. This read restarts when it is first in the queue.
     */
    static final Answer TOO_EARLY = new Answer(Reply.NIL, "", "", null, -1, 0);
    /** How often to poll whether the local replica is fresh enough, before the read goes to the leader. */
    private static final long POLL_MILLIS = 10;
    /** The retry delay does not grow, because the client is waiting. */
    private static final Backoff BACKOFF = Backoff.exponential(LeaderCall.BACKOFF_MIN, LeaderCall.BACKOFF_MIN);

    /** How often an unanswered remote read checks whether the upstream has changed or gone silent. */
    private static final long UPSTREAM_CHECK_MILLIS = 250;

    /** An upstream sends a view every second, even while it runs a long query. */
    private static final long SILENT_MILLIS = 1_500;

    private final NodeContext context;
    private final Loop loop;
    private final Peers peers;
    private final LongReads longReads;
    private final Reads reads;
    private final Request request;
    private final long tokenGeneration;
    private final @Nullable Caller caller;
    private final GroupRoute route;
    private final LeaderCall leader;
    private final SessionTraces.@Nullable OpenTrace trace;
    // Set when the local replica could not answer: the read met a just-expired key that another node may still show, or
    // the replica had become too stale. The leader is then asked, unless the local replica becomes certain first.
    private boolean isUnsettled;
    // Written on the event loop. A long query's thread reads it to see whether the result is still needed.
    private volatile @Nullable Answer answer;
    private boolean isLong;
    // The other node that was last asked for a cursor's page.
    private @Nullable String askedForPage;
    // Without a local replica, the read alternates between the upstream and the leader.
    private boolean isAtUpstream;
    // The holder of the read index is asked once, before the leader, which may be in another region or cut off.
    private boolean mayAskHolder;
    private @Nullable Future<?> deadlineTimer;
    private @Nullable Future<?> fallbackTimer;
    private @Nullable Future<?> settleTimer;
    private SessionWaits.@Nullable Wait wait;

    /**
     * A read as its session requested it.
     *
     * @param args the command to send to another node; must not be modified
     * @param heapBytes the estimated memory held until the read is answered
     * @param sink receives the reply, in command order
     * @param line the command as it may be logged; evaluated only when needed
     */
    record Request(
            GroupRoute route,
            Source source,
            int databaseId,
            int number,
            Spec command,
            Query query,
            Args args,
            long heapBytes,
            ReplySink sink,
            Supplier<Args> line) {
        Consistency level() {
            return source.level();
        }
    }

    /**
     * Which replicas may answer a read.
     *
     * @param needsLeader whether only the leader may, once a majority has confirmed it
     * @param holder see {@link io.meridian.engine.entry.Visibility.ReadIndex#holder}
     */
    record Source(Consistency level, boolean needsLeader, String holder) {
        static final Source LEADER = new Source(Consistency.LINEARIZABLE, true, "");
    }

    /**
     * A read's result and its source.
     *
     * @param shown the state that was read; null if nothing was read
     * @param minIndex the session's minimum index at the time of the attempt
     * @param tenure the {@linkplain GroupRoute#tenure tenure} of the local replica if that was read; otherwise 0
     */
    record Answer(
            Reply reply, String region, String node, Replica.@Nullable ReadPosition shown, long minIndex, int tenure) {}

    PendingRead(
            Reads reads,
            NodeContext context,
            GroupAccess groups,
            Request request,
            SessionTraces.@Nullable OpenTrace trace) {
        this.reads = reads;
        this.context = context;
        this.loop = groups.leaderCalls().loop();
        this.peers = groups.peers();
        this.longReads = groups.longReads();
        this.request = request;
        this.tokenGeneration = reads.tokenGeneration();
        this.caller = reads.caller();
        this.trace = trace;
        this.route = request.route();
        this.leader = new LeaderCall(groups.leaderCalls(), route, BACKOFF, this::readRemotely);
    }

    Request request() {
        return request;
    }

    /** Null until the read is answered. */
    @Nullable
    Answer answer() {
        return answer;
    }

    /** Starts the read, or restarts it after its answer turned out to be too old. */
    void start() {
        answer = null;
        isUnsettled = false;
        isLong = false;
        isAtUpstream = false;
        mayAskHolder = !request.source().holder().isEmpty()
                && !request.source().holder().equals(context.self());
        deadlineTimer = loop.scheduleCancellable(this::expire, context.requestTimeoutMillis());
        if (canReadLocally()) {
            readLocally();
        } else if (!request.source().needsLeader() && reads.canWaitLocally(route, request.level())) {
            // The delay gives the leader time to apply the minimum index. The local replica may still answer first.
            fallbackTimer = loop.scheduleCancellable(this::readRemotely, reads.localWaitMillis(route, request.level()));
            waitLocally();
        } else {
            readRemotely();
        }
    }

    private boolean canReadLocally() {
        return !request.source().needsLeader() && reads.canReadLocally(route, request.level());
    }

    private void waitLocally() {
        stopWaiting();
        if (!Reads.isTooStale(route, request.level(), 0)) {
            // At least the read's remaining time; the read has its own deadline timer.
            wait = new AppliedWait(
                    loop, route, reads.minIndex(route), context.requestTimeoutMillis(), this::onLocalProgress);
        } else {
            // There is no event for a replica becoming fresher, so poll.
            boolean isBeforeFallback = fallbackTimer != null && !fallbackTimer.isDone();
            Future<?> poll = loop.scheduleCancellable(
                    this::onLocalProgress, isBeforeFallback ? POLL_MILLIS : Reads.STALENESS_REFRESH_MILLIS);
            wait = () -> poll.cancel(false);
        }
    }

    /** Continues after a local wait. An earlier read may have raised the minimum index in the meantime. */
    private void onLocalProgress() {
        if (canReadLocally()) {
            readLocally();
        } else if (!request.source().needsLeader() && route.servesLocally()) {
            waitLocally();
        }
    }

    /** Stores the answer and cancels the timers, which would pile up at high read rates. */
    private void finish(Answer result) {
        end(result);
        if (reads.followsLongRead(this)) {
            dropAsTooEarly();
        }
        reads.answered();
    }

    /** Discards an answer that may be older than that of an earlier read. The read is then restarted. */
    void dropAsTooEarly() {
        Answer result = answer;
        if (result != null && result.shown() != null) {
            answer = TOO_EARLY;
        }
    }

    /** Cancels the read because its client is gone. No further request is sent, and nothing is retained. */
    void cancel() {
        end(CANCELLED);
    }

    private void end(Answer result) {
        answer = result;
        leader.end();
        cancel(deadlineTimer);
        cancel(fallbackTimer);
        cancel(settleTimer);
        stopWaiting();
    }

    private void stopWaiting() {
        if (wait != null) {
            wait.cancel();
        }
    }

    private static void cancel(@Nullable Future<?> timer) {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void readLocally() {
        LocalCallback local = new LocalCallback();
        Replica own = route.localReplica();
        if (own == null) {
            // The replica was removed from this node after the check.
            local.unsettled();
        } else {
            localRead(own).current(request.level(), loop::run, local);
        }
    }

    private LocalRead localRead(Replica own) {
        boolean hasNewestUsers = own.isLeader() || request.level().isLinearizable();
        Query checked =
                CallerCheck.around(request.query(), hasNewestUsers ? caller : null, context.commands(), request.args());
        Query query = TokenCheck.around(checked, request.databaseId(), tokenGeneration);
        return new LocalRead(longReads, own, request.databaseId(), request.number(), query);
    }

    /**
     * Commits to a local query that waits for a thread or for the lock. It will be answered, so no other node is asked,
     * however long it takes.
     */
    private void stayWith(LocalCallback local) {
        leader.stayWith(local);
        cancel(fallbackTimer);
        // The index may already be applied with its notification still pending, which would run the query twice.
        stopWaiting();
        if (!isLong) {
            // Set only once: a retried query keeps its first deadline.
            isLong = true;
            cancel(deadlineTimer);
            deadlineTimer = loop.scheduleCancellable(this::expire, LongReads.DEADLINE_MILLIS);
        }
    }

    private void settle() {
        // A fallback in case the leader does not answer: by then the local replica can decide, unless an entry is due.
        cancel(settleTimer);
        settleTimer = loop.scheduleCancellable(this::onLocalProgress, GroupState.EXPIRY_GRACE_MILLIS);
        if (!isUnsettled) {
            isUnsettled = true;
            readRemotely();
        }
    }

    private void readRemotely() {
        cancel(fallbackTimer);
        // Since the last check, this node may have become fresh, or started to serve or to lead.
        if (!isUnsettled && canReadLocally()) {
            readLocally();
            return;
        }
        isAtUpstream = !isAtUpstream && route.remote().filter(this::askUpstream).isPresent();
        route.remote()
                .filter(_ -> !request.source().needsLeader())
                .ifPresent(remote -> monitorUpstream(remote, remote.status().upstream()));
        if (isAtUpstream) {
            return;
        }
        if (mayAskHolder && !isUnsettled) {
            mayAskHolder = false;
            askHolder();
        } else {
            askLeader();
        }
    }

    /** Retries the read if the upstream changes, or if it was asked and has gone silent. */
    private void monitorUpstream(RemoteReplica remote, String upstream) {
        if (answer != null) {
            return;
        }
        fallbackTimer = loop.scheduleCancellable(
                () -> {
                    RemoteReplica.UpstreamStatus now = remote.status();
                    boolean isSilent = (context.nanos() - now.requestedNanos()) / 1_000_000 > SILENT_MILLIS;
                    if (!now.upstream().equals(upstream) || (isAtUpstream && isSilent)) {
                        readRemotely();
                    } else {
                        monitorUpstream(remote, upstream);
                    }
                },
                UPSTREAM_CHECK_MILLIS);
    }

    private record MinIndex(long incarnation, long index) {}

    /**
     * The index that another node must have applied to answer: it covers the session's history and all open watches.
     */
    private MinIndex remoteMinIndex() {
        Replica.ReadPosition watched = request.level().isEventual() ? null : reads.watched(route);
        return watched != null && watched.index() > reads.minIndexes().forAnyReplica(route)
                ? new MinIndex(watched.incarnation(), watched.index())
                : new MinIndex(
                        reads.minIndexes().incarnation(route),
                        reads.minIndexes().index(route));
    }

    /** Sends the read to the upstream; returns false if the upstream is not allowed to answer it. */
    private boolean askUpstream(RemoteReplica remote) {
        RemoteReplica.UpstreamStatus status = remote.status();
        if (request.source().needsLeader() || !reads.mayAskUpstream(status, request.level())) {
            return false;
        }
        askReplica(status.upstream(), remote.awaitedIndex());
        return true;
    }

    private void askHolder() {
        if (route.remote().isEmpty()) {
            fallbackTimer = loop.scheduleCancellable(this::readRemotely, SILENT_MILLIS);
        }
        askReplica(request.source().holder(), 0);
    }

    /** Sends the read to a replica that need not lead, and that first waits briefly for an index. */
    private void askReplica(String node, long awaitedIndex) {
        UpstreamCallback callback = new UpstreamCallback(node);
        leader.stayWith(callback);
        MinIndex min = remoteMinIndex();
        long minIndex = request.level().isEventual() ? 0 : route.view().minIndexOf(min.incarnation(), min.index());
        Peers.ForwardedRead read = new Peers.ForwardedRead(
                route.name(),
                route.epoch(),
                request.databaseId(),
                request.number(),
                false,
                minIndex,
                min.incarnation(),
                request.args(),
                new Peers.UpstreamOptions(
                        Math.max(minIndex, awaitedIndex),
                        context.localWaitMillis(),
                        request.level().isEventual()),
                tokenGeneration,
                null);
        peers.read(node, read, callback);
    }

    private void askLeader() {
        String node = route.leader().orElse("");
        if (node.equals(context.self())) {
            // The minimum index is not applied here, or staleness matters, so a majority must confirm the newest state.
            // That covers every genuine minimum index, and does not wait for one that a client made up.
            LocalCallback local = new LocalCallback();
            var _ = leader.start(local);
            Replica own = route.localReplica();
            if (own == null) {
                local.failed(route.noReplicaReason());
            } else if (own.epoch() < route.epoch()) {
                // This replica still leads the voters from before the failover, so it must not answer.
                local.failed("the local replica is from before a failover");
            } else {
                localRead(own).newest(loop::run, loop::run, local);
            }
            return;
        }
        if (reads.advancesCursor() && !node.isEmpty()) {
            if (node.equals(askedForPage)) {
                expire();
                return;
            }
            askedForPage = node;
        }
        RemoteCallback callback = new RemoteCallback(node);
        if (leader.start(callback)) {
            MinIndex min = remoteMinIndex();
            Peers.ForwardedRead read = new Peers.ForwardedRead(
                    route.name(),
                    route.epoch(),
                    request.databaseId(),
                    request.number(),
                    request.level().limitsStaleness() || request.source().needsLeader() || isUnsettled,
                    min.index(),
                    min.incarnation(),
                    request.args(),
                    Peers.UpstreamOptions.NONE,
                    tokenGeneration,
                    caller);
            peers.read(node, read, callback);
        }
    }

    /** Receives another node's answer. An answer from a former leader that was asked earlier is accepted too. */
    private class RemoteCallback extends LeaderCall.Attempt implements Replica.ReadCompletion {
        private final long minIndex = reads.minIndexes().index(route);
        private final long sentNanos = trace == null ? 0 : context.stopwatchNanos();
        // Written before the answer is passed to the event loop; 0 unless the other node reported it.
        private long reportedNanos;

        RemoteCallback(String node) {
            super(leader, node);
        }

        @Override
        public void timed(long nanos) {
            reportedNanos = nanos;
        }

        @Override
        public void done(Reply reply, Replica.ReadPosition shown) {
            loop.run(() -> received(reply, shown));
        }

        final void received(Reply reply, Replica.ReadPosition shown) {
            if (answer == null) {
                if (reportedNanos > 0) {
                    reads.ran(request, reply, reportedNanos, true);
                }
                boolean isLocal = node().equals(context.self());
                if (trace != null && !isLocal) {
                    trace.record(new Trace.Trip(
                            route.name(),
                            node(),
                            true,
                            sentNanos,
                            context.stopwatchNanos(),
                            shown.index(),
                            Optional.empty()));
                }
                String region = route.regionOf(node(), context.topology());
                finish(new Answer(reply, region, node(), shown, minIndex, tenure()));
            }
        }

        /** See {@link Answer#tenure}. */
        int tenure() {
            return 0;
        }
    }

    /** Receives the upstream's answer. A failure here says nothing about who the leader is. */
    private final class UpstreamCallback extends RemoteCallback {
        private final long askedNanos = context.nanos();

        UpstreamCallback(String node) {
            super(node);
        }

        @Override
        public void done(Reply reply, Replica.ReadPosition shown) {
            long millis = shown.stalenessMillis();
            // The state has aged further during the round trip.
            long age = millis == Long.MAX_VALUE ? millis : millis + (context.nanos() - askedNanos) / 1_000_000;
            if (request.level().allows(age)) {
                super.done(
                        reply, new Replica.ReadPosition(shown.incarnation(), shown.index(), shown.isComplete(), age));
            } else {
                failed("the upstream is too stale");
            }
        }

        @Override
        public void failed(String reason) {
            loop.run(() -> {
                if (isLatest()) {
                    readRemotely();
                }
            });
        }
    }

    /** Receives the local replica's answer. All callbacks except failures run on the event loop. */
    private final class LocalCallback extends RemoteCallback implements LocalRead.Completion {
        // Taken before the replica is looked up, so that an answer is never credited to a later replica.
        private final int tenure = route.tenure();

        LocalCallback() {
            super(context.self());
        }

        @Override
        int tenure() {
            return tenure;
        }

        @Override
        public void done(Reply reply, Replica.ReadPosition shown, long nanos) {
            if (answer == null) {
                reads.ran(request, reply, nanos, isLong);
            }
            received(reply, shown);
        }

        @Override
        public boolean shouldContinue() {
            if (answer != null) {
                return false;
            }
            if (!reads.mayRunLong(PendingRead.this)) {
                end(TOO_EARLY);
                return false;
            }
            stayWith(this);
            return true;
        }

        @Override
        public void waitsForLock() {
            if (answer == null) {
                stayWith(this);
            }
        }

        @Override
        public boolean isWanted() {
            return answer == null;
        }

        @Override
        public void unsettled() {
            if (answer == null) {
                settle();
            }
        }
    }

    private void expire() {
        if (answer == null) {
            finish(new Answer(RouterErrors.notRead(route.view(), request.level()), "", "", null, 0, 0));
        }
    }
}
