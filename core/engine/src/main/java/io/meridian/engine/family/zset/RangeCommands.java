// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.zset;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.family.zset.Range.Ranks;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.value.Value;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** ZRANGE and the older commands that it replaces (t_zset.c, zrangeGenericCommand). */
final class RangeCommands {
    private static final Reply.Failure LIMIT_OF_RANKS =
            new Reply.Failure("ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
    private static final Reply.Failure SCORES_WITH_BYLEX =
            new Reply.Failure("ERR syntax error, WITHSCORES not supported in combination with BYLEX");

    /** The kinds of range bounds. */
    enum By {
        RANK,
        SCORE,
        LEX
    }

    private final Bytes key;
    private final boolean isStored;
    private boolean isAscending = true;
    private By by = By.RANK;
    private boolean withScores;
    private long offset;
    private long limit = -1;
    private long first;
    private long last;
    private @Nullable Range range;

    /**
     * Parses a command.
     *
     * @param keyAt the argument index of the key, which the bounds follow
     * @param fixed the kind of bounds, for commands that imply it
     * @param isReversed the direction, for commands that imply it
     */
    private RangeCommands(Args args, int keyAt, boolean isStored, @Nullable By fixed, @Nullable Boolean isReversed) {
        this.key = args.bytesAt(keyAt);
        this.isStored = isStored;
        if (fixed != null) {
            by = fixed;
        }
        if (isReversed != null) {
            isAscending = !isReversed;
        }
        ArgReader reader = new ArgReader(args, keyAt + 3);
        boolean isByGiven = fixed != null;
        boolean isDirectionGiven = isReversed != null;
        while (reader.hasNext()) {
            if (!isStored && reader.take("WITHSCORES")) {
                withScores = true;
            } else if (reader.take("LIMIT", 2)) {
                offset = reader.nextLong();
                limit = reader.nextLong();
            } else if (!isDirectionGiven && reader.take("REV")) {
                isAscending = false;
                isDirectionGiven = true;
            } else if (!isByGiven && reader.take("BYLEX")) {
                by = By.LEX;
                isByGiven = true;
            } else if (!isByGiven && reader.take("BYSCORE")) {
                by = By.SCORE;
                isByGiven = true;
            } else {
                throw Errors.syntax();
            }
        }
        if (limit != -1 && by == By.RANK) {
            throw new CommandException(LIMIT_OF_RANKS);
        }
        if (withScores && by == By.LEX) {
            throw new CommandException(SCORES_WITH_BYLEX);
        }
        if (by == By.RANK) {
            first = args.longAt(keyAt + 1);
            last = args.longAt(keyAt + 2);
        } else {
            Bytes min = args.bytesAt(isAscending ? keyAt + 1 : keyAt + 2);
            Bytes max = args.bytesAt(isAscending ? keyAt + 2 : keyAt + 1);
            range = by == By.SCORE ? Range.ofScores(min, max) : Range.ofLex(min, max);
        }
    }

    static Query range(Args args) {
        return new RangeCommands(args, 1, false, null, null)::reply;
    }

    /** Parses one of the older commands. */
    static Query range(Args args, By by, boolean isReversed) {
        return new RangeCommands(args, 1, false, by, isReversed)::reply;
    }

    static Mutation store(Args args) {
        Bytes target = args.bytesAt(1);
        RangeCommands request = new RangeCommands(args, 2, true, null, null);
        return (keys, at) -> {
            SortedSetValue result = keys.find(request.key, SortedSetValue.class)
                    .map(set -> keys.prepare(set.size(), () -> request.copied(keys, set, at.seed())))
                    .orElseGet(() -> new SortedSetValue(at.seed()));
            return SortedSetCommands.stored(keys, target, result);
        };
    }

    private SortedSetValue copied(Keyspace keys, SortedSetValue set, long seed) {
        SortedSetValue result = new SortedSetValue(seed);
        visit(keys, set, (member, score) -> {
            if (result.isEmpty() && range == null) {
                result.expect(ranks(set).size());
            }
            keys.chargeWork(member.length() / Value.BYTES_PER_WORK_UNIT);
            result.putShared(member, score);
            keys.checkAvailable(result.memoryBytes());
            return true;
        });
        return result;
    }

    private Reply reply(KeyspaceView keys) {
        Optional<SortedSetValue> set = keys.find(key, SortedSetValue.class);
        if (set.isEmpty()) {
            return Reply.EMPTY_ARRAY;
        }
        SortedSetCommands.MembersReply members = new SortedSetCommands.MembersReply(withScores);
        visit(keys, set.get(), members);
        return members.reply();
    }

    private void visit(KeyspaceView keys, SortedSetValue set, SortedSetValue.Visitor visitor) {
        Ranks ranks = ranks(set);
        long skipped = range == null ? 0 : offset;
        if (skipped < 0 && !set.isListpack()) {
            skipped += ranks.size(); // as Redis' skiplist does
        }
        // A negative offset selects nothing, and a negative limit means no limit.
        if (skipped < 0 || skipped >= ranks.size()) {
            return;
        }
        long count = limit < 0 ? ranks.size() - skipped : Math.min(limit, ranks.size() - skipped);
        if (count == 0) {
            return;
        }
        if (!isStored) {
            Reply.checkItems(count * (withScores ? 2 : 1));
        }
        keys.chargeWork(count);
        long[] left = {count};
        int from = (int) (isAscending ? ranks.from() + skipped : ranks.to() - 1 - skipped);
        set.visit(from, isAscending, (member, score) -> visitor.visit(member, score) && --left[0] > 0);
    }

    private Ranks ranks(SortedSetValue set) {
        if (range != null) {
            return range.in(set);
        }
        Ranks ranks = Ranks.between(first, last, set.size());
        return isAscending || ranks.size() == 0 ? ranks : new Ranks(set.size() - ranks.to(), set.size() - ranks.from());
    }
}
