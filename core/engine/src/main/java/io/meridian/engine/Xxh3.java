// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.HexFormat;

/**
 * Unseeded 64-bit XXH3, the hash that DIGEST returns for a string (doc/xxhash_spec.md in xxHash).
 *
 * <p>It is fast, but does not resist chosen collisions.
 */
public final class Xxh3 {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private static final long PRIME32_1 = 0x9E3779B1L;
    private static final long PRIME32_2 = 0x85EBCA77L;
    private static final long PRIME32_3 = 0xC2B2AE3DL;
    private static final long PRIME64_1 = 0x9E3779B185EBCA87L;
    private static final long PRIME64_2 = 0xC2B2AE3D27D4EB4FL;
    private static final long PRIME64_3 = 0x165667B19E3779F9L;
    private static final long PRIME64_4 = 0x85EBCA77C2B2AE63L;
    private static final long PRIME64_5 = 0x27D4EB2F165667C5L;
    private static final long MIX_1 = 0x165667919E3779F9L;
    private static final long MIX_2 = 0x9FB21C651E98DF25L;

    /** The specification's default secret. */
    private static final byte[] SECRET = HexFormat.of()
            .parseHex("b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671f"
                    + "cb79e64eccc0e578825ad07dccff7221b8084674f743248ee03590e6813a264c"
                    + "3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8"
                    + "a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364"
                    + "eac5ac8334d3ebc3c581a0fffa1363eb170ddd51b7f0da49d316552629d4689e"
                    + "2b16be587d47a1fc8ff8b8d17ad031ce45cb3a8f95160428afd7fbcabb4b407e");

    private static final int STRIPE = 64;
    /**
     * The number of stripes per block. Each stripe advances 8 bytes in the secret, and each block restarts at its first
     * byte.
     */
    private static final int BLOCK_STRIPES = (SECRET.length - STRIPE) / 8;

    private Xxh3() {}

    public static long hash(Bytes bytes) {
        byte[] in = bytes.array();
        int at = bytes.offset();
        int length = bytes.length();
        if (length <= 16) {
            return hashUpTo16(in, at, length);
        }
        if (length <= 128) {
            return hashUpTo128(in, at, length);
        }
        return length <= 240 ? hashUpTo240(in, at, length) : hashLong(in, at, length);
    }

    private static long hashUpTo16(byte[] in, int at, int length) {
        if (length > 8) {
            long low = longAt(in, at) ^ longAt(SECRET, 24) ^ longAt(SECRET, 32);
            long high = longAt(in, at + length - 8) ^ longAt(SECRET, 40) ^ longAt(SECRET, 48);
            return avalanche(length + Long.reverseBytes(low) + high + folded(low, high));
        }
        if (length >= 4) {
            long both = ((long) intAt(in, at) << 32) + (intAt(in, at + length - 4) & 0xFFFFFFFFL);
            long hash = both ^ longAt(SECRET, 8) ^ longAt(SECRET, 16);
            hash ^= Long.rotateLeft(hash, 49) ^ Long.rotateLeft(hash, 24);
            hash *= MIX_2;
            hash ^= (hash >>> 35) + length;
            hash *= MIX_2;
            return hash ^ (hash >>> 28);
        }
        if (length > 0) {
            int first = in[at] & 0xFF;
            int middle = in[at + (length >> 1)] & 0xFF;
            int last = in[at + length - 1] & 0xFF;
            int all = first << 16 | middle << 24 | last | length << 8;
            return oldAvalanche((all ^ intAt(SECRET, 0) ^ intAt(SECRET, 4)) & 0xFFFFFFFFL);
        }
        return oldAvalanche(longAt(SECRET, 56) ^ longAt(SECRET, 64));
    }

    /** Hashes 17 to 128 bytes, working from both ends. */
    private static long hashUpTo128(byte[] in, int at, int length) {
        long hash = length * PRIME64_1;
        for (int i = (length - 1) / 32; i >= 0; i--) {
            hash += mixed(in, at + 16 * i, 32 * i);
            hash += mixed(in, at + length - 16 * (i + 1), 32 * i + 16);
        }
        return avalanche(hash);
    }

    private static long hashUpTo240(byte[] in, int at, int length) {
        long hash = length * PRIME64_1;
        for (int i = 0; i < 8; i++) {
            hash += mixed(in, at + 16 * i, 16 * i);
        }
        hash = avalanche(hash);
        for (int i = 8; i < length / 16; i++) {
            hash += mixed(in, at + 16 * i, 16 * (i - 8) + 3);
        }
        return avalanche(hash + mixed(in, at + length - 16, 136 - 17));
    }

    private static long hashLong(byte[] in, int at, int length) {
        long[] sums = {PRIME32_3, PRIME64_1, PRIME64_2, PRIME64_3, PRIME64_4, PRIME32_2, PRIME64_5, PRIME32_1};
        // The last stripe is aligned with the end of the input, and may overlap the previous one.
        int stripes = (length - 1) / STRIPE;
        for (int i = 0; i < stripes; i++) {
            int inBlock = i % BLOCK_STRIPES;
            accumulate(sums, in, at + i * STRIPE, inBlock * 8);
            if (inBlock == BLOCK_STRIPES - 1) {
                scramble(sums);
            }
        }
        accumulate(sums, in, at + length - STRIPE, SECRET.length - STRIPE - 7);
        long hash = length * PRIME64_1;
        for (int i = 0; i < 4; i++) {
            hash += folded(
                    sums[2 * i] ^ longAt(SECRET, 11 + 16 * i), sums[2 * i + 1] ^ longAt(SECRET, 11 + 16 * i + 8));
        }
        return avalanche(hash);
    }

    private static void accumulate(long[] sums, byte[] in, int at, int secretAt) {
        for (int i = 0; i < sums.length; i++) {
            long value = longAt(in, at + 8 * i);
            long key = value ^ longAt(SECRET, secretAt + 8 * i);
            sums[i ^ 1] += value;
            sums[i] += (key & 0xFFFFFFFFL) * (key >>> 32);
        }
    }

    private static void scramble(long[] sums) {
        for (int i = 0; i < sums.length; i++) {
            long sum = sums[i] ^ (sums[i] >>> 47) ^ longAt(SECRET, SECRET.length - STRIPE + 8 * i);
            sums[i] = sum * PRIME32_1;
        }
    }

    private static long mixed(byte[] in, int at, int secretAt) {
        return folded(longAt(in, at) ^ longAt(SECRET, secretAt), longAt(in, at + 8) ^ longAt(SECRET, secretAt + 8));
    }

    /** Folds both halves of the product into one. */
    private static long folded(long one, long other) {
        return one * other ^ Math.unsignedMultiplyHigh(one, other);
    }

    private static long avalanche(long hash) {
        long mixed = (hash ^ (hash >>> 37)) * MIX_1;
        return mixed ^ (mixed >>> 32);
    }

    /** The XXH64 avalanche, which XXH3 uses for the shortest inputs. */
    private static long oldAvalanche(long hash) {
        long mixed = (hash ^ (hash >>> 33)) * PRIME64_2;
        mixed = (mixed ^ (mixed >>> 29)) * PRIME64_3;
        return mixed ^ (mixed >>> 32);
    }

    private static int intAt(byte[] array, int at) {
        return (int) INT.get(array, at);
    }

    private static long longAt(byte[] array, int at) {
        return (long) LONG.get(array, at);
    }
}
