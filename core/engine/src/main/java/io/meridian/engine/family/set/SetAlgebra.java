// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.set;

import io.meridian.engine.Bytes;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.value.Value;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Union, intersection and difference of sets. A set that is named many times is scanned once, so that a short command
 * cannot cause much work.
 */
final class SetAlgebra {
    private SetAlgebra() {}

    /** Union, intersection or difference. */
    @FunctionalInterface
    interface Operation {
        /**
         * Finds the result's members without copying them.
         *
         * @param sets in key order; empty for a missing key
         */
        void run(List<Optional<SetValue>> sets, Result result);
    }

    /** Collects a result into a reply or a new set. */
    interface Result {
        /** Adds a member, which may be a duplicate. */
        void add(Bytes member);

        /** Charges for members that are about to be scanned or looked up. */
        void workUnitsAt(long members);

        /**
         * Signals, before any member is added, that Redis would compute the result by copying this set and removing
         * members.
         */
        void isCopyOf(SetValue set);
    }

    /**
     * Collects a result for a reply. The members are slices of the source sets, so it needs little extra memory however
     * long they are.
     */
    private static final class ReplyResult implements Result {
        private final KeyspaceView keys;
        private final Set<Bytes> members = new LinkedHashSet<>();

        ReplyResult(KeyspaceView keys) {
            this.keys = keys;
        }

        @Override
        public void workUnitsAt(long members) {
            keys.chargeWork(members);
        }

        @Override
        public void add(Bytes member) {
            if (members.add(member)) {
                Reply.checkItems(members.size());
                // In the table, and in the reply.
                keys.expectMemory(2 * Reply.ITEM_BYTES);
            }
        }

        @Override
        public void isCopyOf(SetValue set) {}

        /**
         * The members in the order of a set built from them: sorted while it would be an intset, then in insertion
         * order.
         */
        Reply reply() {
            List<Bytes> ordered = new ArrayList<>(members);
            int integers = 0;
            while (integers < ordered.size()
                    && integers <= SetValue.INTSET_MEMBERS_MAX
                    && Numbers.asLong(ordered.get(integers)).isPresent()) {
                integers++;
            }
            ordered.subList(0, integers)
                    .sort(Comparator.comparingLong(
                            member -> Numbers.asLong(member).orElseThrow()));
            return new Reply.Members(
                    ordered.stream().<Reply>map(Reply.Bulk::new).toList());
        }
    }

    /** Collects a result into a new set, which shares the arrays of the members where it can. */
    private record StoredResult(Keyspace keys, SetValue set) implements Result {
        @Override
        public void workUnitsAt(long members) {
            keys.chargeWork(members);
        }

        @Override
        public void add(Bytes member) {
            set.addShared(member);
            keys.checkAvailable(set.memoryBytes());
        }

        @Override
        public void isCopyOf(SetValue other) {
            set.encodeAsCopyOf(other);
        }
    }

    /** The query that returns an operation's result for the sets at these keys. */
    static Query query(List<Bytes> at, Operation operation) {
        return keys -> {
            ReplyResult answer = new ReplyResult(keys);
            operation.run(find(keys, at), answer);
            return answer.reply();
        };
    }

    /** Builds a new set from an operation's result for the sets at these keys. */
    static SetValue make(Keyspace keys, List<Bytes> at, Operation operation, long seed) {
        List<Optional<SetValue>> sets = find(keys, at);
        return keys.prepare(scanCost(sets), () -> {
            SetValue result = new SetValue(seed);
            operation.run(sets, new StoredResult(keys, result));
            return result;
        });
    }

    /** The sets at these keys. Rejects the command if any key has another type. */
    static List<Optional<SetValue>> find(KeyspaceView keys, List<Bytes> at) {
        List<Optional<SetValue>> sets = new ArrayList<>(at.size());
        for (Bytes key : at) {
            sets.add(keys.find(key, SetValue.class));
        }
        return sets;
    }

    /** The work units to scan each distinct set once. Long members cost extra. */
    static long scanCost(List<Optional<SetValue>> sets) {
        return sets.stream()
                .flatMap(Optional::stream)
                .distinct()
                .mapToLong(set -> set.workUnits(set.size()))
                .sum();
    }

    static void union(List<Optional<SetValue>> sets, Result result) {
        result.workUnitsAt(scanCost(sets));
        sets.stream().flatMap(Optional::stream).distinct().forEach(set -> set.forEach(result::add));
    }

    static void intersection(List<Optional<SetValue>> sets, Result result) {
        forEachInIntersection(sets, result::workUnitsAt, member -> {
            result.add(member);
            return true;
        });
    }

    /**
     * Visits the intersection until the visitor returns false.
     *
     * @param workUnits is charged the work units of the lookups; long members cost extra
     */
    static void forEachInIntersection(List<Optional<SetValue>> sets, LongConsumer workUnits, Predicate<Bytes> visitor) {
        if (sets.stream().anyMatch(Optional::isEmpty)) {
            return;
        }
        List<SetValue> bySize = sets.stream()
                .map(Optional::get)
                .distinct()
                .sorted(Comparator.comparingInt(SetValue::size))
                .toList();
        SetValue smallest = bySize.getFirst();
        List<SetValue> others = bySize.subList(1, bySize.size());
        smallest.forEachWhile(member -> {
            int lookups = 0;
            boolean isShared = true;
            while (isShared && lookups < others.size()) {
                isShared = others.get(lookups++).contains(member);
            }
            workUnits.accept(Math.max(1, lookups) * (1L + member.length() / Value.BYTES_PER_WORK_UNIT));
            return !isShared || visitor.test(member);
        });
    }

    static void difference(List<Optional<SetValue>> sets, Result result) {
        if (sets.getFirst().isEmpty()) {
            return;
        }
        SetValue first = sets.getFirst().get();
        List<SetValue> others = sets.stream().skip(1).flatMap(Optional::stream).toList();
        if (others.contains(first)) {
            return;
        }
        // Redis' choice of algorithm (t_set.c, sunionDiffGenericCommand), which counts repeated keys. Here it only
        // decides whether a stored result is encoded as a hashtable.
        if ((long) first.size() * (others.size() + 1) / 2 > first.size() + size(others)) {
            result.isCopyOf(first);
        }
        List<SetValue> distinct = others.stream().distinct().toList();
        if (first.workUnits(first.size()) * distinct.size() <= scanCost(sets)) {
            result.workUnitsAt(first.workUnits(first.size()) * Math.max(1, distinct.size()));
            lookUpEach(first, distinct, result);
        } else {
            result.workUnitsAt(scanCost(sets));
            markAndEmit(first, distinct, result);
        }
    }

    private static long size(List<SetValue> sets) {
        return sets.stream().mapToLong(SetValue::size).sum();
    }

    /** Looks up each member of the first set in all others. Best if the others are few or large. */
    private static void lookUpEach(SetValue first, List<SetValue> others, Result result) {
        List<SetValue> largestFirst = others.stream()
                .sorted(Comparator.comparingInt(SetValue::size).reversed())
                .toList();
        first.forEach(member -> {
            if (largestFirst.stream().noneMatch(set -> set.contains(member))) {
                result.add(member);
            }
        });
    }

    /**
     * Marks the others' members in the first set, and emits the unmarked ones. Best if the others are many and small.
     */
    private static void markAndEmit(SetValue first, List<SetValue> others, Result result) {
        BitSet marked = new BitSet(first.size());
        for (SetValue other : others) {
            other.forEach(member -> {
                int position = first.find(member);
                if (position >= 0) {
                    marked.set(position);
                }
            });
        }
        int[] position = {0};
        first.forEach(member -> {
            if (!marked.get(position[0]++)) {
                result.add(member);
            }
        });
    }
}
