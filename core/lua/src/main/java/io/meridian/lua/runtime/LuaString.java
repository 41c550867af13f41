// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** A Lua string: an immutable sequence of arbitrary bytes. */
public final class LuaString implements Comparable<LuaString> {
    public static final LuaString EMPTY = new LuaString(new byte[0]);

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    /**
     * The hash seed. It is random per process, so clients cannot craft colliding keys. No iteration order depends on
     * hashes.
     */
    private static final long SEED = ThreadLocalRandom.current().nextLong() | 1;

    private static final long MIX = 0x9E3779B97F4A7C15L;

    private final byte[] bytes;
    /** The cached hash; 0 until it is computed. */
    private int hash;

    private LuaString(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Wraps the array without copying it. The caller must not modify it afterwards. */
    public static LuaString wrap(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new LuaString(bytes);
    }

    /** Encodes the text as UTF-8. */
    public static LuaString of(String text) {
        return wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    public int length() {
        return bytes.length;
    }

    /** The unsigned byte at an index. */
    public int byteAt(int index) {
        return bytes[index] & 0xFF;
    }

    /** The backing array, which must not be modified. */
    public byte[] bytes() {
        return bytes;
    }

    /** A copy of the 0-based range from {@code from}, inclusive, to {@code to}, exclusive. */
    public LuaString slice(int from, int to) {
        return from == 0 && to == bytes.length ? this : wrap(Arrays.copyOfRange(bytes, from, to));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || (other instanceof LuaString string && hasBytesOf(string));
    }

    boolean hasBytesOf(LuaString other) {
        return bytes.length == other.bytes.length
                && (hash == other.hash || hash == 0 || other.hash == 0)
                && Arrays.equals(bytes, other.bytes);
    }

    @Override
    public int hashCode() {
        int known = hash;
        return known != 0 ? known : computeHash();
    }

    private int computeHash() {
        long mixed = SEED ^ bytes.length * MIX;
        int at = 0;
        for (; at + Long.BYTES <= bytes.length; at += Long.BYTES) {
            mixed = mix(mixed ^ (long) LONGS.get(bytes, at));
        }
        long rest = 0;
        for (; at < bytes.length; at++) {
            rest = (rest << Byte.SIZE) | (bytes[at] & 0xFF);
        }
        mixed = mix(mixed ^ rest);
        int computed = (int) (mixed ^ mixed >>> Integer.SIZE);
        hash = computed == 0 ? 1 : computed;
        return hash;
    }

    /** The hash of a numeric key, seeded against collisions like that of strings. */
    static int hashOf(double number) {
        long mixed = mix(Double.doubleToLongBits(number));
        return (int) (mixed ^ mixed >>> Integer.SIZE);
    }

    private static long mix(long value) {
        long factor = SEED ^ MIX;
        return Math.unsignedMultiplyHigh(value, factor) ^ value * factor ^ SEED;
    }

    /** Compares by unsigned bytes, as {@code strcoll} does in the C locale. */
    @Override
    public int compareTo(LuaString other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    /** Decodes the string as UTF-8, for messages and tests. */
    @Override
    public String toString() {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
