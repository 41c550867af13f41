// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library.binary;

import io.meridian.lua.library.common.ByteOutput;
import io.meridian.lua.library.common.Library;
import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.LuaTable;
import org.jspecify.annotations.Nullable;

/** Encodes values as MessagePack, each in its shortest form. */
final class MessagePackWriter {
    /** Tables deeper than this are written as nil. */
    private static final int DEPTH_MAX = 16;

    private static final int SMALL_TABLE = 15;
    private static final int SMALL_STRING = 31;
    private static final int SMALL_NUMBER = 127;
    private static final int SMALL_NEGATIVE = -32;
    private static final int ONE_BYTE = 0xFF;
    private static final int TWO_BYTES = 0xFFFF;
    private static final long FOUR_BYTES = 0xFFFFFFFFL;

    private final Call call;
    private final ByteOutput output;

    MessagePackWriter(Call call, ByteOutput output) {
        this.call = call;
        this.output = output;
    }

    /** @param depth the number of enclosing tables */
    void write(@Nullable Object value, int depth) {
        call.spend(1);
        switch (value) {
            case LuaString string -> string(string);
            case Boolean bool -> output.add(bool ? 0xC3 : 0xC2);
            case Double number -> number(number);
            case LuaTable table when depth < DEPTH_MAX -> table(table, depth);
            case null, default -> output.add(0xC0);
        }
    }

    private void string(LuaString string) {
        int length = string.length();
        if (length <= SMALL_STRING) {
            output.add(0xA0 | length);
        } else if (length <= ONE_BYTE) {
            output.add(0xD9).add(length);
        } else if (length <= TWO_BYTES) {
            tagged(0xDA, length, Short.BYTES);
        } else {
            tagged(0xDB, length, Integer.BYTES);
        }
        output.add(string);
    }

    private void number(double number) {
        long integer = Call.toInteger(number);
        if (integer == number) {
            integer(integer);
        } else if ((float) number == number) {
            tagged(0xCA, Float.floatToIntBits((float) number), Float.BYTES);
        } else {
            tagged(0xCB, Library.bitsOf(number), Double.BYTES);
        }
    }

    private void integer(long number) {
        if (number >= 0) {
            if (number <= SMALL_NUMBER) {
                output.add((int) number);
            } else if (number <= ONE_BYTE) {
                tagged(0xCC, number, Byte.BYTES);
            } else if (number <= TWO_BYTES) {
                tagged(0xCD, number, Short.BYTES);
            } else if (number <= FOUR_BYTES) {
                tagged(0xCE, number, Integer.BYTES);
            } else {
                tagged(0xCF, number, Long.BYTES);
            }
        } else if (number >= SMALL_NEGATIVE) {
            output.add((int) number);
        } else if (number >= Byte.MIN_VALUE) {
            tagged(0xD0, number, Byte.BYTES);
        } else if (number >= Short.MIN_VALUE) {
            tagged(0xD1, number, Short.BYTES);
        } else if (number >= Integer.MIN_VALUE) {
            tagged(0xD2, number, Integer.BYTES);
        } else {
            tagged(0xD3, number, Long.BYTES);
        }
    }

    private void table(LuaTable table, int depth) {
        int keys = 0;
        int maxIndex = 0;
        boolean isList = true;
        for (Object key = table.nextKey(null); key != null; key = table.nextKey(key)) {
            call.spend(1);
            keys++;
            if (key instanceof Double number && number > 0 && number.intValue() == number) {
                maxIndex = Math.max(maxIndex, number.intValue());
            } else {
                isList = false;
            }
        }
        if (isList && maxIndex == keys) {
            size(0x90, 0xDC, keys);
            for (int i = 1; i <= keys; i++) {
                write(table.getAt(i), depth + 1);
            }
            return;
        }
        size(0x80, 0xDE, keys);
        for (Object key = table.nextKey(null); key != null; key = table.nextKey(key)) {
            write(key, depth + 1);
            write(table.get(key), depth + 1);
        }
    }

    private void size(int small, int large, int size) {
        if (size <= SMALL_TABLE) {
            output.add(small | size);
        } else if (size <= TWO_BYTES) {
            tagged(large, size, Short.BYTES);
        } else {
            tagged(large + 1, size, Integer.BYTES);
        }
    }

    private void tagged(int head, long value, int length) {
        output.add(head).addNumber(value, length, false);
    }
}
