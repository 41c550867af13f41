// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library.json;

import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.LuaTable;

/** The settings of one {@code cjson} instance; {@code cjson.new} creates more. */
final class JsonSettings {
    /** How to encode infinity and NaN, which JSON lacks. */
    enum InvalidNumbers {
        REFUSED,
        WRITTEN,
        WRITTEN_AS_NULL
    }

    /** The metatable that marks a table as an array, even when it is empty. */
    final LuaTable arrayMetatable;

    boolean isSparseConverted;
    int sparseRatio;
    int sparseSafe;
    int encodeDepthMax;
    int decodeDepthMax;
    int precision;
    boolean isBufferKept;
    InvalidNumbers encodedInvalidNumbers = InvalidNumbers.REFUSED;
    boolean isInvalidNumberDecoded;
    boolean marksArrays;

    JsonSettings(LuaTable arrayMetatable) {
        this.arrayMetatable = arrayMetatable;
        reset();
    }

    /** Restores the defaults. */
    void reset() {
        isSparseConverted = false;
        sparseRatio = 2;
        sparseSafe = 10;
        encodeDepthMax = 1000;
        decodeDepthMax = 1000;
        precision = 14;
        isBufferKept = true;
        encodedInvalidNumbers = InvalidNumbers.REFUSED;
        isInvalidNumberDecoded = true;
        marksArrays = false;
    }

    /** Reads a bounded integer argument; if it is missing, returns the current setting. */
    static int integer(Call call, int number, int current, int min, int max) {
        if (call.isNil(number)) {
            return current;
        }
        int value = (int) call.integer(number);
        if (value < min || value > max) {
            throw call.badArgument(1, "expected integer between " + min + " and " + max);
        }
        return value;
    }

    /** Reads true, false, "on" or "off"; if the argument is missing, returns the current setting. */
    static boolean toggle(Call call, int number, boolean current) {
        return switch (call.value(number)) {
            case null -> current;
            case Boolean value -> value;
            default ->
                switch (call.string(number).toString()) {
                    case "on" -> true;
                    case "off" -> false;
                    default -> throw unknown(call, number);
                };
        };
    }

    /** Reads true, false, "on", "off" or "null"; if the argument is missing, returns the current setting. */
    static InvalidNumbers invalidNumbers(Call call, InvalidNumbers current) {
        if (call.isNil(1)) {
            return current;
        }
        if (!(call.value(1) instanceof Boolean) && call.string(1).toString().equals("null")) {
            return InvalidNumbers.WRITTEN_AS_NULL;
        }
        return toggle(call, 1, false) ? InvalidNumbers.WRITTEN : InvalidNumbers.REFUSED;
    }

    private static RuntimeException unknown(Call call, int number) {
        return call.badArgument(number, "invalid option '" + call.string(number) + "'");
    }
}
