// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library.common;

import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.HostFunction;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaTable;

/** Functions shared by all libraries. */
public final class Library {
    /** The maximum number of values on a C function's stack, including its arguments. */
    public static final int STACK_MAX = 8000;

    private static final long NAN_BITS = 0xFFF8000000000000L;

    private Library() {}

    /** Adds a function to a library's table. */
    public static void add(LuaTable library, String name, HostFunction.Body body) {
        library.set(name, HostFunction.of(body));
    }

    /** Installs a library as a global. The table is read-only, because the next script would see any change. */
    public static void publish(Lua lua, String name, LuaTable library) {
        library.makeReadOnly();
        lua.globals().set(name, library);
    }

    /** Rejects more results than a C function could return. */
    public static void checkStack(Call call, long values, String message) {
        if (values > STACK_MAX) {
            throw call.error("stack overflow (" + message + ")");
        }
    }

    /** Casts a double to unsigned 64 bits as C does on x86-64; a negative value keeps its two's complement bits. */
    public static long toUnsigned(double value) {
        if (value >= 0x1p63) {
            return value < 0x1p64 ? (long) (value - 0x1p63) ^ Long.MIN_VALUE : 0;
        }
        return Call.toInteger(value);
    }

    /** The bits of a double. Every NaN maps to the bits of 0/0 on x86-64, which differ from the JVM's canonical NaN. */
    public static long bitsOf(double value) {
        return Double.isNaN(value) ? NAN_BITS : Double.doubleToLongBits(value);
    }

    /** An argument cast to a C {@code int}: its low 32 bits. */
    public static int integer(Call call, int number) {
        return (int) call.integer(number);
    }

    /** An optional argument cast to a C {@code int}. */
    public static int integer(Call call, int number, int fallback) {
        return (int) call.integer(number, fallback);
    }
}
