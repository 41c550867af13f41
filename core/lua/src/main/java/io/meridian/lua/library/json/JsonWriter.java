// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library.json;

import io.meridian.lua.library.common.ByteOutput;
import io.meridian.lua.library.common.Library;
import io.meridian.lua.library.json.JsonSettings.InvalidNumbers;
import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaError;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.LuaTable;
import io.meridian.lua.runtime.LuaUserdata;
import io.meridian.lua.text.Conversion;
import org.jspecify.annotations.Nullable;

/** {@code cjson.encode}. Nested tables are tracked in a linked list, not on the Java stack. */
final class JsonWriter {
    /** The metatable field that marks a table as an array, even when it is empty. */
    static final String LIST_MARK = "__is_cjson_array";

    private static final LuaString LIST_MARK_KEY = LuaString.of(LIST_MARK);
    private static final int OBJECT = -1;

    /** The free stack slots that the C library requires for each table. */
    private static final int STACK_FREE = 3;

    /** The escape sequence for each byte; {@code null} if the byte needs none. */
    private static final @Nullable String[] ESCAPES = escapes();

    /** A table that is being encoded. */
    private static final class OpenTable {
        final LuaTable table;
        /** The length of an array, or {@link #OBJECT}. */
        final int length;

        final @Nullable OpenTable outer;
        final int depth;
        /** The stack slots that the C library would be using at this table. */
        final int stackSlots;

        int index;

        @Nullable
        Object key;

        OpenTable(LuaTable table, int length, @Nullable OpenTable outer, int depth, int stackSlots) {
            this.table = table;
            this.length = length;
            this.outer = outer;
            this.depth = depth;
            this.stackSlots = stackSlots;
        }
    }

    private final Call call;
    private final JsonSettings settings;
    private final ByteOutput output;
    private @Nullable OpenTable inner;

    private JsonWriter(Call call, JsonSettings settings) {
        this.call = call;
        this.settings = settings;
        this.output = new ByteOutput(call);
    }

    static LuaString write(Call call, JsonSettings settings) {
        JsonWriter writer = new JsonWriter(call, settings);
        writer.value(call.value(1));
        OpenTable open = writer.inner;
        while (open != null) {
            writer.next(open);
            open = writer.inner;
        }
        return writer.output.toLua();
    }

    /** Writes the table's next value, or its closing bracket. */
    private void next(OpenTable open) {
        call.spend(1);
        if (open.length == OBJECT) {
            Object key = open.table.nextKey(open.key);
            if (key == null) {
                output.add('}');
                inner = open.outer;
                return;
            }
            if (open.key != null) {
                output.add(',');
            }
            open.key = key;
            key(key);
            value(open.table.get(key));
        } else if (open.index == open.length) {
            output.add(']');
            inner = open.outer;
        } else {
            if (open.index > 0) {
                output.add(',');
            }
            open.index++;
            value(open.table.getAt(open.index));
        }
    }

    private void value(@Nullable Object value) {
        switch (value) {
            case null -> output.add("null");
            case LuaUserdata _ -> output.add("null");
            case Boolean bool -> output.add(bool ? "true" : "false");
            case Double number -> number(number);
            case LuaString string -> string(string);
            case LuaTable table -> open(table);
            default -> throw cannotEncode(value, "type not supported");
        }
    }

    private void open(LuaTable table) {
        OpenTable outer = inner;
        int depth = outer == null ? 1 : outer.depth + 1;
        int stackSlots = outer == null ? 1 : outer.stackSlots + (outer.length == OBJECT ? 2 : 1);
        if (depth > settings.encodeDepthMax || stackSlots + STACK_FREE > Library.STACK_MAX) {
            throw call.error("Cannot serialise, excessive nesting (" + depth + ")");
        }
        int length = isMarked(table) ? table.length() : listLength(table);
        output.add(length == OBJECT ? '{' : '[');
        inner = new OpenTable(table, length, outer, depth, stackSlots);
    }

    private static boolean isMarked(LuaTable table) {
        LuaTable metatable = table.metatable();
        return metatable != null && Boolean.TRUE.equals(metatable.get(LIST_MARK_KEY));
    }

    /**
     * The largest key of a table whose keys are all positive integers; {@link #OBJECT} for other tables and for an
     * empty one.
     */
    private int listLength(LuaTable table) {
        int maxIndex = 0;
        int count = 0;
        for (Object key = table.nextKey(null); key != null; key = table.nextKey(key)) {
            call.spend(1);
            if (!(key instanceof Double number) || number < 1 || Math.floor(number) != number) {
                return OBJECT;
            }
            if (number > maxIndex) {
                // In C, a number beyond the int range becomes the minimum int, which makes the table an object.
                maxIndex = number <= Integer.MAX_VALUE ? number.intValue() : Integer.MIN_VALUE;
            }
            count++;
        }
        // The product overflows as in C.
        if (settings.sparseRatio > 0 && maxIndex > count * settings.sparseRatio && maxIndex > settings.sparseSafe) {
            if (!settings.isSparseConverted) {
                throw cannotEncode(table, "excessively sparse array");
            }
            return OBJECT;
        }
        return maxIndex > 0 ? maxIndex : OBJECT;
    }

    private void key(Object key) {
        switch (key) {
            case Double number -> {
                output.add('"');
                number(number);
                output.add("\":");
            }
            case LuaString string -> {
                string(string);
                output.add(':');
            }
            default -> throw cannotEncode(key, "table key must be a number or string");
        }
    }

    private void number(double number) {
        if (!Double.isFinite(number)) {
            if (settings.encodedInvalidNumbers == InvalidNumbers.REFUSED) {
                throw cannotEncode(number, "must not be NaN or Inf");
            }
            if (settings.encodedInvalidNumbers == InvalidNumbers.WRITTEN_AS_NULL) {
                output.add("null");
                return;
            }
            if (Double.isNaN(number)) {
                output.add("nan");
                return;
            }
        }
        call.lua().budget().spendFormatting(number);
        output.add(Conversion.general(number, settings.precision));
    }

    private void string(LuaString string) {
        byte[] bytes = string.bytes();
        output.add('"');
        int written = 0;
        for (int i = 0; i < bytes.length; i++) {
            String escape = ESCAPES[bytes[i] & 0xFF];
            if (escape != null) {
                output.add(bytes, written, i - written).add(escape);
                written = i + 1;
            }
        }
        output.add(bytes, written, bytes.length - written).add('"');
    }

    private LuaError cannotEncode(Object value, String reason) {
        return call.error("Cannot serialise " + Lua.typeName(value) + ": " + reason);
    }

    private static @Nullable String[] escapes() {
        @Nullable String[] escapes = new String[1 << Byte.SIZE];
        for (int i = 0; i < ' '; i++) {
            escapes[i] = String.format("\\u%04x", i);
        }
        escapes[0x7F] = "\\u007f";
        escapes['\b'] = "\\b";
        escapes['\t'] = "\\t";
        escapes['\n'] = "\\n";
        escapes['\f'] = "\\f";
        escapes['\r'] = "\\r";
        escapes['"'] = "\\\"";
        escapes['\\'] = "\\\\";
        escapes['/'] = "\\/";
        return escapes;
    }
}
