// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.zset;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.SipHash;
import io.meridian.engine.family.set.SetValue;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.option.LateOptions;
import io.meridian.engine.value.FieldTable;
import io.meridian.engine.value.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/**
 * ZUNION, ZINTER, ZDIFF and their variants. The inputs are sorted sets, or plain sets whose members have score 1
 * (t_zset.c, zunionInterDiffGenericCommand).
 */
final class SortedSetOperation {
    private static final Reply.Failure NO_WEIGHT = new Reply.Failure("ERR weight value is not a float");
    private static final Reply.Failure NEGATIVE_LIMIT = new Reply.Failure("ERR LIMIT can't be negative");

    /** The maximum number of members rescanned for keys that are named more than once: a few hundred milliseconds. */
    private static final int REPEATED_MAX = 1 << 21;

    /** An upper bound on the work units for a listpack: each member with its score costs less than two. */
    private static final int LISTPACK_WORK_UNITS_MAX = 4 * SortedSetValue.LISTPACK_MEMBERS_MAX;

    private static final Reply.Failure REPEATED = Reply.Failure.limit(
            "ERR sets that are named again have more than " + REPEATED_MAX + " members: give them a weight instead");

    /** The set operations. */
    enum Kind {
        UNION,
        INTERSECTION,
        DIFFERENCE,
        /** Only the cardinality of the intersection. */
        COUNT
    }

    private enum Aggregate {
        SUM,
        MIN,
        MAX,
        /** The sum of the weights only, which by default counts the sets that contain a member. */
        COUNT;

        static Aggregate take(ArgReader reader) {
            for (Aggregate one : values()) {
                if (reader.take(one.name())) {
                    return one;
                }
            }
            throw Errors.syntax();
        }

        /** A score times its set's weight; infinity times 0 is 0. */
        double weighted(double score, double weight) {
            double product = this == COUNT ? weight : score * weight;
            return Double.isNaN(product) ? 0 : product;
        }

        /** Combines a member's scores from two sets. */
        double of(double one, double other) {
            return switch (this) {
                // Opposite infinities add up to 0.
                case SUM, COUNT -> Double.isNaN(one + other) ? 0 : one + other;
                case MIN -> other < one ? other : one;
                case MAX -> other > one ? other : one;
            };
        }
    }

    private final Kind kind;
    private final List<Bytes> keys;
    private final LateOptions<Options> options;

    /** @param countAt the argument index of the number of keys, which the keys follow */
    SortedSetOperation(Args args, int countAt, Kind kind, boolean isStored) {
        this.kind = kind;
        ArgReader reader = new ArgReader(args, countAt);
        this.keys = reader.countedKeys(Errors.NOT_AN_INTEGER, noKeys(args), Errors.SYNTAX);
        this.options = LateOptions.of(() -> new Options(reader, keys.size(), kind, isStored));
    }

    private static Reply.Failure noKeys(Args args) {
        return new Reply.Failure(
                "ERR at least 1 input key is needed for '" + Casing.lower(args.textAt(0)) + "' command");
    }

    /** The options after the keys. */
    private static final class Options {
        final double[] weights;
        Aggregate aggregate = Aggregate.SUM;
        boolean withScores;
        long limit;

        Options(ArgReader reader, int sets, Kind kind, boolean isStored) {
            this.weights = new double[sets];
            Arrays.fill(weights, 1);
            boolean weighs = kind == Kind.UNION || kind == Kind.INTERSECTION;
            while (reader.hasNext()) {
                if (weighs && reader.take("WEIGHTS", sets)) {
                    for (int i = 0; i < sets; i++) {
                        weights[i] = Numbers.asDouble(reader.next()).orElseThrow(() -> new CommandException(NO_WEIGHT));
                    }
                } else if (weighs && reader.take("AGGREGATE", 1)) {
                    aggregate = Aggregate.take(reader);
                } else if (!isStored && kind != Kind.COUNT && reader.take("WITHSCORES")) {
                    withScores = true;
                } else if (kind == Kind.COUNT && reader.take("LIMIT", 1)) {
                    limit = reader.nextLong(NEGATIVE_LIMIT);
                    if (limit < 0) {
                        throw new CommandException(NEGATIVE_LIMIT);
                    }
                } else {
                    throw Errors.syntax();
                }
            }
        }
    }

    /** Collects a result into a reply or a new set. */
    private interface Result {
        /** Adds a member that is not in the result yet. */
        void add(Bytes member, double score);

        /** Adds a member, or aggregates its score with the one that it has. */
        void merge(Bytes member, double score, Aggregate aggregate);
    }

    /**
     * Collects a result for a reply. The members are slices of the source sets, so it needs little extra memory however
     * long they are.
     */
    private static final class ReplyResult implements Result {
        private final Map<Bytes, Double> scores = new LinkedHashMap<>();
        private final KeyspaceView keys;
        private final boolean withScores;

        ReplyResult(KeyspaceView keys, boolean withScores) {
            this.keys = keys;
            this.withScores = withScores;
        }

        @Override
        public void add(Bytes member, double score) {
            if (scores.put(member, score) == null) {
                // In the table, and in the reply.
                keys.expectMemory(2 * Reply.ITEM_BYTES);
            }
            Reply.checkItems(scores.size() * (withScores ? 2L : 1L));
        }

        @Override
        public void merge(Bytes member, double score, Aggregate aggregate) {
            Double before = scores.get(member);
            add(member, before == null ? score : aggregate.of(before, score));
        }

        Reply reply() {
            List<Map.Entry<Bytes, Double>> ranked = new ArrayList<>(scores.entrySet());
            ranked.sort((one, other) -> Scored.compare(one.getKey(), one.getValue(), other.getKey(), other.getValue()));
            SortedSetCommands.MembersReply answer = new SortedSetCommands.MembersReply(withScores);
            ranked.forEach(entry -> answer.visit(entry.getKey(), entry.getValue()));
            return answer.reply();
        }
    }

    /** Collects the entries of a new set. It shares those of the source sets whose scores do not change. */
    private static final class StoredResult implements Result {
        // The memory that is checked per member besides its length. It decides which commands are rejected, so changing
        // it needs a feature level.
        private static final int MEMBER_BYTES = 150;

        private final Keyspace keys;
        private final long seed;
        private final FieldTable members;
        private long bytes;

        StoredResult(Keyspace keys, long seed) {
            this.keys = keys;
            this.seed = seed;
            this.members = new FieldTable(SipHash.seeded(seed), 0);
        }

        @Override
        public void add(Bytes member, double score) {
            bytes += member.length() + MEMBER_BYTES;
            keys.checkAvailable(bytes);
            members.append(Scored.shared(member, score));
        }

        @Override
        public void merge(Bytes member, double score, Aggregate aggregate) {
            int position = members.find(member);
            if (position < 0) {
                add(member, score);
                return;
            }
            double before = Scored.score(members.entryAt(position));
            double after = aggregate.of(before, score);
            if (Double.compare(before, after) != 0) {
                members.replaceAt(position, Scored.shared(member, after));
            }
        }

        SortedSetValue set() {
            return SortedSetValue.inRankOrder(seed, members);
        }
    }

    /** An input set and its weight. */
    private record Source(Optional<Value> value, double weight) {
        int size() {
            return value.map(one -> one instanceof SetValue set ? set.size() : ((SortedSetValue) one).size())
                    .orElse(0);
        }

        long workUnits() {
            return value.map(one -> one.workUnits(size())).orElse(0L);
        }

        /** Returns NaN for a missing member. */
        double score(Bytes member) {
            return switch (value.orElse(null)) {
                case SetValue set -> set.contains(member) ? 1 : Double.NaN;
                case SortedSetValue set -> set.score(member);
                case null, default -> Double.NaN;
            };
        }

        void visit(SortedSetValue.Visitor visitor) {
            switch (value.orElse(null)) {
                case SetValue set -> set.forEachWhile(member -> visitor.visit(member, 1));
                case SortedSetValue set -> set.visit(0, true, visitor);
                case null, default -> {}
            }
        }

        /**
         * A member's position in the order of {@link #visitPositions}; negative if it is absent. Only for sets too
         * large for a listpack.
         */
        int position(Bytes member) {
            return switch (value.orElse(null)) {
                case SetValue set -> set.find(member);
                case SortedSetValue set -> set.position(member);
                case null, default -> -1;
            };
        }

        void visitPositions(SortedSetValue.Visitor visitor) {
            if (value.orElse(null) instanceof SortedSetValue set) {
                set.visitPositions(visitor);
            } else {
                visit(visitor);
            }
        }

        /** Whether both are the same key; values compare by identity. */
        boolean isSameAs(Source other) {
            return value.isPresent() && value.equals(other.value);
        }

        /** This source with weight 1, so that all sources for one key are equal. */
        Source unweighted() {
            return new Source(value, 1);
        }
    }

    private List<Source> find(KeyspaceView view) {
        List<Optional<Value>> values = new ArrayList<>(keys.size());
        for (Bytes key : keys) {
            Optional<Value> value = view.find(key);
            if (value.isPresent() && !(value.get() instanceof SetValue) && !(value.get() instanceof SortedSetValue)) {
                throw Errors.wrongType();
            }
            values.add(value);
        }
        double[] weights = options.checked().weights;
        List<Source> sources = new ArrayList<>(keys.size());
        for (int i = 0; i < weights.length; i++) {
            sources.add(new Source(values.get(i), weights[i]));
        }
        if (kind != Kind.DIFFERENCE) {
            sources.sort(Comparator.comparingInt(Source::size));
        }
        return sources;
    }

    /** The cardinality of the intersection, capped at the limit. */
    long count(KeyspaceView view) {
        // Without weights, repeating a key changes nothing.
        List<Source> sources = find(view).stream().distinct().toList();
        long limit = options.checked().limit;
        long max = limit == 0 ? Long.MAX_VALUE : limit;
        long[] count = {0};
        visitIntersection(sources, view::chargeWork, (_, _) -> ++count[0] < max);
        return count[0];
    }

    /** Returns the result as a reply. */
    Reply reply(KeyspaceView view) {
        List<Source> sources = find(view);
        ReplyResult result = new ReplyResult(view, options.checked().withScores);
        run(sources, result, view::chargeWork);
        return result.reply();
    }

    /** Builds a new sorted set from the result. */
    SortedSetValue build(Keyspace view, long seed) {
        List<Source> sources = find(view);
        return view.prepare(workUnits(sources), () -> {
            StoredResult result = new StoredResult(view, seed);
            run(sources, result, view::chargeWork);
            return result.set();
        });
    }

    /** The approximate work units. Long members cost extra. */
    private long workUnits(List<Source> sources) {
        return switch (kind) {
            case INTERSECTION, COUNT -> sources.getFirst().workUnits();
            case UNION -> workUnitsAtAll(sources);
            case DIFFERENCE -> workUnitsAtAll(sources.stream().distinct().toList());
        };
    }

    private static long workUnitsAtAll(List<Source> sources) {
        return sources.stream().mapToLong(Source::workUnits).sum();
    }

    /** @param workUnits is charged the work units of scans and lookups; long members cost extra */
    private void run(List<Source> sources, Result result, LongConsumer workUnits) {
        switch (kind) {
            case UNION -> {
                checkRepeated(sources, Source::workUnits);
                workUnits.accept(workUnitsAtAll(sources));
                unite(sources, result);
            }
            case INTERSECTION, COUNT -> {
                checkRepeated(sources, _ -> sources.getFirst().workUnits());
                visitIntersection(sources, workUnits, (member, score) -> {
                    result.add(member, score);
                    return true;
                });
            }
            case DIFFERENCE -> subtract(sources, result, workUnits);
        }
    }

    /**
     * Rejects a short command that causes much work by repeating a key. The repetitions cannot be merged into one pass:
     * adding scores one by one, as Redis does, may round differently from multiplying.
     *
     * @param workUnits the work units for each occurrence of a key; long members cost extra
     */
    private static void checkRepeated(List<Source> sources, ToLongFunction<Source> workUnits) {
        long all = sources.stream().mapToLong(workUnits).sum();
        long once = sources.stream()
                .map(Source::unweighted)
                .distinct()
                .mapToLong(workUnits)
                .sum();
        if (all - once > REPEATED_MAX) {
            throw new CommandException(REPEATED);
        }
    }

    private void unite(List<Source> sources, Result into) {
        Aggregate aggregate = options.checked().aggregate;
        for (Source source : sources) {
            source.visit((member, given) -> {
                into.merge(member, aggregate.weighted(given, source.weight), aggregate);
                return true;
            });
        }
    }

    private void visitIntersection(List<Source> sources, LongConsumer workUnits, SortedSetValue.Visitor visitor) {
        Aggregate aggregate = options.checked().aggregate;
        Source smallest = sources.getFirst();
        List<Source> others = sources.subList(1, sources.size());
        smallest.visit((member, given) -> {
            double score = aggregate.weighted(given, smallest.weight);
            int lookups = 0;
            boolean isShared = true;
            while (isShared && lookups < others.size()) {
                Source other = others.get(lookups++);
                double there = other.score(member);
                isShared = !Double.isNaN(there);
                score = aggregate.of(score, aggregate == Aggregate.COUNT ? other.weight : there * other.weight);
            }
            workUnits.accept(Math.max(1, lookups) * (1L + member.length() / Value.BYTES_PER_WORK_UNIT));
            return !isShared || visitor.visit(member, score);
        });
    }

    private static void subtract(List<Source> sources, Result into, LongConsumer workUnits) {
        Source first = sources.getFirst();
        List<Source> others = sources.stream()
                .skip(1)
                .filter(other -> other.size() > 0)
                .distinct()
                .toList();
        if (others.stream().anyMatch(first::isSameAs)) {
            return;
        }
        if (first.workUnits() * others.size() <= workUnitsAtAll(others)
                || first.workUnits() <= LISTPACK_WORK_UNITS_MAX) {
            workUnits.accept(first.workUnits() * Math.max(1, others.size()));
            first.visit((member, score) -> {
                if (others.stream().allMatch(other -> Double.isNaN(other.score(member)))) {
                    into.add(member, score);
                }
                return true;
            });
            return;
        }
        // With many small sets, look up their members in the large one.
        workUnits.accept(first.workUnits() + workUnitsAtAll(others));
        BitSet marked = new BitSet(first.size());
        for (Source other : others) {
            other.visit((member, _) -> {
                int position = first.position(member);
                if (position >= 0) {
                    marked.set(position);
                }
                return true;
            });
        }
        int[] position = {0};
        first.visitPositions((member, score) -> {
            if (!marked.get(position[0]++)) {
                into.add(member, score);
            }
            return true;
        });
    }
}
