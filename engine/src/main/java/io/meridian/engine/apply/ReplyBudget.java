// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplySize;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.entry.KeptReply;
import io.meridian.engine.keyspace.KeyspaceView;

/**
 * Bounds what the replies of one transaction, of the reads of one bundle, or of the writes of one entry take together:
 * a few small commands must not fill the heap of every replica, and once more with each replay.
 *
 * <p>What a reply takes follows from its content alone, so that all replicas refuse the same.
 */
public final class ReplyBudget {
    /**
     * The budget of a transaction, or of the reads of a bundle: as much as one largest string, and what one message
     * between nodes can carry.
     */
    static final int BYTES_MAX = 64 << 20;

    /** No client can be sent a longer reply, and to keep one may mean to copy it. */
    private static final int ONE_BYTES_MAX = 2 * BYTES_MAX;

    /** About how many bytes a reply takes beside its content. */
    private static final int REPLY_BYTES = 64;

    /** Replies up to this size are always given: a write's result is not lost for a few bytes. */
    private static final int SMALL_BYTES = 256;

    private static final int SPENT_LEFT = -1;

    /** The reply to a read that was not run, or takes too much. */
    public static final Reply.Failure SPENT = new Reply.Failure(
            "ERR the replies of these commands take more than 64 MiB together: ask for less at a time");

    /**
     * The budget of an entry's writes. It is larger than a transaction's, because many clients share an entry. Most
     * replies only point to bytes that the keyspace holds anyway. But GETEX and SETRANGE in turn on one large string
     * leave a whole copy in each reply.
     */
    private static final int ENTRY_BYTES_MAX = 256 << 20;

    private static final Reply.Failure APPLIED_IN_TRANSACTION =
            FailureKind.APPLIED.failure("the replies of its transaction take more than 64 MiB together");
    private static final Reply.Failure APPLIED_IN_ENTRY =
            FailureKind.APPLIED.failure("the replies of its entry take more than 256 MiB together");

    private final Reply.Failure applied;
    // Never below SPENT_LEFT: writes go on subtracting when the budget is spent,
    // and the int must not wrap round to a large number.
    private int left;
    private boolean hasGivenLarge;

    /** The budget of a transaction, or of the reads of a bundle. */
    public ReplyBudget() {
        this(BYTES_MAX, APPLIED_IN_TRANSACTION);
    }

    private ReplyBudget(int bytesMax, Reply.Failure applied) {
        this.left = bytesMax;
        this.applied = applied;
    }

    /** The budget of the writes of an entry. */
    static ReplyBudget ofEntry() {
        return new ReplyBudget(ENTRY_BYTES_MAX, APPLIED_IN_ENTRY);
    }

    /**
     * The answer of a read; {@link #SPENT} when it takes too much beside those before, or was not run for that reason.
     */
    public Reply read(Query query, KeyspaceView keys) {
        return left <= 0 ? SPENT : taken(query.answer(keys), SPENT);
    }

    /**
     * The answer of a read inside of a transaction, whose replies all replicas keep; {@link #SPENT} as for
     * {@link #read}.
     */
    Reply replicated(Query query, KeyspaceView keys) {
        return left <= 0 ? SPENT : taken(query.replicated(keys), SPENT);
    }

    /** The reply of a write that was just applied, or an error that says so where it takes too much. */
    Reply written(Reply reply) {
        return taken(reply, applied);
    }

    /**
     * Takes a reply from the budget. One large reply is given beyond it: what can be asked for alone can be in a
     * transaction.
     */
    private Reply taken(Reply reply, Reply.Failure otherwise) {
        if (roomAfter(reply, SMALL_BYTES, REPLY_BYTES) >= 0) {
            left = Math.max(left - REPLY_BYTES, SPENT_LEFT);
            return KeptReply.of(reply);
        }
        left = roomAfter(reply, left, REPLY_BYTES);
        if (left < 0 && (hasGivenLarge || ReplySize.onWire(reply, ONE_BYTES_MAX) > ONE_BYTES_MAX)) {
            return otherwise;
        }
        hasGivenLarge = true;
        return KeptReply.of(reply);
    }

    /**
     * How much of the room is left behind a reply, negative when it does not fit.
     *
     * @param each how many bytes a reply takes beside its content
     */
    static int roomAfter(Reply reply, int room, int each) {
        return (int) Math.max(room - each - ReplySize.of(reply, each, room), SPENT_LEFT);
    }
}
