// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.array;

import static io.meridian.engine.command.Family.ARRAY;
import static io.meridian.engine.command.Flag.CACHEABLE;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.KeySpec.key;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplyItems;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The commands that read an array. */
public final class ArrayReads {
    public static final List<Command> ALL = Stream.of(
                    ARRAY.read("ARCOUNT", 2, key(1), "8.8.0", ArrayReads::count, FAST, CACHEABLE),
                    ARRAY.read("ARGET", 3, key(1), "8.8.0", ArrayReads::get, FAST, CACHEABLE),
                    ARRAY.read("ARGETRANGE", 4, key(1), "8.8.0", ArrayReads::getRange, CACHEABLE),
                    ARRAY.read("ARGREP", -6, key(1), "8.8.0", Grep::parse, CACHEABLE),
                    ARRAY.read("ARINFO", -2, key(1), "8.8.0", ArrayReads::info, CACHEABLE),
                    ARRAY.read("ARLASTITEMS", -3, key(1), "8.8.0", ArrayReads::lastItems, CACHEABLE),
                    ARRAY.read("ARLEN", 2, key(1), "8.8.0", ArrayReads::length, FAST, CACHEABLE),
                    ARRAY.read("ARMGET", -3, key(1), "8.8.0", ArrayReads::getEach, FAST, CACHEABLE),
                    ARRAY.read("ARNEXT", 2, key(1), "8.8.0", ArrayReads::next, FAST, CACHEABLE),
                    ARRAY.read("AROP", -5, key(1), "8.8.0", Aggregation::parse, CACHEABLE),
                    ARRAY.read("ARSCAN", -4, key(1), "8.8.0", ArrayReads::scan, CACHEABLE))
            .map(command -> command.atLevel(FeatureLevels.LEVEL_4))
            .toList();

    /** Limit (commands): Indexes in one {@code ARGETRANGE}, as in Redis | {RANGE_MAX} | The command is refused */
    static final int RANGE_MAX = 1_000_000;

    /** ARINFO describes the array in Redis' slices of this many indexes, which are sparse up to some elements. */
    private static final int SLICE = 4096;

    private static final int SPARSE_MAX = 10;

    /** A binary search in a large array. */
    private static final int LOOKUP_WORK_UNITS = 4;

    private ArrayReads() {}

    /** A key's array; an empty one if the key is missing. */
    static ArrayValue arrayAt(KeyspaceView keys, Bytes key) {
        return keys.find(key, ArrayValue.class).orElseGet(ArrayValue::new);
    }

    /** Consumes the number after LIMIT. */
    static long limit(ArgReader reader) {
        long limit = reader.nextLong();
        if (limit < 1) {
            throw new CommandException("ERR LIMIT must be positive");
        }
        return limit;
    }

    static Reply pair(long index, Bytes element) {
        return new Reply.Array(List.of(IndexRange.reply(index), new Reply.Bulk(element)));
    }

    private static Reply elementAt(ArrayValue array, long index) {
        return array.get(index).<Reply>map(Reply.Bulk::new).orElse(Reply.NIL);
    }

    private static Query count(Args args) {
        Bytes key = args.bytesAt(1);
        return keys -> Reply.Int.of(arrayAt(keys, key).count());
    }

    private static Query length(Args args) {
        Bytes key = args.bytesAt(1);
        return keys -> IndexRange.reply(arrayAt(keys, key).length());
    }

    private static Query next(Args args) {
        Bytes key = args.bytesAt(1);
        return keys -> {
            long cursor = arrayAt(keys, key).cursor();
            return cursor == ArrayValue.END ? Reply.NIL : IndexRange.reply(cursor);
        };
    }

    private static Query get(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes index = args.bytesAt(2);
        return keys -> elementAt(arrayAt(keys, key), IndexRange.index(index));
    }

    private static Query getEach(Args args) {
        Bytes key = args.bytesAt(1);
        List<Bytes> indexes = args.bytesFrom(2);
        return keys -> {
            ArrayValue array = arrayAt(keys, key);
            keys.chargeWork((long) indexes.size() * LOOKUP_WORK_UNITS);
            List<Reply> elements = new ReplyItems(indexes.size());
            indexes.forEach(index -> elements.add(elementAt(array, IndexRange.index(index))));
            return new Reply.Array(elements);
        };
    }

    private static Query getRange(Args args) {
        Bytes key = args.bytesAt(1);
        IndexRange range = IndexRange.parse(args, 2);
        return keys -> {
            ArrayValue array = arrayAt(keys, key);
            if (Long.compareUnsigned(range.high() - range.low(), RANGE_MAX) >= 0) {
                throw new CommandException("ERR range exceeds maximum of " + RANGE_MAX + " items");
            }
            int count = (int) (range.high() - range.low()) + 1;
            keys.chargeWork(count);
            List<Reply> elements = new ReplyItems(count);
            array.visit(range, (index, element) -> {
                fillWithNil(elements, Math.abs(index - range.start()));
                return elements.add(new Reply.Bulk(element));
            });
            fillWithNil(elements, count);
            return new Reply.Array(elements);
        };
    }

    private static void fillWithNil(List<Reply> items, long size) {
        while (items.size() < size) {
            items.add(Reply.NIL);
        }
    }

    private static Query scan(Args args) {
        Bytes key = args.bytesAt(1);
        IndexRange range = IndexRange.parse(args, 2);
        if (args.count() != 4 && args.count() != 6) {
            throw new CommandException(Errors.wrongArity("ARSCAN"));
        }
        ArgReader reader = new ArgReader(args, 4);
        if (reader.hasNext() && !reader.take("LIMIT")) {
            throw Errors.syntax();
        }
        long limit = reader.hasNext() ? limit(reader) : Long.MAX_VALUE;
        return keys -> {
            ArrayValue array = arrayAt(keys, key);
            long count = Math.min(limit, array.count(range));
            Reply.checkItems(2 * count);
            keys.chargeWork(2 * count);
            keys.expectMemory(2 * count * Reply.ITEM_BYTES);
            List<Reply> pairs = new ArrayList<>();
            array.visit(range, (index, element) -> pairs.add(pair(index, element)) && pairs.size() < limit);
            return new Reply.Array(pairs);
        };
    }

    private static Query lastItems(Args args) {
        Bytes key = args.bytesAt(1);
        long wanted = args.longAt(2, new Reply.Failure("ERR invalid COUNT"));
        if (wanted < 1) {
            return _ -> Reply.EMPTY_ARRAY;
        }
        if (args.count() > 4) {
            throw new CommandException(Errors.wrongArity("ARLASTITEMS"));
        }
        boolean isNewestFirst = args.count() == 4;
        if (isNewestFirst && !args.isWord(3, "REV")) {
            throw Errors.syntax();
        }
        return keys -> {
            ArrayValue array = arrayAt(keys, key);
            long count = Math.min(wanted, array.count());
            Reply.checkItems(count);
            keys.chargeWork(count * LOOKUP_WORK_UNITS);
            List<Reply> elements = new ReplyItems();
            for (long index = array.before(array.cursor()); elements.size() < count; index = array.before(index)) {
                elements.add(elementAt(array, index));
            }
            return new Reply.Array(isNewestFirst ? elements : elements.reversed());
        };
    }

    private static Query info(Args args) {
        Bytes key = args.bytesAt(1);
        boolean isFull = args.count() > 2;
        if (isFull && (args.count() > 3 || !args.isWord(2, "FULL"))) {
            throw Errors.syntax();
        }
        return keys -> {
            ArrayValue array =
                    keys.find(key, ArrayValue.class).orElseThrow(() -> new CommandException(Errors.NO_SUCH_KEY));
            int slices = 0;
            int dense = 0;
            double denseElements = 0;
            for (int rank = 0; rank < array.count(); slices++) {
                keys.chargeWork(2 * LOOKUP_WORK_UNITS);
                long first = array.indexAt(rank);
                int count = array.count(new IndexRange(first, first | (SLICE - 1)));
                dense += count > SPARSE_MAX ? 1 : 0;
                denseElements += count > SPARSE_MAX ? count : 0;
                rank += count;
            }
            List<Reply> fields = new ArrayList<>();
            add(fields, "count", Reply.Int.of(array.count()));
            add(fields, "len", IndexRange.reply(array.length()));
            add(fields, "next-insert-index", IndexRange.reply(array.cursor() == ArrayValue.END ? 0 : array.cursor()));
            add(fields, "slices", Reply.Int.of(slices));
            add(fields, "directory-size", Reply.Int.of(slices));
            add(fields, "super-dir-entries", Reply.ZERO);
            add(fields, "slice-size", Reply.Int.of(SLICE));
            if (isFull) {
                add(fields, "dense-slices", Reply.Int.of(dense));
                add(fields, "sparse-slices", Reply.Int.of(slices - dense));
                add(fields, "avg-dense-size", mean(denseElements, dense));
                add(fields, "avg-dense-fill", mean(denseElements / SLICE, dense));
                add(fields, "avg-sparse-size", mean(array.count() - denseElements, slices - dense));
            }
            return new Reply.Pairs(fields);
        };
    }

    private static Reply mean(double sum, int count) {
        return new Reply.Real(count == 0 ? 0 : sum / count);
    }

    private static void add(List<Reply> fields, String name, Reply value) {
        fields.add(Reply.Bulk.of(name));
        fields.add(value);
    }
}
