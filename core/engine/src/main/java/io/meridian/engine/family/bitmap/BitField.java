// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.bitmap;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.KeyFlag;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** BITFIELD: integers of any width stored in the bits of a string (bitops.c, bitfieldGeneric). */
final class BitField {
    private static final Reply.Failure BAD_TYPE = new Reply.Failure(
            "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but" + " i64 is.");
    private static final Reply.Failure BAD_OVERFLOW = new Reply.Failure("ERR Invalid OVERFLOW type specified");
    private static final Reply.Failure ONLY_GET = new Reply.Failure("ERR BITFIELD_RO only supports the GET subcommand");

    private static final Bytes ZERO_BYTE = Bytes.of(new byte[1]);

    private static final Set<KeyFlag> READS = Collections.unmodifiableSet(EnumSet.of(KeyFlag.RO, KeyFlag.ACCESS));
    private static final Set<KeyFlag> WRITES =
            Collections.unmodifiableSet(EnumSet.of(KeyFlag.RW, KeyFlag.ACCESS, KeyFlag.UPDATE));

    private BitField() {}

    /**
     * The key flags of an invocation. If the subcommands cannot be parsed, it counts as a write (db.c,
     * bitfieldGetKeys).
     */
    static Set<KeyFlag> keyFlags(Args args) {
        ArgReader reader = new ArgReader(args, 2);
        while (reader.hasNext()) {
            if (reader.take("GET", 2)) {
                reader.skip(2);
            } else if (reader.take("OVERFLOW", 1)) {
                reader.skip(1);
            } else {
                return WRITES;
            }
        }
        return READS;
    }

    /** How to handle a value that does not fit its field. */
    private enum Overflow {
        WRAP,
        SAT,
        FAIL
    }

    /** A field's type, such as {@code i16} or {@code u8}. */
    private record Type(boolean isSigned, int bits) {
        static Type parse(Bytes word) {
            boolean isSigned = !word.isEmpty() && word.at(0) == 'i';
            boolean isNamed = isSigned || (!word.isEmpty() && word.at(0) == 'u');
            long bits = isNamed ? Numbers.asLong(word.slice(1, word.length())).orElse(0) : 0;
            if (bits < 1 || bits > (isSigned ? Long.SIZE : Long.SIZE - 1)) {
                throw new CommandException(BAD_TYPE);
            }
            return new Type(isSigned, (int) bits);
        }

        long max() {
            return isSigned ? (1L << (bits - 1)) - 1 : -1L >>> (Long.SIZE - bits);
        }

        long min() {
            return isSigned ? -max() - 1 : 0;
        }

        /** Interprets raw bits as a value of this type. */
        long of(long raw) {
            int unused = Long.SIZE - bits;
            return isSigned ? raw << unused >> unused : raw;
        }
    }

    /**
     * One subcommand.
     *
     * @param isIncrement true for INCRBY, which adds the number and returns the sum
     * @param number null for GET
     */
    private record Subcommand(
            Type type, long offset, @Nullable Long number, boolean isIncrement, Overflow overflow) {
        /** The field's current value. */
        long read(Bytes all) {
            return type.of(Bits.read(all, offset, type.bits()));
        }

        long lastBit() {
            return offset + type.bits() - 1;
        }

        /**
         * Runs this subcommand and returns its reply. Writes to the key's string unless OVERFLOW FAIL prevents it.
         *
         * @param hasGrown whether the command has already extended the string
         */
        Reply run(Keyspace keys, Bytes key, boolean hasGrown) {
            long old = read(BitmapCommands.find(keys, key));
            if (number == null) {
                return Reply.Int.of(old);
            }
            long base = isIncrement ? old : number;
            long by = isIncrement ? number : 0;
            boolean isAbove = isAbove(base, by);
            boolean isBelow = !isAbove && isBelow(base, by);
            if ((isAbove || isBelow) && overflow == Overflow.FAIL) {
                return Reply.NIL;
            }
            boolean saturates = overflow == Overflow.SAT && (isAbove || isBelow);
            long result = type.of(saturates ? (isAbove ? type.max() : type.min()) : low(base + by));
            if (result != old || hasGrown) {
                write(keys, key, result);
            }
            return Reply.Int.of(isIncrement ? result : old);
        }

        /** Writes only the bytes that contain the field, because the string may be long. */
        private void write(Keyspace keys, Bytes key, long result) {
            int from = (int) (offset >>> 3);
            byte[] part = BitmapCommands.find(keys, key)
                    .slice(from, (int) (lastBit() >>> 3) + 1)
                    .toArray();
            Bits.write(part, offset & 7, type.bits(), result);
            keys.overwrite(key, from, Bytes.of(part));
            // One keyspace notification covers all fields that a command changes.
            keys.event(KeyEvent.NONE);
        }

        private long low(long value) {
            return type.isSigned() ? value : value & type.max();
        }

        /**
         * Whether the sum overflows upwards, by Redis' arithmetic: differences may wrap, so the minimum long counts as
         * too large. Unsigned fields are compared as unsigned.
         */
        private boolean isAbove(long base, long by) {
            return type.isSigned()
                    ? base > type.max()
                            || (by > type.max() - base && (type.bits() != Long.SIZE || (base >= 0 && by > 0)))
                    : Long.compareUnsigned(base, type.max()) > 0 || (by > 0 && by > type.max() - base);
        }

        private boolean isBelow(long base, long by) {
            return type.isSigned()
                    ? base < type.min()
                            || (by < type.min() - base && (type.bits() != Long.SIZE || (base < 0 && by < 0)))
                    : by < 0 && by < -base;
        }
    }

    private static List<Subcommand> parse(Args args) {
        List<Subcommand> subcommands = new ArrayList<>();
        Overflow overflow = Overflow.WRAP;
        ArgReader reader = new ArgReader(args, 2);
        while (reader.hasNext()) {
            if (reader.take("OVERFLOW", 1)) {
                overflow = overflow(reader);
                continue;
            }
            boolean isRead = reader.take("GET", 2);
            boolean isIncrement = !isRead && reader.take("INCRBY", 3);
            if (!isRead && !isIncrement && !reader.take("SET", 3)) {
                throw Errors.syntax();
            }
            Type type = Type.parse(reader.next());
            long offset = BitmapCommands.offset(reader.next(), type.bits());
            subcommands.add(new Subcommand(
                    type, offset, isRead ? null : Long.valueOf(reader.nextLong()), isIncrement, overflow));
        }
        return subcommands;
    }

    private static Overflow overflow(ArgReader reader) {
        for (Overflow one : Overflow.values()) {
            if (reader.take(one.name())) {
                return one;
            }
        }
        throw new CommandException(BAD_OVERFLOW);
    }

    static Query read(Args args) {
        List<Subcommand> subcommands = parse(args);
        if (subcommands.stream().anyMatch(subcommand -> subcommand.number != null)) {
            throw new CommandException(ONLY_GET);
        }
        Bytes key = args.bytesAt(1);
        return keys -> read(subcommands, BitmapCommands.find(keys, key));
    }

    static Mutation change(Args args) {
        Bytes key = args.bytesAt(1);
        List<Subcommand> subcommands = parse(args);
        long lastWritten = subcommands.stream()
                .filter(subcommand -> subcommand.number != null)
                .mapToLong(Subcommand::lastBit)
                .max()
                .orElse(-1);
        return (keys, _) -> {
            Bytes old = BitmapCommands.find(keys, key);
            if (lastWritten < 0) {
                return read(subcommands, old);
            }
            BitmapCommands.grow(keys, old, lastWritten);
            int last = (int) (lastWritten >>> 3);
            boolean hasGrown = last >= old.length();
            if (hasGrown) {
                // The string grows even if the field then overflows; both count as one notification.
                keys.event(KeyEvent.NONE);
                keys.overwrite(key, last, ZERO_BYTE);
                keys.event(KeyEvent.SETBIT);
            }
            return replies(subcommands, subcommand -> subcommand.run(keys, key, hasGrown));
        };
    }

    private static Reply read(List<Subcommand> subcommands, Bytes all) {
        return replies(subcommands, subcommand -> Reply.Int.of(subcommand.read(all)));
    }

    private static Reply replies(List<Subcommand> subcommands, Function<Subcommand, Reply> answer) {
        return new Reply.Array(subcommands.stream().map(answer).toList());
    }
}
