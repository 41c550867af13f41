// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.bitmap;

import static io.meridian.engine.command.Family.BITMAP;
import static io.meridian.engine.command.Flag.CACHEABLE;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.KeyFlag.ACCESS;
import static io.meridian.engine.command.KeyFlag.OW;
import static io.meridian.engine.command.KeyFlag.RO;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeyFlag.UPDATE;
import static io.meridian.engine.command.KeyFlag.VARIABLE_FLAGS;
import static io.meridian.engine.command.KeySpec.and;
import static io.meridian.engine.command.KeySpec.key;
import static io.meridian.engine.command.KeySpec.keys;
import static io.meridian.engine.command.KeySpec.varyingKey;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;
import java.util.ArrayList;
import java.util.List;

/** The bitmap commands, which operate on the bits of strings. */
public final class BitmapCommands {
    private static final List<KeySpec> BITFIELD_KEY =
            varyingKey(1, BitField::keyFlags, RW, ACCESS, UPDATE, VARIABLE_FLAGS);

    public static final List<Command> ALL = List.of(
            BITMAP.read("BITCOUNT", -2, key(1), "2.6.0", BitmapCommands::count, CACHEABLE),
            BITMAP.write("BITFIELD", -2, BITFIELD_KEY, "3.2.0", BitField::change, DENYOOM)
                    .withEvent(KeyEvent.SETBIT),
            BITMAP.read("BITFIELD_RO", -2, key(1), "6.0.0", BitField::read, FAST, CACHEABLE),
            BITMAP.write(
                            "BITOP",
                            -4,
                            and(key(2, OW, UPDATE), keys(3, -1, 1, RO, ACCESS)),
                            "2.6.0",
                            BitmapCommands::combine,
                            DENYOOM)
                    .withEvent(KeyEvent.SET),
            BITMAP.read("BITPOS", -3, key(1), "2.8.7", BitmapCommands::position, CACHEABLE),
            BITMAP.read("GETBIT", 3, key(1), "2.2.0", BitmapCommands::get, FAST, CACHEABLE),
            BITMAP.write("SETBIT", 4, key(1, RW, ACCESS, UPDATE), "2.2.0", BitmapCommands::set, DENYOOM));

    private static final Reply.Failure BAD_OFFSET =
            new Reply.Failure("ERR bit offset is not an integer or out of range");
    private static final Reply.Failure BAD_BIT = new Reply.Failure("ERR bit is not an integer or out of range");
    private static final Reply.Failure BAD_SEARCH_BIT = new Reply.Failure("ERR The bit argument must be 1 or 0.");
    private static final Reply.Failure TOO_MUCH_TO_COMBINE =
            Reply.Failure.limit("ERR the sources of BITOP take more than 2 GiB together");
    /** A few hundred milliseconds of work; a command can name the same long string many times. */
    private static final long SOURCE_BYTES_MAX = 2L << 30;
    /** Offsets are valid up to Redis' maximum string size of 512 MB. */
    private static final long OFFSET_END = 512L << 23;

    private BitmapCommands() {}

    /**
     * Parses a bit offset.
     *
     * @param bits the field width, by which an offset with a {@code #} prefix is multiplied; 0 if that prefix is
     *     not allowed
     */
    static long offset(Bytes word, int bits) {
        boolean isCounted = bits > 0 && !word.isEmpty() && word.at(0) == '#';
        long number = Numbers.asLong(isCounted ? word.slice(1, word.length()) : word)
                .orElseThrow(() -> new CommandException(BAD_OFFSET));
        long offset = isCounted ? number * bits : number;
        if (offset < 0 || offset >= OFFSET_END) {
            throw new CommandException(BAD_OFFSET);
        }
        return offset;
    }

    /** A key's string without a copy; valid only until the key is modified. */
    static Bytes find(KeyspaceView keys, Bytes key) {
        return keys.find(key, StringValue.class).map(StringValue::peek).orElse(Bytes.EMPTY);
    }

    private static Query get(Args args) {
        Bytes key = args.bytesAt(1);
        long offset = offset(args.bytesAt(2), 0);
        return keys -> Bits.get(find(keys, key), offset) ? Reply.ONE : Reply.ZERO;
    }

    private static Mutation set(Args args) {
        Bytes key = args.bytesAt(1);
        long offset = offset(args.bytesAt(2), 0);
        long bit = args.longAt(3, BAD_BIT);
        if (bit != 0 && bit != 1) {
            throw new CommandException(BAD_BIT);
        }
        return (keys, _) -> {
            Bytes old = find(keys, key);
            grow(keys, old, offset);
            Reply oldBit = Bits.get(old, offset) ? Reply.ONE : Reply.ZERO;
            int index = (int) (offset >>> 3);
            byte[] changed = {index < old.length() ? old.at(index) : 0};
            Bits.write(changed, offset & 7, 1, bit);
            if (index >= old.length() || changed[0] != old.at(index)) {
                keys.overwrite(key, index, Bytes.of(changed));
            }
            return oldBit;
        };
    }

    /** Rejects growing a string beyond the maximum length or the memory limit. */
    static void grow(Keyspace keys, Bytes old, long lastBit) {
        long length = (lastBit >>> 3) + 1;
        StringValue.checkLength(length);
        if (length > old.length()) {
            keys.reserve(length - old.length());
        }
    }

    /** A half-open range of bits in a string. */
    private record Range(long from, long to) {
        /** The range of BITCOUNT and BITPOS. Both bounds are inclusive, and negative ones count from the end. */
        static Range of(long first, long last, boolean inBits, int length) {
            long size = inBits ? 8L * length : length;
            long from = Math.max(0, first < 0 ? first + size : first);
            long to = Math.min(size - 1, Math.max(0, last < 0 ? last + size : last)) + 1;
            return inBits ? new Range(from, to) : new Range(Math.min(from, size) * 8, to * 8);
        }
    }

    /** Parses the optional BIT or BYTE argument; true for BIT. */
    private static boolean inBits(Args args, int at) {
        if (args.count() <= at) {
            return false;
        }
        if (!args.isWord(at, "BIT") && !args.isWord(at, "BYTE")) {
            throw Errors.syntax();
        }
        return args.isWord(at, "BIT");
    }

    private static Query count(Args args) {
        Bytes key = args.bytesAt(1);
        if (args.count() == 2) {
            return keys -> {
                Bytes all = find(keys, key);
                keys.chargeWork(all.length() / Value.BYTES_PER_WORK_UNIT);
                return Reply.Int.of(Bits.count(all, 0, 8L * all.length()));
            };
        }
        if (args.count() != 4 && args.count() != 5) {
            throw Errors.syntax();
        }
        long first = args.longAt(2);
        long last = args.longAt(3);
        boolean inBits = inBits(args, 4);
        return keys -> {
            Bytes all = find(keys, key);
            if (all.isEmpty() || (first < 0 && last < 0 && first > last)) {
                return Reply.ZERO;
            }
            Range range = Range.of(first, last, inBits, all.length());
            keys.chargeWork((range.to - range.from) / (8 * Value.BYTES_PER_WORK_UNIT));
            return Reply.Int.of(Bits.count(all, range.from, range.to));
        };
    }

    private static Query position(Args args) {
        Bytes key = args.bytesAt(1);
        long sought = args.longAt(2);
        if (sought != 0 && sought != 1) {
            throw new CommandException(BAD_SEARCH_BIT);
        }
        if (args.count() > 6) {
            throw Errors.syntax();
        }
        long first = args.count() > 3 ? args.longAt(3) : 0;
        boolean inBits = inBits(args, 5);
        boolean hasEnd = args.count() > 4;
        long last = hasEnd ? args.longAt(4) : -1;
        boolean isSet = sought == 1;
        return keys -> {
            if (!keys.exists(key)) {
                return isSet ? new Reply.Int(-1) : Reply.ZERO;
            }
            Bytes all = find(keys, key);
            Range range = all.isEmpty() ? new Range(0, 0) : Range.of(first, last, inBits, all.length());
            if (range.from >= range.to) {
                return new Reply.Int(-1);
            }
            keys.chargeWork((range.to - range.from) / Byte.SIZE / Value.BYTES_PER_WORK_UNIT);
            long found = Bits.find(all, isSet, range.from, range.to);
            // Without an explicit end, the string counts as padded with zeros.
            return Reply.Int.of(found < 0 && !isSet && !hasEnd ? 8L * all.length() : found);
        };
    }

    private static Mutation combine(Args args) {
        BitOperation operation = BitOperation.named(args, 1);
        Bytes target = args.bytesAt(2);
        List<Bytes> from = args.bytesFrom(3);
        operation.checkSources(from.size());
        return (keys, _) -> {
            List<Bytes> sources = new ArrayList<>(from.size());
            int length = 0;
            long total = 0;
            for (Bytes key : from) {
                sources.add(find(keys, key));
                length = Math.max(length, sources.getLast().length());
                total += sources.getLast().length();
            }
            if (length == 0) {
                keys.remove(target);
                return Reply.ZERO;
            }
            if (total > SOURCE_BYTES_MAX) {
                throw new CommandException(TOO_MUCH_TO_COMBINE);
            }
            keys.reserve(length);
            int bytes = length;
            long workUnits = total / Value.BYTES_PER_WORK_UNIT;
            keys.chargeWork(workUnits);
            byte[] result = keys.prepare(workUnits, () -> operation.of(sources, bytes));
            keys.put(target, new StringValue(Bytes.of(result)), KeyspaceView.NEVER);
            return Reply.Int.of(length);
        };
    }
}
