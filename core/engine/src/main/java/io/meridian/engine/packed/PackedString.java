// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.packed;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.DueHeap;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Packs a key and a short string value into one immutable array, which is the form in which {@link Slabs} store it.
 *
 * <pre>
 * flags:u8 version:u48 [expiry:i64] keyLength:u8|u16|i32 key value
 * flags = 1 for "has an expiry" | width of keyLength (0, 1, 2 for 1, 2, 4 bytes) &lt;&lt; 1 | 8 for "cold"
 * </pre>
 *
 * Snapshots store these arrays unchanged.
 */
public final class PackedString {
    /** Longer values are separate objects, so that changing their expiry does not copy them. */
    public static final int VALUE_BYTES_MAX = 4096;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);

    private static final long NEVER = DueHeap.NEVER;
    private static final int EXPIRY_FLAG = 1;
    private static final int COLD_FLAG = 8;
    private static final int HEADER_BYTES = 7;
    private static final long VERSION_MASK = (1L << 48) - 1;

    private PackedString() {}

    public static byte[] pack(Bytes key, Bytes value, long expiry, long version) {
        int width = key.length() < 1 << 8 ? 0 : key.length() < 1 << 16 ? 1 : 2;
        boolean hasExpiry = expiry != NEVER;
        int lengthAt = hasExpiry ? HEADER_BYTES + 8 : HEADER_BYTES;
        int keyAt = lengthAt + (1 << width);
        byte[] packed = new byte[keyAt + key.length() + value.length()];
        int flags = (hasExpiry ? EXPIRY_FLAG : 0) | (width << 1);
        packed[0] = (byte) flags;
        SHORT.set(packed, 1, (short) (version >>> 32));
        INT.set(packed, 3, (int) version);
        if (hasExpiry) {
            LONG.set(packed, HEADER_BYTES, expiry);
        }
        switch (width) {
            case 0 -> packed[lengthAt] = (byte) key.length();
            case 1 -> SHORT.set(packed, lengthAt, (short) key.length());
            default -> INT.set(packed, lengthAt, key.length());
        }
        key.copyTo(packed, keyAt);
        value.copyTo(packed, keyAt + key.length());
        return packed;
    }

    /** Packs the stub of a value that is on disk, in place of a string. */
    public static byte[] packCold(Bytes key, Bytes stub, long expiry, long version) {
        byte[] packed = pack(key, stub, expiry, version);
        packed[0] |= COLD_FLAG;
        return packed;
    }

    public static boolean isCold(byte[] packed) {
        return isCold(packed, 0);
    }

    static boolean isCold(byte[] array, int start) {
        return (array[start] & COLD_FLAG) != 0;
    }

    public static long expiry(byte[] packed) {
        return expiry(packed, 0);
    }

    static long expiry(byte[] array, int start) {
        return (array[start] & EXPIRY_FLAG) == 0 ? NEVER : (long) LONG.get(array, start + HEADER_BYTES);
    }

    public static long version(byte[] packed) {
        return version(packed, 0);
    }

    static long version(byte[] array, int start) {
        return ((long) LONG.get(array, start) >>> 8) & VERSION_MASK;
    }

    public static int keyStart(byte[] packed) {
        return keyStart(packed, 0);
    }

    public static int keyEnd(byte[] packed) {
        return keyStart(packed, 0) + keyLength(packed, 0);
    }

    public static Bytes key(byte[] packed) {
        return key(packed, 0);
    }

    static Bytes key(byte[] array, int start) {
        return Bytes.of(array, keyStart(array, start), keyLength(array, start));
    }

    public static Bytes value(byte[] packed) {
        int start = keyEnd(packed);
        return Bytes.of(packed, start, packed.length - start);
    }

    /** Validates an array that was read from a file. */
    public static void check(byte[] packed, boolean isCold) {
        // At least eight bytes, because the version is read as a long.
        boolean good = packed.length > HEADER_BYTES
                && isCold(packed) == isCold
                && (packed[0] & ~(EXPIRY_FLAG | COLD_FLAG) & 0xFF) <= 2 << 1;
        int keyAt = good ? keyStart(packed) : 0;
        good = good && keyAt <= packed.length;
        if (!good || keyEnd(packed) < keyAt || keyEnd(packed) > packed.length) {
            throw new CorruptBytesException("not a packed string");
        }
    }

    private static int keyStart(byte[] array, int start) {
        return lengthStart(array, start) + (1 << width(array, start));
    }

    private static int width(byte[] array, int start) {
        return (array[start] >> 1) & 3;
    }

    private static int keyLength(byte[] array, int start) {
        int lengthAt = lengthStart(array, start);
        return switch (width(array, start)) {
            case 0 -> array[lengthAt] & 0xFF;
            case 1 -> (short) SHORT.get(array, lengthAt) & 0xFFFF;
            default -> (int) INT.get(array, lengthAt);
        };
    }

    private static int lengthStart(byte[] array, int start) {
        return start + HEADER_BYTES + ((array[start] & EXPIRY_FLAG) << 3);
    }
}
