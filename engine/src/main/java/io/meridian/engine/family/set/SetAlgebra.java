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
 * Union, intersection and difference of sets. A set that is named many times is looked at once: a few words must not
 * make long work.
 */
final class SetAlgebra {
    private SetAlgebra() {}

    /** Union, intersection or difference. */
    @FunctionalInterface
    interface Operation {
        /**
         * Finds the members of the result, and copies none of them.
         *
         * @param sets in the keys' order, empty where there is no such key
         */
        void run(List<Optional<SetValue>> sets, Result result);
    }

    /** Takes the members of a result, into a reply or into a new set. */
    interface Result {
        /** Takes a member, which may have come before. */
        void add(Bytes member);

        /** Says how many members are about to be looked at, or looked for in one set. */
        void looksAt(long members);

        /** Says, before any member comes, that Redis would copy this set and remove members from the copy. */
        void isCopyOf(SetValue set);
    }

    /**
     * A result that becomes a reply. Its members are slices of the sets that they come from: it takes little beside
     * these, however long they are.
     */
    private static final class Answer implements Result {
        private final KeyspaceView keys;
        private final Set<Bytes> members = new LinkedHashSet<>();

        Answer(KeyspaceView keys) {
            this.keys = keys;
        }

        @Override
        public void looksAt(long members) {
            keys.looksAt(members);
        }

        @Override
        public void add(Bytes member) {
            if (members.add(member)) {
                Reply.checkItems(members.size());
            }
        }

        @Override
        public void isCopyOf(SetValue set) {}

        /**
         * The members in the order of a set to which they were added: integers ascend until another member comes, or
         * too many for an intset.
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

    /** A result that becomes a new set, with copies of the members. */
    private record Copy(Keyspace keys, SetValue set) implements Result {
        @Override
        public void looksAt(long members) {
            keys.looksAt(members);
        }

        @Override
        public void add(Bytes member) {
            set.add(member);
            keys.checkTakes(set.memoryBytes());
        }

        @Override
        public void isCopyOf(SetValue other) {
            set.encodeAsCopyOf(other);
        }
    }

    /** Answers what an operation makes of the sets at some keys. */
    static Query query(List<Bytes> at, Operation operation) {
        return keys -> {
            Answer answer = new Answer(keys);
            operation.run(find(keys, at), answer);
            return answer.reply();
        };
    }

    /** Makes a new set of what an operation makes of the sets at some keys. */
    static SetValue make(Keyspace keys, List<Bytes> at, Operation operation, long seed) {
        List<Optional<SetValue>> sets = find(keys, at);
        return keys.prepare(members(sets), () -> {
            SetValue made = new SetValue(seed);
            operation.run(sets, new Copy(keys, made));
            return made;
        });
    }

    /** The sets at these keys; refuses the command when one of them holds another type, wherever it stands. */
    static List<Optional<SetValue>> find(KeyspaceView keys, List<Bytes> at) {
        List<Optional<SetValue>> sets = new ArrayList<>(at.size());
        for (Bytes key : at) {
            sets.add(keys.find(key, SetValue.class));
        }
        return sets;
    }

    /** How many members they have together, each set once; long ones count for more. */
    static long members(List<Optional<SetValue>> sets) {
        return sets.stream()
                .flatMap(Optional::stream)
                .distinct()
                .mapToLong(set -> set.looks(set.size()))
                .sum();
    }

    static void union(List<Optional<SetValue>> sets, Result result) {
        result.looksAt(members(sets));
        sets.stream().flatMap(Optional::stream).distinct().forEach(set -> set.forEach(result::add));
    }

    static void intersection(List<Optional<SetValue>> sets, Result result) {
        forEachShared(sets, result::looksAt, member -> {
            result.add(member);
            return true;
        });
    }

    /**
     * Visits what all sets have, until the visitor returns false.
     *
     * @param looks is told how many members are looked for in a set, where long ones count for more
     */
    static void forEachShared(List<Optional<SetValue>> sets, LongConsumer looks, Predicate<Bytes> visitor) {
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
            int asked = 0;
            boolean isShared = true;
            while (isShared && asked < others.size()) {
                isShared = others.get(asked++).contains(member);
            }
            looks.accept(Math.max(1, asked) * (1L + member.length() / Value.BYTES_AT_ONCE));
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
        // The rule of Redis (t_set.c, sunionDiffGenericCommand), which counts each name, only tells whether a set that
        // is stored is a hashtable for good.
        if ((long) first.size() * (others.size() + 1) / 2 > first.size() + size(others)) {
            result.isCopyOf(first);
        }
        List<SetValue> distinct = others.stream().distinct().toList();
        if (first.looks(first.size()) * distinct.size() <= members(sets)) {
            result.looksAt(first.looks(first.size()) * Math.max(1, distinct.size()));
            lookUpEach(first, distinct, result);
        } else {
            result.looksAt(members(sets));
            strikeOut(first, distinct, result);
        }
    }

    private static long size(List<SetValue> sets) {
        return sets.stream().mapToLong(SetValue::size).sum();
    }

    /** Looks for each member of the first set in all others: good where these are few or large. */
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
     * Looks for each member of the others in the first set, and gives what was not met there: good where these are many
     * and small.
     */
    private static void strikeOut(SetValue first, List<SetValue> others, Result result) {
        BitSet struck = new BitSet(first.size());
        for (SetValue other : others) {
            other.forEach(member -> {
                int position = first.find(member);
                if (position >= 0) {
                    struck.set(position);
                }
            });
        }
        int[] position = {0};
        first.forEach(member -> {
            if (!struck.get(position[0]++)) {
                result.add(member);
            }
        });
    }
}
