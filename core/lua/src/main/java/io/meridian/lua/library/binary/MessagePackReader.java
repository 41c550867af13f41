// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library.binary;

import io.meridian.lua.library.common.Library;
import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.LuaError;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.LuaTable;
import org.jspecify.annotations.Nullable;

/** Decodes MessagePack. Nested tables are tracked in a linked list, not on the Java stack. */
final class MessagePackReader {
    private static final String TOO_MANY = "too many return values at once; use unpack_one or unpack_limit instead.";

    /** A table that is being decoded. */
    private static final class OpenTable {
        final LuaTable table;
        final boolean isList;
        final @Nullable OpenTable outer;
        long missing;
        int count;
        boolean hasKey;

        @Nullable
        Object key;

        OpenTable(LuaTable table, boolean isList, long missing, @Nullable OpenTable outer) {
            this.table = table;
            this.isList = isList;
            this.missing = missing;
            this.outer = outer;
        }

        /**
         * The stack slots that the C library uses for this table: the table itself, and a key whose value is still to
         * come.
         */
        int stackSlots() {
            return isList || hasKey ? 2 : 1;
        }

        void put(@Nullable Object value) {
            if (isList) {
                table.setAt(++count, value);
                missing--;
            } else if (hasKey) {
                table.set(key, value);
                hasKey = false;
                missing--;
            } else {
                key = value;
                hasKey = true;
            }
        }
    }

    private final Call call;
    private final byte[] input;
    private int at;
    private @Nullable OpenTable inner;
    /** Whether the item just read is the header of a non-empty table, whose values come next. */
    private boolean isOpened;

    MessagePackReader(Call call, byte[] input, int from) {
        this.call = call;
        this.input = input;
        this.at = from;
    }

    boolean isAtEnd() {
        return at == input.length;
    }

    int position() {
        return at;
    }

    /**
     * Decodes the next value.
     *
     * @param before the stack slots that the C library would already be using
     */
    @Nullable
    Object read(int before) {
        int stackSlots = before;
        while (true) {
            call.spend(1);
            Library.checkStack(call, stackSlots + 1, TOO_MANY);
            isOpened = false;
            Object value = item(stackSlots);
            OpenTable open = inner;
            if (isOpened && open != null) {
                stackSlots += open.stackSlots();
                continue;
            }
            while (open != null) {
                stackSlots -= open.stackSlots();
                open.put(value);
                if (open.missing > 0) {
                    stackSlots += open.stackSlots();
                    break;
                }
                value = open.table;
                open = open.outer;
                inner = open;
            }
            if (open == null) {
                return value;
            }
        }
    }

    private @Nullable Object item(int stackSlots) {
        int head = (int) unsigned(1);
        if (head < 0x80 || head >= 0xE0) {
            return (double) (byte) head;
        }
        if (head < 0x90) {
            return open(false, head & 0xF, stackSlots);
        }
        if (head < 0xA0) {
            return open(true, head & 0xF, stackSlots);
        }
        if (head < 0xC0) {
            return string(head & 0x1F);
        }
        return switch (head) {
            case 0xC0 -> null;
            case 0xC2 -> false;
            case 0xC3 -> true;
            case 0xCA -> (double) Float.intBitsToFloat((int) unsigned(Float.BYTES));
            case 0xCB -> Double.longBitsToDouble(unsigned(Double.BYTES));
            case 0xCC -> (double) unsigned(Byte.BYTES);
            case 0xCD -> (double) unsigned(Short.BYTES);
            case 0xCE -> (double) unsigned(Integer.BYTES);
            // Redis reads an unsigned 64-bit integer as a signed one.
            case 0xCF, 0xD3 -> (double) unsigned(Long.BYTES);
            case 0xD0 -> (double) (byte) unsigned(Byte.BYTES);
            case 0xD1 -> (double) (short) unsigned(Short.BYTES);
            case 0xD2 -> (double) (int) unsigned(Integer.BYTES);
            case 0xD9 -> string(unsigned(Byte.BYTES));
            case 0xDA -> string(unsigned(Short.BYTES));
            case 0xDB -> string(unsigned(Integer.BYTES));
            case 0xDC -> open(true, unsigned(Short.BYTES), stackSlots);
            case 0xDD -> open(true, unsigned(Integer.BYTES), stackSlots);
            case 0xDE -> open(false, unsigned(Short.BYTES), stackSlots);
            case 0xDF -> open(false, unsigned(Integer.BYTES), stackSlots);
            default -> throw call.error("Bad data format in input.");
        };
    }

    private LuaTable open(boolean isList, long size, int stackSlots) {
        if (isList) {
            Library.checkStack(call, stackSlots + 2, "in function mp_decode_to_lua_array");
        }
        LuaTable table = call.newTable();
        if (size > 0) {
            inner = new OpenTable(table, isList, size, inner);
            isOpened = true;
        }
        return table;
    }

    private LuaString string(long length) {
        if (length > input.length - at) {
            throw missingBytes();
        }
        int from = at;
        at += (int) length;
        return call.newString(input, from, (int) length);
    }

    private long unsigned(int length) {
        if (length > input.length - at) {
            throw missingBytes();
        }
        long value = 0;
        for (int i = 0; i < length; i++) {
            value = (value << Byte.SIZE) | (input[at++] & 0xFF);
        }
        return value;
    }

    private LuaError missingBytes() {
        return call.error("Missing bytes in input.");
    }
}
