// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.array;

import static io.meridian.engine.command.Family.ARRAY;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.KeyFlag.DELETE;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeyFlag.UPDATE;
import static io.meridian.engine.command.KeySpec.key;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.keyspace.Keyspace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The commands that change an array. */
public final class ArrayWrites {
    public static final List<Command> ALL = Stream.of(
                    ARRAY.write("ARDEL", -3, key(1, RW, DELETE), "8.8.0", args -> remove(args, 1), FAST),
                    ARRAY.write("ARDELRANGE", -4, key(1, RW, DELETE), "8.8.0", args -> remove(args, 2)),
                    ARRAY.write("ARINSERT", -3, key(1, RW, UPDATE), "8.8.0", ArrayWrites::insert, DENYOOM, FAST),
                    ARRAY.write("ARMSET", -4, key(1, RW, UPDATE), "8.8.0", ArrayWrites::setEach, DENYOOM, FAST),
                    ARRAY.write("ARRING", -4, key(1, RW, UPDATE), "8.8.0", ArrayWrites::ring, DENYOOM),
                    ARRAY.write("ARSEEK", 3, key(1, RW, UPDATE), "8.8.0", ArrayWrites::seek, FAST),
                    ARRAY.write("ARSET", -4, key(1, RW, UPDATE), "8.8.0", ArrayWrites::set, DENYOOM, FAST))
            .map(command -> command.atLevel(FeatureLevels.LEVEL_4))
            .toList();

    /** Moving an element takes a lookup, a copy and an insertion. */
    private static final int MOVE_WORK_UNITS = 8;

    private ArrayWrites() {}

    private static Mutation set(Args args) {
        Bytes key = args.bytesAt(1);
        long first = IndexRange.index(args.bytesAt(2));
        List<Bytes> elements = args.bytesFrom(3);
        requireRoom(first, elements.size(), "ERR array index overflow");
        return (keys, _) -> change(keys, key, array -> Reply.Int.of(setFrom(array, first, elements)));
    }

    private static Mutation setEach(Args args) {
        if (args.count() % 2 != 0) {
            throw new CommandException(Errors.wrongArity("ARMSET"));
        }
        Bytes key = args.bytesAt(1);
        List<Bytes> pairs = args.bytesFrom(2);
        long[] indexes = new long[pairs.size() / 2];
        Arrays.setAll(indexes, i -> IndexRange.index(pairs.get(2 * i)));
        return (keys, _) -> change(keys, key, array -> {
            int added = 0;
            for (int i = 0; i < indexes.length; i++) {
                added += array.set(indexes[i], pairs.get(2 * i + 1)) ? 1 : 0;
            }
            return Reply.Int.of(added);
        });
    }

    private static Mutation insert(Args args) {
        Bytes key = args.bytesAt(1);
        List<Bytes> elements = args.bytesFrom(2);
        return (keys, _) -> change(keys, key, array -> {
            requireRoom(array.cursor(), elements.size(), "ERR insert index overflow");
            var _ = setFrom(array, array.cursor(), elements);
            array.seek(array.cursor() + elements.size());
            return IndexRange.reply(array.cursor() - 1);
        });
    }

    private static Mutation ring(Args args) {
        Bytes key = args.bytesAt(1);
        long size = args.longAt(2, new Reply.Failure("ERR invalid size"));
        if (size < 1) {
            throw new CommandException("ERR size must be positive");
        }
        List<Bytes> elements = args.bytesFrom(3);
        return (keys, _) -> change(keys, key, array -> {
            if (array.needsUnwrap(size)) {
                keys.chargeWork(array.workUnits((long) array.count() * MOVE_WORK_UNITS));
                // The old elements stay until their copies exist.
                keys.reserve(array.memoryBytes() / array.count() * Math.min(size, array.count()));
                array.unwrap(size);
            }
            for (Bytes element : elements) {
                long index = Long.remainderUnsigned(array.cursor(), size);
                array.set(index, element);
                array.seek(index + 1);
            }
            return IndexRange.reply(array.cursor() - 1);
        });
    }

    private static Mutation seek(Args args) {
        Bytes key = args.bytesAt(1);
        long index = IndexRange.cursor(args.bytesAt(2));
        return (keys, _) -> {
            Optional<ArrayValue> found = keys.findToChange(key, ArrayValue.class);
            if (found.isEmpty()) {
                return Reply.ZERO;
            }
            found.get().seek(index);
            keys.changed(key);
            return Reply.ONE;
        };
    }

    /** @param step the number of arguments that make up a range */
    private static Mutation remove(Args args, int step) {
        if (args.count() % step != 0) {
            throw new CommandException(Errors.wrongArity("ARDELRANGE"));
        }
        Bytes key = args.bytesAt(1);
        List<IndexRange> ranges = new ArrayList<>();
        for (int at = 2; at < args.count(); at += step) {
            ranges.add(
                    new IndexRange(IndexRange.index(args.bytesAt(at)), IndexRange.index(args.bytesAt(at + step - 1))));
        }
        return (keys, _) -> {
            Optional<ArrayValue> found = keys.findToChange(key, ArrayValue.class);
            // Ranges may overlap.
            long most = found.map(array -> Math.min(
                            array.count(),
                            ranges.stream().mapToLong(array::count).sum()))
                    .orElse(0L);
            if (most == 0) {
                return Reply.ZERO;
            }
            keys.chargeWork(most);
            long removed = keys.changeInBulk(
                    key,
                    found.orElseThrow(),
                    most,
                    array -> ranges.stream().mapToLong(array::remove).sum());
            keys.changed(key);
            return Reply.Int.of(removed);
        };
    }

    /** Changes a key's array, which is created if the key is missing. */
    private static Reply change(Keyspace keys, Bytes key, Function<ArrayValue, Reply> change) {
        Optional<ArrayValue> found = keys.findToChange(key, ArrayValue.class);
        ArrayValue array = found.orElseGet(ArrayValue::new);
        Reply reply = change.apply(array);
        keys.store(key, found, array);
        return reply;
    }

    /** Returns how many of the indexes were unused. */
    private static int setFrom(ArrayValue array, long first, List<Bytes> elements) {
        int added = 0;
        for (int i = 0; i < elements.size(); i++) {
            added += array.set(first + i, elements.get(i)) ? 1 : 0;
        }
        return added;
    }

    private static void requireRoom(long first, int count, String error) {
        if (Long.compareUnsigned(count, ArrayValue.END - first) > 0) {
            throw new CommandException(error);
        }
    }
}
