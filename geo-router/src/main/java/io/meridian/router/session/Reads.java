// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplySize;
import io.meridian.engine.Threshold;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.Caller;
import io.meridian.engine.entry.CallerCheck;
import io.meridian.engine.entry.ExpiryQuery;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.entry.Visibility;
import io.meridian.engine.index.IndexRequest;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.metadata.Consistency;
import io.meridian.router.common.Backpressure;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.Loop;
import io.meridian.router.common.NodeContext;
import io.meridian.router.common.ReplySink;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.consistency.MinIndexes;
import io.meridian.router.consistency.ReadConsistency;
import io.meridian.router.local.CheckedQuery;
import io.meridian.router.local.WatchVersions;
import io.meridian.router.propose.BufferBudget;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.RemoteReplica;
import io.meridian.router.route.Routing;
import io.meridian.router.session.PendingRead.Source;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Decides where each of a session's reads runs, and records what it saw. Confined to the event loop. */
public final class Reads {
    /**
     * Limit (waiting): Waiting reads of one session | {PENDING_MAX}, of which one long read | The session accepts no
     * further command
     */
    private static final int PENDING_MAX = 1024;
    /** The initial limit on pending reads, while the size of their replies is still unknown. */
    private static final Threshold PENDING_INITIAL = new Threshold("pending reads at first", 16, 1);
    /** The approximate limit on the replies of all pending reads, estimated from the last reply. */
    private static final long REPLIES_BYTES_MAX = 16L << 20;
    /** How often a replica refreshes its staleness. It only appears fresher at those moments. */
    static final long STALENESS_REFRESH_MILLIS = 100;

    private final NodeContext context;
    private final Loop loop;
    private final GroupAccess groups;
    private final ClientState clientState;
    private final Login login;
    private final Routing routing;
    private final ReadConsistency consistency;
    private final CommandRecorder recorder;
    private final Backpressure backpressure;
    private final IntSupplier unanswered;
    private final BooleanSupplier isWatching;
    // The pending reads in command order. A later one may have its answer before an earlier one.
    private final ArrayDeque<PendingRead> pending = new ArrayDeque<>();
    // Replaced in each loop iteration. It takes several references per read, and under G1 storing a reference needs a
    // memory fence unless the object is young.
    private CheckedQuery checkedQuery;
    private int pendingMax = PENDING_INITIAL.get();
    // Whether any pending read is expensive. Stays set until all are answered.
    private boolean isAnyLong;
    private boolean isDelivering;
    // The command that closes the cursor whose page is being read, if any. No other read is pending then.
    private @Nullable Args closeCommand;
    private @Nullable Page deliveredPage;
    // The loop iteration and the group of the last local read.
    private long readIteration = -1;
    private int readGroup;
    // Removes the session from its group's open watches.
    private Runnable endWatch = () -> {};

    /**
     * @param isWatching whether the session watches keys
     */
    public Reads(SessionParts parts, Login login, GroupAccess groups, BooleanSupplier isWatching) {
        this.context = parts.client().node();
        this.loop = parts.client().loop();
        this.clientState = parts.client().clientState();
        this.backpressure = parts.client().backpressure();
        this.unanswered = parts.client().unanswered();
        this.routing = parts.routing();
        this.consistency = parts.consistency();
        this.recorder = parts.recorder();
        this.login = login;
        this.groups = groups;
        this.isWatching = isWatching;
        this.checkedQuery = new CheckedQuery(context.environment());
    }

    /** Cancels all pending reads, because the session has closed. */
    public void cancelAll() {
        for (PendingRead read : pending) {
            read.cancel();
            releaseBudget(read.request());
        }
        pending.clear();
        closeCommand = null;
        isAnyLong = false;
        watchEnded();
    }

    /** The number of pending reads. */
    int pending() {
        return pending.size();
    }

    /**
     * Accepts a read that follows no write in flight. Returns false if too many reads are pending, or an expensive one
     * is.
     */
    public boolean accept(Command.Read read, Args args, GroupRoute route, ReplySink sink) {
        Query query = read.spec().has(Flag.USES_INDEX) ? read.parser().parse(args) : null;
        if (query instanceof IndexRequest.NextPage page) {
            // It runs alone: a read that another overtakes is repeated, which would skip a page.
            if (!pending.isEmpty() || !hasCapacity(route)) {
                return false;
            }
            startAlone(read, args.retained(), route, page.closing(), sink);
            return true;
        }
        return query instanceof IndexRequest.OnLeader
                ? acceptForLeader(read, args, route, sink)
                : accept(read, args, route, consistency.level(), sink);
    }

    private void startAlone(Command.Read read, Args line, GroupRoute route, @Nullable Args closing, ReplySink sink) {
        PendingRead.Request request = requestOf(read, line, route, Source.LEADER, sink);
        closeCommand = closing;
        isAnyLong = true;
        start(request);
    }

    /** Whether the pending read advances a cursor, and so must not reach one node twice. */
    boolean advancesCursor() {
        return closeCommand != null;
    }

    /** A reply whose cursor has moved past it. A client that lost it and asked again would skip its rows. */
    public final class Page {
        private final GroupRoute route;
        private final Args closing;

        private Page(GroupRoute route, Args closing) {
            this.route = route;
            this.closing = closing;
        }

        /** Closes the cursor, and then gives the sink the error that takes the page's place. */
        public void drop(ReplySink sink) {
            Command.Read close = (Command.Read) context.commands().require(closing);
            startAlone(close, closing, route, null, _ -> sink.reply(RouterErrors.PAGE_LOST));
        }
    }

    /** The page that a sink is receiving at this moment; null for any other reply. */
    public @Nullable Page deliveredPage() {
        return deliveredPage;
    }

    /** Accepts a read at a level other than the session's. */
    public boolean accept(Command.Read read, Args args, GroupRoute route, Consistency asked, ReplySink sink) {
        // WATCH may have read on another node. Without its minimum index this read could be older, and EXEC would not
        // notice.
        Consistency level = asked.isEventual() && isWatching.getAsBoolean() ? Consistency.SESSION : asked;
        if (isAnyLong) {
            return false;
        }
        // An earlier pending read may be answered by a fresher replica, and this one must not see an older state.
        boolean isNext = pending.isEmpty() || level.isEventual();
        if (isNext && !needsLeader(route, level) && canReadLocally(route, level)) {
            // A reply that queues behind others outlives the input buffer, and may refer to the command's arguments.
            Args line = unanswered.getAsInt() == 0 ? args : args.retained();
            boolean isTimed = recorder.isDue(read.spec());
            Query query = CallerCheck.around(
                    parse(read, line, route), level.isLinearizable() ? login.caller() : null, context.commands(), line);
            Reply reply = readLocally(route, query, level, isTimed);
            if (reply != null) {
                if (isTimed && sink.isAnswer(reply)) {
                    recorder.recordTime(read.spec(), checkedQuery.nanos(), true, () -> args);
                }
                recorder.answered(read.spec(), reply, sink);
                sink.reply(reply);
                return true;
            }
        }
        return tryStart(read, args, route, sourceOf(route, level), sink);
    }

    /** Accepts a linearizable read that must run on the leader, or must see more than the session's read index. */
    public boolean acceptForLeader(Command.Read read, Args args, GroupRoute route, ReplySink sink) {
        return !isAnyLong && tryStart(read, args, route, Source.LEADER, sink);
    }

    private boolean tryStart(Command.Read read, Args args, GroupRoute route, Source source, ReplySink sink) {
        if (pending.size() >= pendingMax || !hasCapacity(route)) {
            return false;
        }
        start(requestOf(read, args.retained(), route, source, sink));
        return true;
    }

    /** Whether a read lacks the read index that its level needs. */
    private boolean needsLeader(GroupRoute route, Consistency level) {
        return level.needsReadIndex() && consistency.gate().indexFor(route, level) == null;
    }

    private Source sourceOf(GroupRoute route, Consistency level) {
        Visibility.ReadIndex index = level.needsReadIndex() ? consistency.gate().indexFor(route, level) : null;
        return new Source(level, level.needsReadIndex() && index == null, index == null ? "" : index.holder());
    }

    private PendingRead.Request requestOf(
            Command.Read read, Args kept, GroupRoute route, Source source, ReplySink sink) {
        Query query = parse(read, kept, route);
        return new PendingRead.Request(
                route,
                source,
                login.databaseId(),
                clientState.selected(),
                read.spec(),
                query,
                kept,
                kept.heapBytes(),
                sink,
                () -> kept);
    }

    private static Query parse(Command.Read read, Args line, GroupRoute route) {
        return ExpiryQuery.around(route.parse(read.parser(), line), read.spec(), line);
    }

    /**
     * Accepts a read-only transaction that could not be answered immediately. The caller has already checked the
     * budget, before it dequeued the commands.
     *
     * @param heapBytes the estimated heap size of the queued commands
     * @param needsNewest whether to read the newest state, regardless of the session's level
     */
    void accept(
            Query query,
            Transaction transaction,
            Multi queued,
            long heapBytes,
            GroupRoute route,
            boolean needsNewest,
            ReplySink sink) {
        Args asked = Args.of(context.exec().name());
        asked.attach(transaction.encoded());
        start(new PendingRead.Request(
                route,
                needsNewest ? Source.LEADER : sourceOf(route, consistency.level()),
                login.databaseId(),
                clientState.selected(),
                context.exec(),
                query,
                asked,
                heapBytes,
                sink,
                () -> queued.line(context.exec(), context.commands())));
    }

    /** Reads the key versions for WATCH locally; null if a {@code session} read cannot be answered locally now. */
    @Nullable
    Reply localVersions(GroupRoute route, Args watch) {
        // Versions from a replica below the minimum index would make EXEC fail on the session's own writes.
        if (!canReadLocally(route, Consistency.SESSION)) {
            return null;
        }
        Replica replica = route.localReplica();
        if (replica == null) {
            return null;
        }
        int number = clientState.selected();
        Reply versions = new CheckedQuery(context.environment())
                .runShort(replica, login.databaseId(), number, WatchVersions.of(watch), Consistency.SESSION);
        if (versions != null) {
            // Later reads must not be older than the watched state, or EXEC would consider a stale value unchanged.
            var _ = recordLocalRead(route, replica);
        }
        return versions;
    }

    /** Accepts the version read of a WATCH that the local replica cannot answer immediately. */
    void accept(Spec watch, Args line, GroupRoute route, ReplySink sink) {
        start(new PendingRead.Request(
                route,
                sourceOf(route, Consistency.SESSION),
                login.databaseId(),
                clientState.selected(),
                watch,
                WatchVersions.of(line),
                line,
                line.heapBytes(),
                sink,
                () -> line));
    }

    /** Called when the session no longer watches any keys. */
    void watchEnded() {
        endWatch.run();
        endWatch = () -> {};
    }

    /** The oldest state that other sessions' watches allow this session to read, or null. See {@code OpenWatches}. */
    Replica.@Nullable ReadPosition watched(GroupRoute route) {
        return route.watches().newest(login.databaseId());
    }

    /** Whether the local replica has applied everything that the session has seen. */
    private boolean isAtMinIndex(GroupRoute route) {
        return minIndex(route) <= route.view().appliedIndex();
    }

    private void start(PendingRead.Request request) {
        PendingRead pendingRead = new PendingRead(this, context, groups, request, recorder.trace());
        pending.add(pendingRead);
        budget(request.route()).acquire(request.databaseId(), request.heapBytes(), 0);
        pendingRead.start();
    }

    /** Whether another read of the group may become pending. If not, the session is resumed when there is space. */
    boolean hasCapacity(GroupRoute route) {
        return budget(route).admits(backpressure, login.databaseId(), false);
    }

    /** The budget that all pending reads of this loop and group share. */
    private BufferBudget budget(GroupRoute of) {
        return groups.proposalBuffers().of(of).readBudget();
    }

    private void releaseBudget(PendingRead.Request request) {
        budget(request.route()).release(request.databaseId(), 1, 0, request.heapBytes());
    }

    /**
     * Delivers the answers that are next in command order, after a pending read got its answer.
     *
     * <p>Reads run concurrently, but one that saw an older state than an earlier read is run again.
     */
    void answered() {
        // A restarted read may be answered synchronously, and re-enter this method.
        if (isDelivering) {
            return;
        }
        isDelivering = true;
        try {
            deliverInOrder();
        } finally {
            isDelivering = false;
        }
        if (pending.isEmpty()) {
            isAnyLong = false;
            backpressure.releaseIfAllAnswered();
        }
    }

    private void deliverInOrder() {
        for (PendingRead first = pending.peek(); first != null; first = pending.peek()) {
            PendingRead.Answer answer = first.answer();
            if (answer == null) {
                return;
            }
            if (closeCommand != null) {
                pending.remove();
                releaseBudget(first.request());
                deliverPage(first.request(), answer, new Page(first.request().route(), closeCommand));
            } else if (answer.equals(PendingRead.TOO_EARLY) || isOvertaken(first.request(), answer)) {
                first.start();
            } else {
                pending.remove();
                releaseBudget(first.request());
                deliver(first.request(), answer);
            }
        }
    }

    private void deliverPage(PendingRead.Request request, PendingRead.Answer answer, Page page) {
        closeCommand = null;
        Reply.Failure failure = answer.reply() instanceof Reply.Failure given ? given : null;
        if (answer.shown() == null || (failure != null && failure.kind() == FailureKind.REPLY_TOO_LARGE)) {
            recorder.answered(request.command(), RouterErrors.PAGE_LOST, request.sink());
            page.drop(request.sink());
            return;
        }
        deliveredPage = failure == null ? page : null;
        try {
            deliver(request, answer);
        } finally {
            deliveredPage = null;
        }
    }

    /**
     * Records that a read is expensive. It will see the state at the time it runs, so later reads must run after it.
     * Indexes alone would not reveal that they saw less, because an index is visible from its entry's first change.
     *
     * @return whether this read is first in the queue; otherwise it restarts when it is, so that a session builds
     *     one long reply at a time
     */
    boolean mayRunLong(PendingRead read) {
        isAnyLong = true;
        pending.stream().filter(this::followsLongRead).forEach(PendingRead::dropAsTooEarly);
        return pending.peek() == read;
    }

    /** Whether a read's answer may be older than the answer that an earlier, expensive read will get. */
    boolean followsLongRead(PendingRead read) {
        return isAnyLong && pending.peek() != read;
    }

    /**
     * Whether the minimum index has risen above what the read saw. An index is visible from its entry's first change,
     * so of two reads at the same index, one may have seen more of that entry.
     */
    private boolean isOvertaken(PendingRead.Request request, PendingRead.Answer answer) {
        Replica.ReadPosition shown = answer.shown();
        long minIndex = minIndexes().index(request.route());
        // The local replica never goes backwards, so it shows at least as much as before.
        boolean isUnchanged = minIndex == answer.minIndex()
                && (shown == null || shown.isComplete() || answer.node().equals(context.self()));
        if (shown == null || request.level().isEventual() || isUnchanged) {
            return false;
        }
        return minIndexes().incarnation(request.route()) == shown.incarnation()
                && (shown.isComplete() ? shown.index() < minIndex : shown.index() <= minIndex);
    }

    /** Records the run time of a pending read, if it was expensive or is due for sampling. */
    void ran(PendingRead.Request request, Reply reply, long nanos, boolean isLong) {
        if (isLong || (recorder.isDue(request.command()) && request.sink().isAnswer(reply))) {
            recorder.recordTime(request.command(), nanos, !isLong, request.line());
        }
    }

    private void deliver(PendingRead.Request request, PendingRead.Answer answer) {
        recorder.answered(request.command(), answer.reply(), request.sink());
        long fit = REPLIES_BYTES_MAX / Math.max(1, ReplySize.onWire(answer.reply(), REPLIES_BYTES_MAX));
        pendingMax = Math.clamp(fit, 1, Math.min(PENDING_MAX, 2 * pendingMax));
        Replica.ReadPosition shown = answer.shown();
        assert shown == null || request.level().isEventual() || !isBelowMinIndex(request.route(), shown)
                : "a session goes back in time";
        if (shown != null
                && !shown.isComplete()
                && answer.tenure() == request.route().tenure()) {
            // Otherwise the next read would wait for the rest of the entry, which may be a long command.
            minIndexes().recordLocalRead(request.route(), shown.incarnation(), shown.index());
        } else if (shown != null) {
            minIndexes().raise(request.route(), shown.incarnation(), shown.index());
        }
        if (shown != null && request.command().has(Flag.WATCHES) && answer.reply() instanceof Reply.Array) {
            // Add the new watch, which is at least as recent, before ending the old one, so that there is no gap.
            Runnable before = endWatch;
            endWatch = request.route().watches().add(request.databaseId(), shown);
            before.run();
        }
        if (shown != null && hasRead(request, answer.reply())) {
            consistency
                    .lastRead()
                    .served(
                            answer.reply(),
                            answer.region(),
                            answer.node(),
                            request.level(),
                            request.route(),
                            shown.index(),
                            shown.stalenessMillis());
        }
        request.sink().reply(answer.reply());
    }

    /** False after a failover, which may lose what was seen, and for the newest state, since a token may be forged. */
    private boolean isBelowMinIndex(GroupRoute route, Replica.ReadPosition shown) {
        return route.epoch() == 0
                && shown.stalenessMillis() > 0
                && minIndexes().incarnation(route) == shown.incarnation()
                && shown.index() < minIndexes().index(route);
    }

    /** Whether a reply contains data that was read. The nil of a transaction aborted by WATCH does not. */
    private static boolean hasRead(PendingRead.Request request, Reply reply) {
        if (request.command().has(Flag.WATCHES)) {
            return false;
        }
        return !request.command().has(Flag.ENDS_TRANSACTION)
                || (reply instanceof Reply.Array replies && !replies.items().isEmpty());
    }

    /** Whether {@link #readLocally} may answer a transaction now. A linearizable one must also check its caller. */
    boolean canReadLocally(GroupRoute route) {
        Consistency level = consistency.level();
        return !level.isLinearizable() && !needsLeader(route, level) && canReadLocally(route, level);
    }

    /** Whether the local replica may answer a read now, if it has the read index that its level needs. */
    boolean canReadLocally(GroupRoute route, Consistency level) {
        return canWaitLocally(route, level)
                && (level.isEventual() || isAtMinIndex(route))
                && !isTooStale(route, level, 0);
    }

    /** Whether the local replica may answer a read at this level once it is fresh enough. */
    boolean canWaitLocally(GroupRoute route, Consistency level) {
        return (level.isEventual() ? route.isServing() : route.servesLocally())
                && routing.layout().isKnownLocally(route);
    }

    /** Whether the group's upstream may answer a read at this level. */
    boolean mayAskUpstream(RemoteReplica.UpstreamStatus upstream, Consistency level) {
        return !upstream.upstream().isEmpty()
                && !level.isLinearizable()
                && level.allows(Math.max(0, upstream.view().getStalenessMillis() - STALENESS_REFRESH_MILLIS))
                && routing.layout().isKnownBy(upstream.ownerships());
    }

    /**
     * How long a read waits for the local replica before it goes to the leader. It does not wait if the replica cannot
     * become fresh enough in time, or if the leader is in this region and would answer sooner.
     */
    long localWaitMillis(GroupRoute route, Consistency level) {
        boolean isLeaderNear = route.leaderRegion(context.topology())
                .orElseGet(route::homeRegion)
                .equals(context.region());
        return isTooStale(route, level, isLeaderNear ? 0 : STALENESS_REFRESH_MILLIS) ? 0 : context.localWaitMillis();
    }

    /** Whether the local replica exceeds the level's staleness bound by more than the given margin. */
    static boolean isTooStale(GroupRoute route, Consistency level, long marginMillis) {
        // Only the bounded level checks staleness before it reads.
        return level.isBounded() && !level.allows(route.view().stalenessMillis() - marginMillis);
    }

    /**
     * Reads from the local replica immediately. Returns null, and leaves the read to {@code LocalRead}, if the query is
     * expensive, the group's lock is taken, the replica has become too stale, or the query met a just-expired key that
     * another replica may still show.
     */
    @Nullable
    Reply readLocally(GroupRoute route, Query query) {
        return readLocally(route, query, consistency.level(), false);
    }

    private @Nullable Reply readLocally(GroupRoute route, Query query, Consistency level, boolean isTimed) {
        assert !needsLeader(route, level) : "a local read lacks its read index";
        Replica replica = route.localReplica();
        if (replica == null) {
            // The replica was removed from this node after the check.
            return null;
        }
        int number = clientState.selected();
        if (readIteration != loop.iteration()) {
            checkedQuery = new CheckedQuery(context.environment());
        }
        checkedQuery.timed(isTimed);
        checkedQuery.reuseStaleness(readIteration == loop.iteration() && readGroup == route.ordinal());
        checkedQuery.tokenGeneration(login.tokenGeneration());
        readIteration = loop.iteration();
        readGroup = route.ordinal();
        Reply reply = checkedQuery.runShort(replica, login.databaseId(), number, query, level);
        if (reply == null) {
            return null;
        }
        consistency
                .lastRead()
                .served(
                        reply,
                        context.region(),
                        context.self(),
                        level,
                        route,
                        recordLocalRead(route, replica),
                        checkedQuery.stalenessMillis());
        return reply;
    }

    /** See {@code RouterSession.fetchAhead}. */
    public boolean fetchAhead(Iterator<Bytes> keys) {
        // Prefetch only after a local read, when the next reads are probably local too. The client may have logged out
        // since.
        if (readIteration != loop.iteration() || unanswered.getAsInt() > 0 || !login.isAuthenticated()) {
            return false;
        }
        Replica own = routing.current().localReplica();
        if (own != null) {
            var _ = own.tryRead(login.databaseId(), clientState.selected(), new Fetch(keys));
        }
        return true;
    }

    private record Fetch(Iterator<Bytes> keys) implements Query {
        @Override
        public boolean isShort() {
            return true;
        }

        @Override
        public Reply on(KeyspaceView view) {
            view.prefetch(keys);
            return Reply.OK;
        }
    }

    /** Raises the minimum index to the local replica's visible index after a read, and returns that index. */
    private long recordLocalRead(GroupRoute route, Replica replica) {
        long index = replica.visibleIndex(login.databaseId());
        minIndexes().recordLocalRead(route, replica.incarnation(), index);
        return index;
    }

    long tokenGeneration() {
        return login.tokenGeneration();
    }

    @Nullable
    Caller caller() {
        return login.caller();
    }

    MinIndexes minIndexes() {
        return consistency.minIndexes();
    }

    /** The index that the local replica must have applied before the session reads from it. */
    long minIndex(GroupRoute route) {
        Replica.ReadPosition watched = watched(route);
        long own = minIndexes().forLocalRead(route);
        return watched == null ? own : Math.max(own, route.view().minIndexOf(watched.incarnation(), watched.index()));
    }
}
