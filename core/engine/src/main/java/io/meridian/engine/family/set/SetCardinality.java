// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.set;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.option.ArgReader;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * SINTERCARD, SUNIONCARD and SDIFFCARD: the cardinality of a set operation's result.
 *
 * @param limit the count at which to stop
 */
record SetCardinality(List<Bytes> sets, long limit) {
    /** The maximum number of members kept for deduplication: as many as SUNION could return. */
    private static final int DEDUPLICATED_MAX = Reply.ITEMS_MAX;

    private static final Reply.Failure TOO_MANY_KEYS =
            new Reply.Failure("ERR Number of keys can't be greater than number of args");
    private static final Reply.Failure NEGATIVE_LIMIT = new Reply.Failure("ERR LIMIT can't be negative");
    private static final Reply.Failure TOO_MANY_MEMBERS = Reply.Failure.limit(
            "ERR the sets have more than " + DEDUPLICATED_MAX + " members beside the largest: count fewer at a time");

    private static SetCardinality parse(Args args, boolean allowsApprox) {
        ArgReader options = new ArgReader(args, 1);
        List<Bytes> sets = options.countedKeys(Errors.NO_KEYS, Errors.NO_KEYS, TOO_MANY_KEYS);
        long limit = 0;
        while (options.hasNext()) {
            if (options.take("LIMIT", 1)) {
                limit = options.nextLong(NEGATIVE_LIMIT);
                if (limit < 0) {
                    throw new CommandException(NEGATIVE_LIMIT);
                }
            } else if (!allowsApprox || !options.take("APPROX")) {
                throw Errors.syntax();
            }
        }
        return new SetCardinality(sets, limit == 0 ? Long.MAX_VALUE : limit);
    }

    static Query ofIntersection(Args args) {
        SetCardinality request = parse(args, false);
        return keys -> {
            long[] count = {0};
            List<Optional<SetValue>> sets = SetAlgebra.find(keys, request.sets);
            SetAlgebra.forEachInIntersection(sets, keys::chargeWork, _ -> ++count[0] < request.limit);
            return Reply.Int.of(count[0]);
        };
    }

    /** SUNIONCARD. The count is exact even with APPROX. */
    static Query ofUnion(Args args) {
        SetCardinality request = parse(args, true);
        return keys -> {
            List<Optional<SetValue>> sets = SetAlgebra.find(keys, request.sets);
            keys.chargeWork(SetAlgebra.scanCost(sets));
            return Reply.Int.of(request.countUnion(sets));
        };
    }

    static Query ofDifference(Args args) {
        SetCardinality request = parse(args, false);
        return keys -> {
            long[] count = {0};
            SetAlgebra.difference(SetAlgebra.find(keys, request.sets), new SetAlgebra.Result() {
                @Override
                public void workUnitsAt(long members) {
                    keys.chargeWork(members);
                }

                @Override
                public void add(Bytes member) {
                    count[0]++;
                }

                @Override
                public void isCopyOf(SetValue set) {}
            });
            return Reply.Int.of(Math.min(count[0], request.limit));
        };
    }

    /**
     * Counts the largest set, plus the members of each other set that no earlier set contains. The last set's members
     * need not be kept.
     */
    private long countUnion(List<Optional<SetValue>> found) {
        List<SetValue> largestFirst = found.stream()
                .flatMap(Optional::stream)
                .distinct()
                .sorted(Comparator.comparingInt(SetValue::size).reversed())
                .toList();
        if (largestFirst.isEmpty()) {
            return 0;
        }
        SetValue largest = largestFirst.getFirst();
        Set<Bytes> others = new LinkedHashSet<>();
        long[] count = {largest.size()};
        for (SetValue set : largestFirst.subList(1, largestFirst.size())) {
            boolean isLast = set == largestFirst.getLast();
            set.forEachWhile(member -> {
                boolean isNew = !largest.contains(member) && (isLast ? !others.contains(member) : others.add(member));
                count[0] += isNew ? 1 : 0;
                if (others.size() > DEDUPLICATED_MAX) {
                    throw new CommandException(TOO_MANY_MEMBERS);
                }
                return count[0] < limit;
            });
        }
        return Math.min(count[0], limit);
    }
}
