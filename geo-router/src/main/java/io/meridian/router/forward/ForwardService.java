// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.forward;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplySize;
import io.meridian.engine.apply.ReadExecution;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.command.Blocking;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.entry.Attempts;
import io.meridian.engine.entry.CallerCheck;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandBatch.Outcome;
import io.meridian.engine.entry.ExpiryQuery;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.entry.ReplyCodec;
import io.meridian.engine.entry.TimeAccounts;
import io.meridian.engine.entry.TokenCheck;
import io.meridian.engine.entry.Transaction;
import io.meridian.metadata.Consistency;
import io.meridian.proto.Answer;
import io.meridian.proto.AppliedRequest;
import io.meridian.proto.BatchRequest;
import io.meridian.proto.Failure;
import io.meridian.proto.ForwardReply;
import io.meridian.proto.ForwardRequest;
import io.meridian.proto.ForwardingGrpc;
import io.meridian.proto.NodeRequest;
import io.meridian.proto.PiggybackedRead;
import io.meridian.proto.ReadRequest;
import io.meridian.proto.RegionIndexRequest;
import io.meridian.proto.WakeupRequest;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.local.LocalRead;
import io.meridian.router.local.LongReads;
import io.meridian.router.local.WatchVersions;
import io.meridian.router.peer.NodeCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The receiving side of forwarding: runs other nodes' requests on the local replicas, and never forwards them again.
 */
public final class ForwardService extends ForwardingGrpc.ForwardingImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardService.class);

    private static final String BUSY = "too many answers are queued for the requesting node";
    /** The approximate size of a short command in an encoded transaction. */
    private static final int COMMAND_BYTES = 16;

    /** A placeholder for any write. The details are in the batch's bytes. */
    private static final CommandBatch.Item WRITE = new CommandBatch.Item(0, 0, null);

    private final Map<String, Replica> replicas;
    private final CommandTable commands;
    private final int replyBytesMax;
    private final long waitMillisMax;
    private final Executor readers;
    private final LongReads longReads;
    private final BlockedClients blockedClients;
    private final NodeBudget budget;
    // Null while the node starts.
    private volatile NodeCalls.@Nullable Handler nodeRequests;

    /**
     * @param replicas this node's started replicas by group; the map may change
     * @param replyBytesMax a longer reply becomes an error; must be below {@link ForwardClient#MESSAGE_BYTES_MAX}
     * @param waitMillisMax how long a request may wait for an index before it fails; its sender may retry
     * @param readers runs linearizable reads once they are confirmed; expensive ones move on from there
     * @param longReads runs expensive reads; shared with this node's own clients
     * @param blockedClients the blocked clients of the groups that this node leads
     */
    public ForwardService(
            Map<String, Replica> replicas,
            CommandTable commands,
            int replyBytesMax,
            long waitMillisMax,
            Executor readers,
            LongReads longReads,
            BlockedClients blockedClients,
            NodeBudget budget) {
        this.budget = budget;
        this.replicas = replicas;
        this.commands = commands;
        this.replyBytesMax = replyBytesMax;
        this.waitMillisMax = waitMillisMax;
        this.readers = readers;
        this.longReads = longReads;
        this.blockedClients = blockedClients;
    }

    /** Sets the handler for requests to the node itself. Until then, such requests fail. */
    public void nodeRequests(NodeCalls.Handler handler) {
        nodeRequests = handler;
    }

    @Override
    public StreamObserver<ForwardRequest> exchange(StreamObserver<ForwardReply> replies) {
        Incoming incoming = new Incoming(new ResponseQueue<>((ServerCallStreamObserver<ForwardReply>) replies, budget));
        incoming.answers.add(ForwardReply.getDefaultInstance());
        incoming.answers.requestNext();
        return incoming;
    }

    private final class Incoming implements StreamObserver<ForwardRequest> {
        private final ResponseQueue<ForwardReply> answers;
        // The attempts that failed because a batch arrived before its replica was started.
        private final Attempts<Wire.Sender> earlyAttempts = new Attempts<>();
        // The actions that end the waits and wake-ups of the other node's blocked clients, by request id.
        private final Map<Long, Runnable> blockedRequests = new ConcurrentHashMap<>();
        private volatile boolean isClosed;

        Incoming(ResponseQueue<ForwardReply> answers) {
            this.answers = answers;
        }

        @Override
        public void onNext(ForwardRequest request) {
            handle(request);
            answers.requestNext();
        }

        private void handle(ForwardRequest request) {
            long id = request.getId();
            try {
                switch (request.getKindCase()) {
                    case BATCH -> batch(id, request.getBatch());
                    case READ -> read(id, request.getRead());
                    case APPLIED -> applied(id, request.getApplied());
                    case REGION_INDEX -> regionIndex(id, request.getRegionIndex());
                    case WAKEUP -> block(id, request.getWakeup());
                    case WAKEUP_END -> endWakeup(request.getWakeupEnd().getRequest());
                    case NODE -> node(id, request.getNode());
                    case KIND_NOT_SET -> fail(id, Outcome.NOT_APPLIED, "not a request", "");
                }
            } catch (CommandException | CorruptBytesException malformed) {
                LOG.warn("rejected a request from another node: {}", malformed.toString());
                fail(id, Outcome.NOT_APPLIED, malformed.toString(), "");
            }
        }

        private void batch(long id, BatchRequest request) {
            Replica replica = replicas.get(request.getGroup());
            Wire.Sender sender = new Wire.Sender(request.getGroup(), request.getOrigin());
            if (replica == null) {
                earlyAttempts.failed(sender, request.getAttempt());
                fail(id, Outcome.NOT_APPLIED, "no replica of " + request.getGroup(), "");
                return;
            }
            if (!earlyAttempts.accepts(sender, request.getAttempt())) {
                fail(id, Outcome.NOT_APPLIED, "an earlier batch failed", leaderOf(replica));
                return;
            }
            // Submit it even on a follower. The replica must see the failure, so that it accepts no later batch of the
            // same attempt.
            CommandBatch batch = received(request);
            batch.ackedBelow(request.getAckedBelow());
            batch.attempt(request.getAttempt());
            batch.timesAll(request.getTimesAll());
            batch.traced(request.getTraced());
            batch.epoch(request.getEpoch());
            batch.accounts(longReads.budgets().accountsOf(replica));
            String region = request.getRegion();
            boolean skipsLocalApply = request.getSkipsLocalApply();
            replica.submit(batch, new CommandBatch.Completion() {
                // Written on the thread that then delivers the replies.
                private List<CommandBatch.ItemTime> times = List.of();
                private List<TimeAccounts.Debt> debts = List.of();
                private CommandBatch.@Nullable Stages stages;

                @Override
                public void staged(CommandBatch.Stages reported) {
                    stages = reported;
                }

                @Override
                public void timed(List<CommandBatch.ItemTime> some) {
                    times = some;
                }

                @Override
                public void charged(List<TimeAccounts.Debt> some) {
                    debts = some;
                }

                @Override
                public void applied(Reply[] all, long incarnation, long index, boolean isDuplicate) {
                    Answer.Builder answer = Wire.answer(batch.items(), all, replyBytesMax, answers.availableBytes())
                            .setIncarnation(incarnation)
                            .setIndex(index)
                            .setAppliedBefore(isDuplicate)
                            .setNeedsQuorum(replica.visibility().hasQuorum(region))
                            .addAllTimes(Wire.times(times));
                    debts.forEach(debt -> answer.addDebts(Wire.debt(debt)));
                    if (stages != null) {
                        answer.setStages(Wire.stages(stages));
                    }
                    answer(id, answer.build());
                }

                @Override
                public void failed(Outcome outcome, String reason) {
                    fail(id, outcome, reason, leaderOf(replica));
                }

                @Override
                public boolean isAwaitedElsewhere() {
                    return !skipsLocalApply || replica.visibility().hasQuorum(region);
                }
            });
        }

        private CommandBatch received(BatchRequest request) {
            try {
                return CommandBatch.received(
                        request.getOrigin(),
                        request.getSequence(),
                        Bytes.of(request.getWrites().toByteArray()),
                        request.getWriteCount(),
                        items(request),
                        commands);
            } catch (CommandException | CorruptBytesException invalid) {
                LOG.warn("rejected a batch from another node: {}", invalid.toString());
                return CommandBatch.rejection(
                        request.getOrigin(), request.getSequence(), String.valueOf(invalid.getMessage()));
            }
        }

        private List<CommandBatch.Item> items(BatchRequest request) {
            int size = request.getWriteCount() + request.getReadsCount();
            if (size < 0 || size > 2 * CommandBatch.COMMANDS_MAX.standard()) {
                throw new CorruptBytesException("a batch of " + size + " commands");
            }
            List<CommandBatch.Item> items = new ArrayList<>(size);
            int next = 0;
            for (int position = 0; position < size; position++) {
                if (next < request.getReadsCount() && request.getReads(next).getPosition() == position) {
                    PiggybackedRead read = request.getReads(next++);
                    Command.Query query = TokenCheck.around(
                            query(Wire.args(read.getArgs()), read.getCaller()),
                            read.getDatabase(),
                            read.getNextTokenGeneration() - 1);
                    items.add(new CommandBatch.Item(read.getDatabase(), read.getNumber(), query));
                } else {
                    items.add(WRITE);
                }
            }
            return items;
        }

        private Command.Query query(Args args, ByteString caller) {
            return CallerCheck.around(query(args), Wire.caller(caller), commands, args);
        }

        private Command.Query query(Args args) {
            Command command = commands.require(args);
            if (command instanceof Command.Read read) {
                return ExpiryQuery.around(read.parser().parse(args), read.spec(), args);
            }
            if (command.spec().has(Flag.WATCHES)) {
                return WatchVersions.of(args);
            }
            if (command.spec().has(Flag.ENDS_TRANSACTION)) {
                // The transaction is read-only; a write in it is answered with an error. Decode it late, because the
                // decoded form is many times larger and the read may have to wait.
                return keys -> {
                    // Count the work first, so that a large transaction is not decoded on a shared thread.
                    keys.chargeWork(args.attached().length() / COMMAND_BYTES);
                    return transaction(args.attached()).on(keys);
                };
            }
            throw new CorruptBytesException("not a read: " + args.textAt(0));
        }

        private Command.Query transaction(Bytes encoded) {
            try {
                return ReadExecution.queryOf(Transaction.decoded(encoded), commands);
            } catch (CorruptBytesException invalid) {
                throw new CommandException("ERR corrupt transaction: " + invalid.getMessage());
            }
        }

        private void read(long id, ReadRequest request) {
            Replica replica = replicas.get(request.getGroup());
            if (replica == null || !replica.isReadable()) {
                fail(
                        id,
                        Outcome.NOT_APPLIED,
                        "no replica of " + request.getGroup() + " serves here",
                        leaderOf(replica));
                return;
            }
            if (replica.epoch() < request.getEpoch()) {
                fail(id, Outcome.NOT_APPLIED, "the local replica is from before a failover", "");
                return;
            }
            if (answers.availableBytes() <= 0) {
                fail(id, Outcome.NOT_APPLIED, BUSY, "");
                return;
            }
            Args line = Wire.args(request.getArgs());
            Command.Query query = TokenCheck.around(
                    query(line, request.getCaller()), request.getDatabase(), request.getNextTokenGeneration() - 1);
            ForwardedReadCall reading = new ForwardedReadCall(
                    id,
                    new LocalRead(longReads, replica, request.getDatabase(), request.getNumber(), query),
                    replyLimitOf(line));
            if (line.count() == 1
                    && line.isWord(0, "DBSIZE")
                    && replica.sleepers().mayCountExpired(request.getDatabase())) {
                replica.sleepers()
                        .whenExpiredAreRemoved(
                                request.getDatabase(),
                                () -> readers.execute(() -> startWhenApplied(reading, request, replica)));
            } else {
                startWhenApplied(reading, request, replica);
            }
        }

        /** A queue's reads are already pages, and one row that the queue has built can exceed the clients' limit. */
        private long replyLimitOf(Args line) {
            boolean readsQueue = line.count() > 1 && line.isWord(0, "MERIDIAN") && line.isWord(1, "QUEUE-READ");
            return readsQueue ? ResponseQueue.BYTES_MAX : replyBytesMax;
        }

        private void startWhenApplied(ForwardedReadCall reading, ReadRequest request, Replica replica) {
            if (request.getAwaitedIndex() > replica.appliedIndex() && request.getTimeoutMillis() > 0) {
                // Continue off the applier's thread. The sender limits its number of reads in flight.
                var _ = replica.whenApplied(
                        request.getAwaitedIndex(),
                        Math.min(request.getTimeoutMillis(), waitMillisMax),
                        _ -> readers.execute(() -> start(reading, request, replica)));
            } else {
                start(reading, request, replica);
            }
        }

        private void start(ForwardedReadCall reading, ReadRequest request, Replica replica) {
            boolean isBehind =
                    replica.minIndexOf(request.getIncarnation(), request.getMinIndex()) > replica.appliedIndex();
            if (isBehind && request.getAwaitedIndex() > 0 && !replica.isLeader()) {
                // A lagging upstream would only wait for itself. Let the other node ask the leader instead.
                reading.failed("it has not applied index " + request.getMinIndex() + " in time");
            } else if (isBehind || request.getLinearizable()) {
                // The newest state covers every genuine minimum index, and does not wait for one that a client made up.
                reading.newest();
            } else {
                reading.current(request.getEventual() ? Consistency.EVENTUAL : Consistency.SESSION);
            }
        }

        /** A read from the other node. Its first try must be short, because forwarded batches share the thread. */
        private final class ForwardedReadCall implements LocalRead.Completion {
            private final long id;
            private final LocalRead read;
            private final long bytesMax;
            // The deadline of an expensive read. By then its sender has timed out, and may have resent it.
            private long deadlineNanos;

            ForwardedReadCall(long id, LocalRead read, long bytesMax) {
                this.id = id;
                this.bytesMax = bytesMax;
                this.read = read;
            }

            void current(Consistency level) {
                read.current(level, Runnable::run, this);
            }

            void newest() {
                read.newest(readers, Runnable::run, this);
            }

            @Override
            public boolean shouldContinue() {
                deadlineNanos = blockedClients.nanos() + waitMillisMax * 1_000_000;
                return true;
            }

            @Override
            public boolean isWanted() {
                return !isClosed && blockedClients.nanos() - deadlineNanos < 0;
            }

            @Override
            public void unsettled() {
                newest();
            }

            @Override
            public void done(Reply reply, Replica.ReadPosition shown, long nanos) {
                answerRead(id, ReplySize.bounded(reply, bytesMax, false), shown, nanos);
            }

            @Override
            public void failed(String reason) {
                fail(id, Outcome.NOT_APPLIED, reason, leaderOf(read.replica()));
            }
        }

        private void answerRead(long id, Reply bounded, Replica.ReadPosition shown, long nanos) {
            long length = ReplyCodec.length(bounded);
            if (length > ResponseQueue.BYTES_MAX) {
                answer(id, Wire.answer(Wire.LONGER_THAN_A_MESSAGE, shown, nanos));
            } else if (length > answers.availableBytes()) {
                fail(id, Outcome.NOT_APPLIED, BUSY, "");
            } else {
                answer(id, Wire.answer(bounded, shown, nanos));
            }
        }

        private void applied(long id, AppliedRequest request) {
            Replica replica = replicas.get(request.getGroup());
            if (replica == null) {
                fail(id, Outcome.NOT_APPLIED, "no replica of " + request.getGroup(), "");
                return;
            }
            long index = request.getIndex();
            var _ = replica.whenApplied(index, waitMillisMax, isApplied -> {
                if (!isApplied) {
                    fail(id, Outcome.NOT_APPLIED, "index " + index + " is not applied here yet", leaderOf(replica));
                } else if (request.getOnDisk() && !replica.isOnDisk(index)) {
                    fail(id, Outcome.NOT_APPLIED, "index " + index + " is not on the disk here yet", "");
                } else if (request.hasRecordsOf() && !replica.hasRecords(request.getRecordsOf())) {
                    fail(id, Outcome.NOT_APPLIED, "some records of the database are missing here", "");
                } else if (request.hasEpoch() && replica.epoch() != request.getEpoch()) {
                    fail(id, Outcome.NOT_APPLIED, "index " + index + " is of another epoch", "");
                } else if (!replica.hasIncarnation(request.getIncarnation())) {
                    fail(id, Outcome.NOT_APPLIED, "index " + index + " is of another incarnation", "");
                } else {
                    answerWhenVisible(id, replica, request.getVisibleIn(), index);
                }
            });
        }

        /** @param region empty for none, which has no quorum */
        private void answerWhenVisible(long id, Replica replica, String region, long index) {
            replica.visibility().whenVisibleIn(region, index, isVisible -> {
                if (isVisible) {
                    answer(id, Answer.newBuilder().setIndex(index).build());
                } else {
                    fail(id, Outcome.NOT_APPLIED, "too few replicas in " + region + " have index " + index, "");
                }
            });
        }

        private void regionIndex(long id, RegionIndexRequest request) {
            Replica replica = replicas.get(request.getGroup());
            if (replica == null || replica.epoch() != request.getEpoch()) {
                fail(id, Outcome.NOT_APPLIED, "no replica of " + request.getGroup() + " in that epoch", "");
                return;
            }
            replica.visibility().readIndex(false, found -> {
                if (found == null) {
                    fail(id, Outcome.NOT_APPLIED, "no read index was found in time", "");
                } else {
                    answer(
                            id,
                            Answer.newBuilder()
                                    .setIncarnation(found.incarnation())
                                    .setIndex(found.index())
                                    .setHolder(found.holder())
                                    .build());
                }
            });
        }

        private void block(long id, WakeupRequest request) {
            Replica replica = replicas.get(request.getGroup());
            if (replica == null) {
                fail(id, Outcome.NOT_APPLIED, "no replica of " + request.getGroup(), "");
                return;
            }
            Args args = Wire.args(request.getArgs());
            Blocking wanted = commands.require(args)
                    .parseBlocking(args)
                    .orElseThrow(() -> new CorruptBytesException("not a blocking command: " + args.textAt(0)));
            Runnable end = blockedClients.block(
                    replica,
                    new BlockedClients.Request(
                            request.getDatabase(),
                            request.getNumber(),
                            wanted,
                            blockedClients.nanos() - request.getWaitedMillis() * 1_000_000,
                            request.getFirst()),
                    new BlockedClients.Completion() {
                        @Override
                        public void woken(BlockedClients.Cause cause) {
                            answer(
                                    id,
                                    Answer.newBuilder()
                                            .setArrived(cause == BlockedClients.Cause.ARRIVED)
                                            .build());
                        }

                        @Override
                        public void failed(String reason) {
                            var _ = blockedRequests.remove(id);
                            fail(id, Outcome.NOT_APPLIED, reason, leaderOf(replica));
                        }
                    });
            blockedRequests.put(id, end);
            if (isClosed) {
                endWakeup(id);
            }
        }

        private void node(long id, NodeRequest request) {
            NodeCalls.Handler handler = nodeRequests;
            if (handler == null) {
                fail(id, Outcome.NOT_APPLIED, "this node is starting", "");
                return;
            }
            var _ = handler.answer(request).whenComplete((reply, failure) -> {
                if (failure != null) {
                    LOG.error("a request of another node failed", failure);
                    fail(id, Outcome.UNKNOWN, failure.toString(), "");
                } else if (ReplyCodec.length(reply) > answers.availableBytes()) {
                    fail(id, Outcome.UNKNOWN, BUSY, "");
                } else {
                    answer(id, Wire.answer(reply, new Replica.ReadPosition(0, 0, true, 0)));
                }
            });
        }

        private void endWakeup(long request) {
            Runnable end = blockedRequests.remove(request);
            if (end != null) {
                end.run();
            }
        }

        /**
         * Ends all waits and wake-ups of the other node after its stream has ended. It queues its remaining clients
         * again.
         */
        private void endWakeups() {
            isClosed = true;
            List.copyOf(blockedRequests.keySet()).forEach(this::endWakeup);
        }

        private void answer(long id, Answer answer) {
            answers.add(ForwardReply.newBuilder().setId(id).setAnswer(answer).build());
        }

        private void fail(long id, Outcome outcome, String reason, String leader) {
            answers.add(ForwardReply.newBuilder()
                    .setId(id)
                    .setFailure(Failure.newBuilder()
                            .setOutcome(Wire.outcome(outcome))
                            .setReason(reason)
                            .setLeader(leader))
                    .build());
        }

        @Override
        public void onError(Throwable error) {
            endWakeups();
            answers.discard();
        }

        @Override
        public void onCompleted() {
            endWakeups();
            answers.complete();
        }
    }

    private static String leaderOf(@Nullable Replica replica) {
        return replica == null ? "" : replica.leader().orElse("");
    }
}
