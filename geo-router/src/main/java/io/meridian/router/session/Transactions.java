// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.Response;
import io.meridian.engine.apply.ReadExecution;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Session;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.CommandCodec;
import io.meridian.engine.entry.Transaction;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.Loop;
import io.meridian.router.common.NodeContext;
import io.meridian.router.common.ReplySink;
import io.meridian.router.common.RequestBudget;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.Routing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** One session's MULTI, EXEC, DISCARD, WATCH and UNWATCH. Confined to the event loop. */
public final class Transactions implements Session.TransactionControl, Routing.TransactionKeys, Multi.LocalRunner {
    private static final Bytes WATCH = Bytes.of("WATCH");

    // Used only to run a transaction's local commands.
    private final NodeContext context;
    private final Loop loop;
    private final Session session;
    private final ClientState clientState;
    private final Login login;
    private final PipelineOrder order;
    private final Reads reads;
    private final Writes writes;
    private final CommandRecorder recorder;
    private final CommandTable commands;
    private final int queueBytesMax;
    private @Nullable Multi multi;
    private Watched watched = new Watched();
    private boolean running;

    public Transactions(
            Session session, SessionParts parts, Login login, PipelineOrder order, Reads reads, Writes writes) {
        this.context = parts.client().node();
        this.loop = parts.client().loop();
        this.clientState = parts.client().clientState();
        this.recorder = parts.recorder();
        this.session = session;
        this.login = login;
        this.order = order;
        this.reads = reads;
        this.writes = writes;
        this.commands = context.commands();
        this.queueBytesMax = context.queueBytesMax();
    }

    /**
     * The watched keys, each with its version at the first WATCH. Watching a key again has no effect (multi.c,
     * watchForKey).
     */
    private static final class Watched {
        private static final Comparator<Transaction.Watch> ORDER =
                Comparator.comparingInt(Transaction.Watch::number).thenComparing(Transaction.Watch::key);
        /** The overhead of a watched key in a log entry. */
        private static final int KEY_BYTES = 16;

        final NavigableSet<Transaction.Watch> watches = new TreeSet<>(ORDER);
        int bytes;
        // The layout generation at the first WATCH. Versions from different groups are not comparable.
        long generation;
        // The size of the keys in a pending WATCH.
        long pendingBytes;
        // Whether a WATCH has failed. The client may not have checked its reply.
        boolean hasFailed;

        boolean has(int number, Bytes key) {
            return watches.contains(new Transaction.Watch(number, key, 0));
        }

        void add(Transaction.Watch watch) {
            if (watches.add(watch)) {
                bytes += sizeOf(watch.key());
            }
        }

        static int sizeOf(Bytes key) {
            return KEY_BYTES + key.length();
        }

        long memory() {
            return bytes + (long) Multi.OVERHEAD_BYTES * watches.size() + pendingBytes;
        }
    }

    /** Whether the command is EXEC. */
    public static boolean isExec(Command command) {
        return command.spec().has(Flag.ENDS_TRANSACTION);
    }

    /** Whether EXEC is running its local commands right now. None of them may block. */
    public boolean isRunning() {
        return running;
    }

    @Override
    public boolean isOpen() {
        return multi != null;
    }

    @Override
    public void forEachQueued(BiConsumer<Spec, Args> action) {
        if (multi != null) {
            multi.forEachReplicated(action);
        }
    }

    @Override
    public Optional<Bytes> watchedKey() {
        return watched.watches.isEmpty()
                ? Optional.empty()
                : Optional.of(watched.watches.first().key());
    }

    @Override
    public boolean mayBeRepetition() {
        return multi != null && multi.mayBeDuplicate();
    }

    @Override
    public void onlyLookUpAnswer() {
        Objects.requireNonNull(multi).lookUpReplyOnly();
    }

    /** Visits the reads that were queued since MULTI. */
    public void forEachRead(Multi.ReadVisitor visitor) {
        if (multi != null) {
            multi.forEachRead(visitor);
        }
    }

    /** Wraps EXEC's sink, so that the audited commands in the transaction are logged. */
    public ReplySink audited(SessionAudit audit, ReplySink sink) {
        return multi == null ? sink : audit.recording(multi, sink);
    }

    /** Whether any queued command matches. */
    public boolean hasAny(BiPredicate<Command, Args> predicate) {
        return multi != null && multi.hasAny(predicate);
    }

    /** Whether any queued command may write. */
    boolean hasWrites() {
        return multi != null && multi.hasWrites();
    }

    /** Whether EXEC would be one read at the session's level. */
    public boolean needsReadIndex() {
        return multi != null && !multi.hasWrites() && !multi.isAborted() && watched.watches.isEmpty();
    }

    int size() {
        return multi == null ? 0 : multi.size();
    }

    /** The estimated heap size of the queued commands and watched keys. */
    public long memory() {
        return (multi == null ? 0 : multi.memory()) + watched.memory();
    }

    /**
     * Whether there is budget to hold this EXEC's commands while it waits. If not, the session is resumed when there
     * is.
     */
    public boolean mayWait() {
        return hasWrites() || memory() <= RequestBudget.SHORT_BYTES_MAX || reads.hasCapacity(login.route());
    }

    /**
     * Whether a command is the EXEC that a frontend added to plain commands, which the client did not send as a
     * transaction.
     */
    boolean isImpliedExec(Command command) {
        return isExec(command) && multi != null && multi.isImplied();
    }

    /** Publishes the size of the transaction for CLIENT LIST. */
    public void publishSize() {
        clientState.transaction(isOpen(), size(), watchCount(), memory());
    }

    public int watchCount() {
        return watched.watches.size();
    }

    /** Queues a command; throws if the transaction would become too large. */
    public void add(Command command, Args args, int number) {
        Multi queued = Objects.requireNonNull(multi);
        checkQueue(memory() + Multi.OVERHEAD_BYTES + CommandCodec.sizeOf(args));
        queued.add(command, args, number);
        if (!(command instanceof Command.Local)) {
            login.route().requireLevel(args);
        }
    }

    /** Throws if the queued commands and watched keys exceed the size limit. */
    private void checkQueue(long bytes) {
        if (bytes > queueBytesMax) {
            throw new CommandException("ERR transaction too large. Limit: " + queueBytesMax
                    + " bytes, where each command and watched key counts " + Multi.OVERHEAD_BYTES
                    + " more. Send it in parts, or give the nodes more heap and a higher limits.http-body-bytes");
        }
    }

    /** Marks an open transaction as failed after a command was rejected. */
    public void abort() {
        if (multi != null) {
            multi.abort();
        }
    }

    /** Records that a WATCH failed for a reason that Redis does not have. The next EXEC will apply nothing. */
    public void watchRefused() {
        watched.hasFailed = true;
    }

    public void reset() {
        multi = null;
        forgetWatches();
    }

    private void forgetWatches() {
        watched = new Watched();
        reads.watchEnded();
    }

    @Override
    public Reply begin() {
        if (multi != null) {
            return new Reply.Failure("ERR MULTI calls can not be nested");
        }
        multi = new Multi();
        return Reply.OK;
    }

    /**
     * Makes the open transaction idempotent.
     *
     * @param isImplied see {@link #isImpliedExec}
     */
    public void withIdempotencyKey(Transaction.IdempotencyKey idempotency, boolean isImplied) {
        Objects.requireNonNull(multi).idempotent(idempotency, isImplied);
    }

    @Override
    public Reply idempotent(Bytes key, long content) {
        if (multi == null) {
            return new Reply.Failure("ERR MERIDIAN IDEMPOTENT without MULTI");
        }
        multi.replays(
                new Transaction.IdempotencyKey(key, content, session.host().memoryBytesMax(login.databaseId())));
        return Reply.OK;
    }

    @Override
    public Reply discard() {
        if (multi == null) {
            return new Reply.Failure("ERR DISCARD without MULTI");
        }
        reset();
        return Reply.OK;
    }

    @Override
    public Response exec() {
        Multi queued = multi;
        if (queued == null) {
            return new Reply.Failure("ERR EXEC without MULTI");
        }
        long startNanos = context.stopwatchNanos();
        Response response = run(queued);
        if (response instanceof Reply) {
            recorder.ranLocally(queued, context.stopwatchNanos() - startNanos);
        }
        return response;
    }

    private Response run(Multi queued) {
        Watched watchedKeys = watched;
        reset();
        if (queued.isAborted()) {
            return new Reply.Failure("EXECABORT Transaction discarded because of previous errors.");
        }
        if (!watchedKeys.watches.isEmpty() && (watchedKeys.hasFailed || watchedKeys.generation != login.generation())) {
            return Reply.NIL_ARRAY;
        }
        if (watchedKeys.hasFailed) {
            // Not nil: a pool may have passed the connection to a user who watches nothing, and does not expect nil.
            return Errors.execAborted("a WATCH before it has failed, nothing was applied");
        }
        queued.recheckPermissions(login);
        Optional<Reply.Failure> refusal = queued.abortingRefusal();
        if (refusal.isPresent()) {
            return Errors.execAborted(refusal.get().line());
        }
        if (queued.needsSender()) {
            // Do this only now: at the start of the transaction, this node may not have loaded the users yet.
            queued.sentBy(login.access().orElseThrow());
        }
        Transaction transaction = queued.transaction(List.copyOf(watchedKeys.watches));
        if (transaction.commands().isEmpty() && watchedKeys.watches.isEmpty()) {
            return merge(queued, Reply.EMPTY_ARRAY);
        }
        GroupRoute route = login.route();
        Query asQuery = ReadExecution.queryOf(transaction, commands);
        boolean mayReadLocally = !queued.hasWrites() && watchedKeys.watches.isEmpty();
        if (mayReadLocally && reads.canReadLocally(route)) {
            Reply reply = reads.readLocally(route, asQuery);
            if (reply != null) {
                return merge(queued, reply);
            }
        }
        CompletableFuture<Reply> result = new CompletableFuture<>();
        boolean suspendsPipeline = queued.changesSession();
        if (suspendsPipeline) {
            order.suspend();
        }
        ReplySink sink = reply -> {
            Runnable answer = () -> Response.stageOf(merge(queued, reply)).thenAccept(result::complete);
            if (queued.changesRights() && queued.hasLocalCommands()) {
                // The local commands are checked against the permissions that the replicated commands leave behind.
                writes.awaitRights(answer);
                return;
            }
            if (queued.changesRights()) {
                writes.awaitRights(() -> {});
            } else if (suspendsPipeline) {
                order.resume();
            }
            answer.run();
        };
        int bytes = queued.bytes() + watchedKeys.bytes;
        // Count both copies: the encoded transaction that goes to the group, and the queue that is kept for the
        // replies.
        long heapBytes = bytes + queued.memory() + watchedKeys.memory();
        if (queued.hasWrites()) {
            writes.send(
                    transaction,
                    queued,
                    bytes,
                    heapBytes,
                    queued.changesRights() ? writes.confirming(sink, true, queued::withUnconfirmed) : sink);
        } else {
            // Watched versions must be compared with the newest state, as they would be in a log entry.
            reads.accept(asQuery, transaction, queued, heapBytes, route, !watchedKeys.watches.isEmpty(), sink);
        }
        return new Response.Later(result);
    }

    private Response merge(Multi queued, Reply fromGroup) {
        Response merged = queued.merge(fromGroup, this);
        if (merged instanceof Reply all) {
            return ran(queued, all);
        }
        // Its remaining local commands must run before any later command of the client.
        order.suspend();
        return new Response.Later(Response.stageOf(merged)
                .whenCompleteAsync((_, _) -> order.resume(), this::resume)
                .thenApply(all -> ran(queued, all)));
    }

    private Reply ran(Multi queued, Reply merged) {
        if (merged instanceof Reply.Array all) {
            queued.forEach(all.items(), recorder::ranInTransaction);
        }
        return merged;
    }

    @Override
    public Response run(Command.Local command, Args args) {
        if (order.isClosed()) {
            // The client is gone, so nothing would clean up after the command.
            return Reply.NIL;
        }
        running = true;
        try {
            return Multi.run(command, args, session, login);
        } finally {
            running = false;
        }
    }

    @Override
    public void resume(Runnable rest) {
        loop.run(rest);
    }

    @Override
    public Response watch(List<Bytes> keys) {
        if (multi != null) {
            return new Reply.Failure("ERR WATCH inside MULTI is not allowed");
        }
        int number = clientState.selected();
        // If DISCARD or RESET clears the watches meanwhile, the keys are added to the discarded set, which is harmless.
        Watched into = watched;
        if (into.watches.isEmpty()) {
            into.generation = login.generation();
        }
        NavigableSet<Bytes> added = new TreeSet<>();
        long memory = into.memory();
        for (Bytes key : keys) {
            if (!into.has(number, key) && !added.contains(key)) {
                memory += Multi.OVERHEAD_BYTES + Watched.sizeOf(key);
                checkQueue(memory);
                added.add(key.copy());
            }
        }
        if (added.isEmpty()) {
            return Reply.OK;
        }
        List<Bytes> watchArgs = new ArrayList<>(List.of(WATCH));
        watchArgs.addAll(added);
        Args line = Args.of(watchArgs);
        GroupRoute route = login.route();
        Reply local = reads.localVersions(route, line);
        if (local != null) {
            return recordVersions(local, line, number, into);
        }
        into.pendingBytes = memory - into.memory();
        CompletableFuture<Reply> result = new CompletableFuture<>();
        reads.accept(commands.require(line).spec(), line, route, new ReplySink() {
            @Override
            public void reply(Reply versions) {
                into.pendingBytes = 0;
                result.complete(recordVersions(versions, line, number, into));
            }

            @Override
            public boolean isAnswer(Reply versions) {
                return false;
            }
        });
        return new Response.Later(result);
    }

    private static Reply recordVersions(Reply versions, Args line, int number, Watched into) {
        if (!(versions instanceof Reply.Array array)) {
            into.hasFailed = true;
            return versions;
        }
        for (int i = 0; i < array.items().size(); i++) {
            if (array.items().get(i) instanceof Reply.Int version) {
                into.add(new Transaction.Watch(number, line.bytesAt(i + 1), version.value()));
            }
        }
        return Reply.OK;
    }

    @Override
    public Reply unwatch() {
        forgetWatches();
        return Reply.OK;
    }
}
