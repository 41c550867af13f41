// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library.common;

import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.LuaString;
import java.util.Arrays;

/** A growable byte buffer for building a Lua string. Growth is charged to the budget before it happens. */
public final class ByteOutput {
    private static final int FIRST_LENGTH = 64;
    /** The largest array that a JVM allows. */
    private static final int LENGTH_MAX = Integer.MAX_VALUE - 8;

    private final Call call;
    private byte[] bytes;
    private int length;

    public ByteOutput(Call call) {
        this(call, FIRST_LENGTH);
    }

    /** Creates a buffer with this initial capacity. */
    public ByteOutput(Call call, long capacity) {
        this.call = call;
        this.bytes = allocate(call, capacity);
    }

    /** Allocates and charges for a byte array. */
    public static byte[] allocate(Call call, long length) {
        if (length > LENGTH_MAX) {
            call.allocate(length);
            throw call.error("string length overflow");
        }
        return call.newBytes((int) length);
    }

    public int length() {
        return length;
    }

    public ByteOutput add(int value) {
        if (length == bytes.length) {
            grow(1);
        }
        bytes[length++] = (byte) value;
        return this;
    }

    public ByteOutput add(byte[] source, int from, int count) {
        if (count > bytes.length - length) {
            grow(count);
        }
        System.arraycopy(source, from, bytes, length, count);
        length += count;
        return this;
    }

    public ByteOutput add(LuaString string) {
        return add(string.bytes(), 0, string.length());
    }

    /** Appends ASCII-only text. */
    @SuppressWarnings("deprecation") // getBytes(int, int, byte[], int) is right for ASCII, and copies once
    public ByteOutput add(String ascii) {
        int count = ascii.length();
        if (count > bytes.length - length) {
            grow(count);
        }
        ascii.getBytes(0, count, bytes, length);
        length += count;
        return this;
    }

    /** Appends the same byte repeatedly. */
    public ByteOutput fill(int value, int count) {
        if (count > bytes.length - length) {
            grow(count);
        }
        Arrays.fill(bytes, length, length + count, (byte) value);
        length += count;
        return this;
    }

    /** Appends the low {@code count} bytes of a number. */
    public ByteOutput addNumber(long value, int count, boolean littleEndian) {
        for (int i = 0; i < count; i++) {
            int index = littleEndian ? i : count - 1 - i;
            add(index < Long.BYTES ? (int) (value >>> (index * Byte.SIZE)) : 0);
        }
        return this;
    }

    /** Returns the content as a string. The buffer must not be used afterwards. */
    public LuaString toLua() {
        if (length == bytes.length) {
            return LuaString.wrap(bytes);
        }
        return call.newString(bytes, 0, length);
    }

    private void grow(int count) {
        long needed = (long) length + count;
        byte[] longer = allocate(call, Math.max(needed, Math.min(needed * 2, LENGTH_MAX)));
        System.arraycopy(bytes, 0, longer, 0, length);
        bytes = longer;
    }
}
