// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import org.jspecify.annotations.Nullable;

/**
 * One invocation of a {@link HostFunction}: its arguments, numbered from 1 as in Lua, and access to the interpreter.
 *
 * <p>The argument accessors apply Lua's own checks and messages: {@code bad argument #1 to 'rep' (number expected, got
 * nil)}. A function must charge for large allocations or scans up front, with {@link #newBytes}, {@link #newTable} or
 * {@link #spend}.
 */
public final class Call {
    private static final int MESSAGE_COPIES = 4;

    private final Lua lua;
    private final @Nullable Object[] values;
    private final int start;
    private final int count;

    Call(Lua lua, @Nullable Object[] values, int start, int count) {
        this.lua = lua;
        this.values = values;
        this.start = start;
        this.count = count;
    }

    public Lua lua() {
        return lua;
    }

    /** The number of arguments, including nil ones. */
    public int count() {
        return count;
    }

    /** An argument, unchecked; {@code null} if it is nil or missing. */
    public @Nullable Object value(int number) {
        return number <= count ? values[start + number - 1] : null;
    }

    /** A new array of the arguments starting at this one. */
    public @Nullable Object[] valuesFrom(int number) {
        int length = Math.max(0, count - number + 1);
        @Nullable Object[] copy = new Object[length];
        if (length > 0) {
            System.arraycopy(values, start + number - 1, copy, 0, length);
        }
        return copy;
    }

    /** Whether an argument is nil or missing. */
    public boolean isNil(int number) {
        return value(number) == null;
    }

    /** An argument that may be nil but must be present; otherwise throws {@code value expected}. */
    public @Nullable Object any(int number) {
        if (number > count) {
            throw badArgument(number, "value expected");
        }
        return values[start + number - 1];
    }

    /** A string argument; a number is converted to a string. */
    public LuaString string(int number) {
        Object value = value(number);
        if (value instanceof LuaString string) {
            // Charged here because most functions scan the whole string.
            lua.budget().spendBytes(string.length());
            return string;
        }
        if (value instanceof Double exact) {
            return lua.text(exact);
        }
        throw badType(number, "string");
    }

    public LuaString string(int number, LuaString fallback) {
        return isNil(number) ? fallback : string(number);
    }

    /** A number argument; a numeric string is converted. */
    public double number(int number) {
        Object value = value(number);
        if (value instanceof Double exact) {
            return exact;
        }
        if (value instanceof LuaString string) {
            Double read = lua.number(string);
            if (read != null) {
                return read;
            }
        }
        throw badType(number, "number");
    }

    public double number(int number, double fallback) {
        return isNil(number) ? fallback : number(number);
    }

    /** A number argument, truncated like a C cast. */
    public long integer(int number) {
        return toInteger(number(number));
    }

    public long integer(int number, long fallback) {
        return isNil(number) ? fallback : integer(number);
    }

    /** Casts a double to 64 bits as C does on x86-64: an out-of-range value becomes the minimum. */
    public static long toInteger(double value) {
        return value >= -0x1p63 && value < 0x1p63 ? (long) value : Long.MIN_VALUE;
    }

    public LuaTable table(int number) {
        if (value(number) instanceof LuaTable table) {
            return table;
        }
        throw badType(number, "table");
    }

    public LuaFunction function(int number) {
        if (value(number) instanceof LuaFunction function) {
            return function;
        }
        throw badType(number, "function");
    }

    /** Creates the error {@code bad argument #1 to 'rep' (number expected, got nil)}. */
    public LuaError badType(int number, String expected) {
        String got = number > count ? "no value" : Lua.typeName(value(number));
        return badArgument(number, expected + " expected, got " + got);
    }

    /** Creates the error {@code bad argument #1 to 'rep' (message)}. */
    public LuaError badArgument(int number, String message) {
        chargeFor(message);
        return lua.badArgument(number, message);
    }

    /**
     * Creates an error whose message is prefixed with the calling script's position, such as {@code user_script:1: }.
     */
    public LuaError error(String message) {
        chargeFor(message);
        return new LuaError(lua.position(1) + message);
    }

    /** Charges for a message, which is held both as a Java string and as bytes with the position prefix. */
    private void chargeFor(String message) {
        lua.budget().allocate(MESSAGE_COPIES * (long) message.length());
    }

    /** Charges for steps of work before they are done. */
    public void spend(long steps) {
        lua.budget().spend(steps);
    }

    /** Charges for bytes that the caller allocates itself, including the steps to write them. */
    public void allocate(long bytes) {
        lua.budget().allocate(bytes);
    }

    /** Allocates and charges for a byte array; {@link LuaString#wrap} turns it into a string. */
    public byte[] newBytes(int length) {
        lua.budget().allocate(Lua.STRING_BYTES + length);
        return new byte[length];
    }

    /** Copies a byte range into a new string and charges for it. */
    public LuaString newString(byte[] source, int from, int length) {
        byte[] bytes = newBytes(length);
        System.arraycopy(source, from, bytes, 0, length);
        return LuaString.wrap(bytes);
    }

    public LuaTable newTable() {
        return new LuaTable(lua.budget());
    }

    /** Calls a value as a script would, honouring {@code __call}. Returns the first result, or {@code null}. */
    public @Nullable Object callForOne(@Nullable Object function, @Nullable Object... arguments) {
        @Nullable Object[] results = lua.call(function, arguments);
        return results.length == 0 ? null : results[0];
    }

    /** Calls a value as a script would, honouring {@code __call}. Returns all results. */
    public @Nullable Object[] callForAll(@Nullable Object function, @Nullable Object... arguments) {
        return lua.call(function, arguments);
    }

    /** Evaluates Lua's {@code <} operator: on numbers, on strings, or through {@code __lt}. */
    public boolean isLess(@Nullable Object left, @Nullable Object right) {
        return lua.operators().isLess(left, right);
    }

    /** Evaluates {@code container[key]} as a script would, honouring {@code __index}. */
    public @Nullable Object index(@Nullable Object container, @Nullable Object key) {
        return lua.operators().index(container, key);
    }
}
