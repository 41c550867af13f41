// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.packed.PackedString;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueTypes;
import java.util.function.LongUnaryOperator;

/** The keyspace operations that only data written by release 8ceb6ca needs; see ADR 0064. */
public final class LegacyKeys {
    private LegacyKeys() {}

    /**
     * Adds one block of keys from a format 2 snapshot. Keys and values are encoded as in {@link KeysSnapshot}.
     *
     * <pre>
     * keys = database:varint number:u8 count:varint key*
     * </pre>
     *
     * @param expiries converts the stored expiry times
     */
    public static void load(GroupKeys keys, ByteReader in, ValueTypes types, LongUnaryOperator expiries) {
        long database = in.varint();
        int number = in.u8();
        if (database < 0 || database >= GroupKeys.DATABASES_MAX || number >= GroupKeys.NUMBERS) {
            throw new CorruptBytesException("invalid numbered database " + database + "/" + number);
        }
        NumberedKeys table = keys.atToChange((int) database, number);
        for (int left = in.count(); left > 0; left--) {
            KeyEntry read = read(in, types);
            Bytes key = Bytes.of(read.key);
            if (read.version <= 0 || read.version > keys.version() || table.find(key) != null) {
                throw new CorruptBytesException("duplicate key, or invalid key version " + read.version);
            }
            table.put(key, Slot.ofOwned(key, read.value, expiries.applyAsLong(read.expiry), read.version));
        }
    }

    private static KeyEntry read(ByteReader in, ValueTypes types) {
        int kind = in.u8();
        if (kind == KeysSnapshot.PACKED) {
            byte[] packed = in.bytes().toArray();
            PackedString.check(packed, false);
            Value value = new StringValue(PackedString.value(packed));
            return KeyEntry.of(
                    PackedString.key(packed).toArray(),
                    value,
                    PackedString.expiry(packed),
                    PackedString.version(packed));
        }
        if (kind != KeysSnapshot.ENTRY) {
            throw new CorruptBytesException("unknown key encoding " + kind);
        }
        byte[] key = in.bytes().toArray();
        long expiry = in.i64();
        long version = in.varint();
        return KeyEntry.of(key, types.read(in), expiry, version);
    }

    /**
     * Completes a flush. In 8ceb6ca a flush also failed the WATCH of a missing key if the numbered database was already
     * empty, provided that it had been written to since its last flush.
     */
    public static void finishFlush(GroupKeys keys, int database, int number) {
        if (keys.has(database, number)) {
            // Swapping it with itself records the flush for WATCH.
            new Flushes(keys).swap(database, number, number);
            new Flushes(keys).drop(database, number);
        }
    }

    /** Lifts today's per-entry memory limits for the next command: the caller enforces those of 8ceb6ca. */
    public static void resetMemoryLimits(GroupKeys keys, int database) {
        keys.budget().beginEntry();
        keys.beginItem(database);
    }
}
