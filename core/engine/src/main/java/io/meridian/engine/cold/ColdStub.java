// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.cold;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.packed.PackedString;

/**
 * What stays in memory of a cold value. It is stored like a short string, in a {@link PackedString} with the cold flag.
 *
 * <pre>
 * stub = file:i64 offset:i32 length:i32 checksum:i32 valueBytes:i32 type:u8
 * </pre>
 *
 * @param valueBytes the length of a packed string, or the accounted heap bytes of any other value
 * @param type the tag of the value's type, or {@link #PACKED}
 */
public record ColdStub(ColdRecord record, int valueBytes, int type) {
    /** The type of a string that is packed together with its key while it is in memory. */
    public static final int PACKED = 0xFF;

    private static final int LENGTH = 25;

    /**
     * Limit (memory): Values that can go [cold](../guides/cold-values.md) | From {VALUE_BYTES_MIN} to
     * {VALUE_BYTES_MAX}, without field expiries | Others stay in memory, like all keys
     */
    private static final int VALUE_BYTES_MIN = 256;

    private static final int VALUE_BYTES_MAX = 1 << 20;

    /** What a stub adds to its key's heap bytes. It is less than its length, because a slab saves an array header. */
    private static final int HEAP_BYTES = 16;

    /** The heap bytes that a value of this size frees by going cold; 0 if it is not eligible. */
    public static long eligibleBytes(long valueBytes) {
        return valueBytes >= VALUE_BYTES_MIN && valueBytes <= VALUE_BYTES_MAX ? valueBytes - HEAP_BYTES : 0;
    }

    /** Decodes the stub in a cold slot; throws CorruptBytesException if it is too short. */
    public static ColdStub in(byte[] slot) {
        ByteReader in = new ByteReader(PackedString.value(slot));
        return new ColdStub(new ColdRecord(in.i64(), in.i32(), in.i32(), in.i32()), in.i32(), in.u8());
    }

    /** Creates the slot of a key with this stub. */
    public byte[] pack(Bytes key, long expiry, long version) {
        ByteWriter out = new ByteWriter(LENGTH);
        out.i64(record.file());
        out.i32(record.offset());
        out.i32(record.length());
        out.i32(record.checksum());
        out.i32(valueBytes);
        out.u8(type);
        return PackedString.packCold(key, out.toBytes(), expiry, version);
    }
}
