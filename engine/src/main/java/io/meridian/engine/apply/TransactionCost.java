// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.KeyFlag;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The most work and memory that a transaction's writes need beyond their own arguments, predicted from the sizes of
 * their keys. Changing the prediction needs a feature level.
 *
 * <p>Unlike {@link TransactionEstimate}, which predicts the usual case, it assumes that a range covers its whole key,
 * and follows the keys that the transaction fills or renames.
 *
 * @param units the work, without the most expensive command, which would take as long outside a transaction
 * @param bytes the peak growth of the data after the first write, which needs no prediction: if it does not
 *     fit, nothing has changed yet
 */
record TransactionCost(long units, long bytes) {
    private static final TransactionCost NONE = new TransactionCost(0, 0);

    /** How a write's cost depends on existing data. */
    private enum Kind {
        /** It does not, or the write removes what it visits. */
        PLAIN,
        /** It searches its key. */
        SEARCH,
        /** It stores at most all of its sources. */
        UNION,
        /** It visits all of its sources, and stores as much as the largest. */
        OVERLAY,
        /** It stores at most its smallest source. */
        INTERSECTION,
        /** It stores at most its first source. */
        DIFFERENCE,
        /** It may visit all of its source, but usually stores only a small part. */
        RANGE,
        /** It pads a string up to an offset in bytes. */
        BYTE_OFFSET,
        /** The same, in bits. */
        BIT_OFFSET;

        static Kind of(Spec spec) {
            return switch (spec.name()) {
                case "LINSERT", "LREM" -> SEARCH;
                case "SUNIONSTORE", "ZUNIONSTORE", "COPY" -> UNION;
                case "BITOP", "PFMERGE" -> OVERLAY;
                case "SINTERSTORE", "ZINTERSTORE" -> INTERSECTION;
                case "SDIFFSTORE", "ZDIFFSTORE" -> DIFFERENCE;
                case "ZRANGESTORE", "SORT", "GEOSEARCHSTORE", "GEORADIUS", "GEORADIUSBYMEMBER" -> RANGE;
                case "SETRANGE" -> BYTE_OFFSET;
                case "SETBIT" -> BIT_OFFSET;
                default -> PLAIN;
            };
        }
    }

    /** @param keys a view that nothing else uses */
    static TransactionCost of(Transaction transaction, CommandTable commands, KeyspaceView keys) {
        List<Transaction.Queued> writes = new ArrayList<>();
        boolean isPlain = true;
        for (Transaction.Step step : transaction.commands()) {
            if (step instanceof Transaction.Queued queued
                    && commands.requireAgain(queued.args()) instanceof Command.Write write) {
                writes.add(queued);
                isPlain &= Kind.of(write.spec()) == Kind.PLAIN;
            }
        }
        // A write that fails on its own leaves nothing half done.
        if (isPlain || writes.size() == 1) {
            return NONE;
        }
        keys.suppressKeyMiss();
        Prediction prediction = new Prediction(keys);
        for (Transaction.Queued write : writes) {
            prediction.add(commands.requireAgain(write.args()).spec(), write);
        }
        return new TransactionCost(prediction.units - prediction.largestUnits, prediction.peakBytes);
    }

    private record Name(int number, Bytes key) {}

    /** The work of visiting a whole value, and its memory. */
    private record Size(long units, long bytes) {
        static final Size EMPTY = new Size(0, 0);
        static final Comparator<Size> ORDER = Comparator.comparingLong(Size::units);

        /** Keeps the sums from overflowing; far above any limit. */
        private static final long MAX = 1L << 40;

        static Size ofBytes(long bytes) {
            return new Size(bytes / Value.BYTES_PER_WORK_UNIT, bytes);
        }

        Size plus(Size other) {
            return new Size(Math.min(units + other.units, MAX), Math.min(bytes + other.bytes, MAX));
        }
    }

    /** The sizes of the keys and the cost so far, while the writes are added in order. */
    private static final class Prediction {
        private final KeyspaceView keys;
        private final Map<Name, Size> sizes =
                new TreeMap<>(Comparator.comparingInt(Name::number).thenComparing(Name::key));
        private boolean isFirst = true;
        private long units;
        private long largestUnits;
        private long grownBytes;
        private long peakBytes;

        Prediction(KeyspaceView keys) {
            this.keys = keys;
        }

        void add(Spec spec, Transaction.Queued write) {
            List<Name> sources = names(spec, write, some -> !some.flags().contains(KeyFlag.OW));
            List<Name> targets = names(spec, write, some -> some.flags().contains(KeyFlag.OW));
            List<Size> inputs = sources.stream().map(this::sizeOf).toList();
            Size all = inputs.stream().reduce(Size.EMPTY, Size::plus);
            switch (Kind.of(spec)) {
                case PLAIN -> fill(spec, write, all);
                case SEARCH -> visit(all.units);
                case UNION -> store(targets, all);
                case OVERLAY -> store(targets, inputs.stream().max(Size.ORDER).orElse(Size.EMPTY), all.units);
                case INTERSECTION ->
                    probe(targets, inputs.stream().min(Size.ORDER).orElse(Size.EMPTY), inputs);
                case DIFFERENCE -> probe(targets, inputs.isEmpty() ? Size.EMPTY : inputs.getFirst(), inputs);
                case RANGE -> store(targets, new Size(all.units, 0));
                case BYTE_OFFSET -> pad(sources.getFirst(), offsetOf(write.args()));
                case BIT_OFFSET -> pad(sources.getFirst(), offsetOf(write.args()) / Byte.SIZE);
            }
            isFirst = false;
        }

        /** A plain write may add its arguments to its key, or rename a key. */
        private void fill(Spec spec, Transaction.Queued write, Size sources) {
            Args line = write.args();
            Size own = new Size(line.count() + line.byteCount() / Value.BYTES_PER_WORK_UNIT, line.byteCount());
            if (spec.name().equals("RENAME") || spec.name().equals("RENAMENX")) {
                sizes.put(new Name(write.number(), line.bytesAt(2)), sources);
            } else if (spec.name().equals("DEL") || spec.name().equals("UNLINK")) {
                names(spec, write, _ -> true).forEach(name -> replace(name, Size.EMPTY));
            } else if (spec.mayAddData()) {
                grownBytes += own.bytes;
                names(spec, write, _ -> true)
                        .forEach(name -> sizes.put(name, sizeOf(name).plus(own)));
            }
        }

        /** Each element of one source is looked up in the others, unless visiting those is cheaper. */
        private void probe(List<Name> targets, Size scanned, List<Size> inputs) {
            store(
                    targets,
                    scanned,
                    inputs.stream()
                            .mapToLong(input -> Math.min(input.units, scanned.units))
                            .sum());
        }

        private void pad(Name name, long offset) {
            long bytes = sizeOf(name).bytes;
            // An offset beyond the longest string is an error in Redis too.
            if (offset > bytes && offset < StringValue.BYTES_MAX) {
                // The string grows in place.
                grownBytes -= bytes;
                sizes.put(name, Size.EMPTY);
                store(List.of(name), Size.ofBytes(offset), (offset - bytes) / Value.BYTES_PER_WORK_UNIT);
            }
        }

        private void store(List<Name> targets, Size result) {
            store(targets, result, result.units);
        }

        /** A result exists beside the value that it replaces. */
        private void store(List<Name> targets, Size result, long work) {
            visit(work);
            for (Name target : targets) {
                peakBytes = isFirst ? 0 : Math.max(peakBytes, grownBytes + result.bytes);
                replace(target, result);
            }
        }

        private void replace(Name name, Size size) {
            grownBytes += size.bytes - sizeOf(name).bytes;
            sizes.put(name, size);
        }

        private void visit(long more) {
            units += more;
            largestUnits = Math.max(largestUnits, more);
        }

        private Size sizeOf(Name name) {
            Size predicted = sizes.get(name);
            return predicted != null
                    ? predicted
                    : keys.numbered(name.number)
                            .peek(name.key)
                            .map(value -> new Size(value.scanWorkUnits(), value.memoryBytes()))
                            .orElse(Size.EMPTY);
        }

        private static List<Name> names(Spec spec, Transaction.Queued write, Predicate<KeySpec> isWanted) {
            List<Name> names = new ArrayList<>();
            for (KeySpec some : spec.keys()) {
                if (isWanted.test(some)) {
                    some.forEach(
                            write.args(),
                            at -> names.add(
                                    new Name(write.number(), write.args().bytesAt(at))));
                }
            }
            return names;
        }

        private static long offsetOf(Args line) {
            try {
                return line.longAt(2);
            } catch (CommandException invalid) {
                // The command will fail with the same error.
                return 0;
            }
        }
    }
}
