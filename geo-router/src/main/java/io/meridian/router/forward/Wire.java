// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.forward;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.DatabaseMap;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplySize;
import io.meridian.engine.entry.Caller;
import io.meridian.engine.entry.CallerCheck;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandCodec;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.entry.ReplyCodec;
import io.meridian.engine.entry.TimeAccounts;
import io.meridian.engine.entry.TokenCheck;
import io.meridian.proto.Answer;
import io.meridian.proto.BatchRequest;
import io.meridian.proto.Failure;
import io.meridian.proto.ItemTime;
import io.meridian.proto.PiggybackedRead;
import io.meridian.proto.Stages;
import io.meridian.proto.TimeDebt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts between the router's values and forwarded messages. */
final class Wire {
    /** Replies up to this length are always sent, because the error that would replace them is no shorter. */
    private static final int SMALL_BYTES = 128;

    /**
     * @apiNote This concerns reads after a pipelined write, on a node that is not the leader. Retry the read.
     */
    private static final Reply.Failure REPLIES_TOO_LONG = new Reply.Failure(
            "ERR the replies of these commands together are too long to be sent from the leader, read again");

    private static final Reply.Failure APPLIED_REPLIES_TOO_LONG = FailureKind.APPLIED.failure(
            "the replies of these commands together are too long to be sent from the leader");

    /**
     * The error for a read's reply that is within its limit but exceeds the message size, as with very many numbers.
     *
     * @apiNote The reply has millions of numbers, and {@code limits.reply-bytes} is near its maximum. Ask for less at a
     *     time.
     */
    static final Reply.Failure LONGER_THAN_A_MESSAGE =
            new Reply.Failure("ERR the reply is too long to be sent from the leader");

    /** The run time of a faster read is not sent back. */
    private static final long REPORTED_READ_NANOS = 1_000_000;

    private Wire() {}

    /** Identifies a sequence of attempts. An origin counts its attempts per group. */
    record Sender(String group, long origin) {}

    /** Builds the message for a batch. It shares the batch's bytes, which do not change once it is sent. */
    static BatchRequest.Builder batch(String group, CommandBatch batch, List<Args> reads) {
        BatchRequest.Builder request = BatchRequest.newBuilder()
                .setGroup(group)
                .setOrigin(batch.origin())
                .setSequence(batch.sequence())
                .setAckedBelow(batch.ackedBelow())
                .setAttempt(batch.attempt())
                .setWriteCount(batch.writes())
                .setTimesAll(batch.timesAll())
                .setTraced(batch.isTraced())
                .setEpoch(batch.epoch())
                .setWrites(UnsafeByteOperations.unsafeWrap(
                        batch.bytes().array(), 0, batch.bytes().length()));
        int read = 0;
        for (int position = 0; position < batch.size(); position++) {
            CommandBatch.Item item = batch.items().get(position);
            if (item.query() != null) {
                request.addReads(PiggybackedRead.newBuilder()
                        .setPosition(position)
                        .setDatabase(item.database())
                        .setNumber(item.number())
                        .setNextTokenGeneration(item.query() instanceof TokenCheck check ? check.generation() + 1 : 0)
                        .setCaller(caller(CallerCheck.callerIn(item.query())))
                        .setArgs(args(reads.get(read++))));
            }
        }
        return request;
    }

    static ByteString caller(@Nullable Caller caller) {
        return UnsafeByteOperations.unsafeWrap(Caller.encoded(caller).toArray());
    }

    static @Nullable Caller caller(ByteString encoded) {
        return Caller.decoded(Bytes.of(encoded.toByteArray()));
    }

    static ByteString args(Args args) {
        ByteWriter out = new ByteWriter(args.byteCount() + 5 + 5 * args.count());
        CommandCodec.writeArgs(out, args);
        return UnsafeByteOperations.unsafeWrap(out.array(), 0, out.length());
    }

    static Args args(ByteString bytes) {
        Args args = new Args();
        CommandCodec.readArgs(new ByteReader(Bytes.of(bytes.toByteArray())), args);
        return args;
    }

    /** The answer to one read. */
    static Answer answer(Reply reply, Replica.ReadPosition shown) {
        return encoded(new Reply[] {reply})
                .setIncarnation(shown.incarnation())
                .setIndex(shown.index())
                .setPartly(!shown.isComplete())
                .setStalenessMillis(shown.stalenessMillis())
                .build();
    }

    /** The same with the read's run time, if the sender's slow log may want it. */
    static Answer answer(Reply reply, Replica.ReadPosition shown, long nanos) {
        Answer answer = answer(reply, shown);
        return nanos < REPORTED_READ_NANOS
                ? answer
                : answer.toBuilder()
                        .addTimes(ItemTime.newBuilder().setNanos(nanos))
                        .build();
    }

    static Replica.ReadPosition shown(Answer answer) {
        return new Replica.ReadPosition(
                answer.getIncarnation(), answer.getIndex(), !answer.getPartly(), answer.getStalenessMillis());
    }

    /**
     * Encodes the replies to an applied batch, replacing oversized ones with errors.
     *
     * <p>A write's reply is replaced only if it exceeds its own limit, or if the writes' replies alone exceed a
     * message. A read's reply is also replaced if there is no space left. The error for a write says that it was
     * applied.
     *
     * @param replyBytesMax the limit for each reply, as {@link ReplySize} counts it
     * @param readBytesMax the limit for the encoded replies to all of the batch's reads
     */
    static Answer.Builder answer(
            List<CommandBatch.Item> items, Reply[] replies, long replyBytesMax, long readBytesMax) {
        Reply[] sent = new Reply[replies.length];
        for (int i = 0; i < sent.length; i++) {
            sent[i] = ReplySize.bounded(replies[i], replyBytesMax, isWrite(items.get(i)));
        }
        long left = fit(sent, items, true, ResponseQueue.BYTES_MAX, APPLIED_REPLIES_TOO_LONG);
        fit(sent, items, false, Math.min(left, readBytesMax), REPLIES_TOO_LONG);
        return encoded(sent);
    }

    private static boolean isWrite(CommandBatch.Item item) {
        return item.query() == null;
    }

    /** Replaces the write replies or the read replies that do not fit, and returns the remaining space. */
    private static long fit(
            Reply[] replies, List<CommandBatch.Item> items, boolean toWrites, long space, Reply.Failure otherwise) {
        long left = space;
        for (int i = 0; i < replies.length; i++) {
            if (isWrite(items.get(i)) == toWrites) {
                long length = ReplyCodec.length(replies[i]);
                if (length > Math.max(left, SMALL_BYTES)) {
                    replies[i] = otherwise;
                } else {
                    left -= length;
                }
            }
        }
        return left;
    }

    private static Answer.Builder encoded(Reply[] replies) {
        long length = 0;
        for (Reply reply : replies) {
            length += ReplyCodec.length(reply);
        }
        ByteWriter out = new ByteWriter(Math.toIntExact(length));
        for (Reply reply : replies) {
            ReplyCodec.write(out, reply);
        }
        return Answer.newBuilder()
                .setReplyCount(replies.length)
                .setReplies(UnsafeByteOperations.unsafeWrap(out.array(), 0, out.length()));
    }

    static Failure.Outcome outcome(CommandBatch.Outcome outcome) {
        return switch (outcome) {
            case NOT_APPLIED -> Failure.Outcome.NOT_APPLIED;
            case TAKES_NO_WRITES -> Failure.Outcome.TAKES_NO_WRITES;
            case UNKNOWN -> Failure.Outcome.UNKNOWN;
        };
    }

    /** The outcome of a failure. One that this version does not know counts as UNKNOWN. */
    static CommandBatch.Outcome outcome(Failure failure) {
        return switch (failure.getOutcome()) {
            case NOT_APPLIED -> CommandBatch.Outcome.NOT_APPLIED;
            case TAKES_NO_WRITES -> CommandBatch.Outcome.TAKES_NO_WRITES;
            case UNKNOWN, UNRECOGNIZED -> CommandBatch.Outcome.UNKNOWN;
        };
    }

    static List<ItemTime> times(List<CommandBatch.ItemTime> times) {
        return times.stream()
                .map(time -> ItemTime.newBuilder()
                        .setPlace(time.position())
                        .setNanos(time.nanos())
                        .setSample(time.isSample())
                        .build())
                .toList();
    }

    /** The item times in an answer. Throws CorruptBytesException for an item that is not in the batch. */
    static List<CommandBatch.ItemTime> times(Answer answer) {
        return answer.getTimesList().stream()
                .map(time -> {
                    if (time.getPlace() < 0 || time.getPlace() >= answer.getReplyCount()) {
                        throw new CorruptBytesException(
                                "the time of item " + time.getPlace() + " of " + answer.getReplyCount());
                    }
                    return new CommandBatch.ItemTime(time.getPlace(), time.getNanos(), time.getSample());
                })
                .toList();
    }

    static TimeDebt debt(TimeAccounts.Debt debt) {
        return TimeDebt.newBuilder()
                .setDatabase(debt.database())
                .setCommandNanos(debt.commandNanos())
                .setShareNanos(debt.shareNanos())
                .setCreditNanos(debt.creditNanos())
                .build();
    }

    /** Throws CorruptBytesException for an id that no database can have. */
    static TimeAccounts.Debt debt(TimeDebt debt) {
        if (debt.getDatabase() < 0 || debt.getDatabase() >= DatabaseMap.IDS_MAX) {
            throw new CorruptBytesException("the debt of database " + debt.getDatabase());
        }
        return new TimeAccounts.Debt(
                debt.getDatabase(), debt.getCommandNanos(), debt.getShareNanos(), debt.getCreditNanos());
    }

    static Stages stages(CommandBatch.Stages stages) {
        return Stages.newBuilder()
                .setWaitNanos(stages.waitNanos())
                .setCommitNanos(stages.commitNanos())
                .setApplyNanos(stages.applyNanos())
                .build();
    }

    static CommandBatch.Stages stages(Stages stages) {
        return new CommandBatch.Stages(stages.getWaitNanos(), stages.getCommitNanos(), stages.getApplyNanos());
    }

    static Reply[] replies(Answer answer) {
        ByteReader in = new ByteReader(Bytes.of(answer.getReplies().toByteArray()));
        Reply[] replies = new Reply[answer.getReplyCount()];
        for (int i = 0; i < replies.length; i++) {
            replies[i] = ReplyCodec.read(in);
        }
        return replies;
    }
}
