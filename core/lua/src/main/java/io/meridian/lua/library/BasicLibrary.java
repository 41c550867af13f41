// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library;

import io.meridian.lua.compiler.LuaCompiler;
import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.HostFunction;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaError;
import io.meridian.lua.runtime.LuaFunction;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.LuaTable;
import io.meridian.lua.runtime.LuaUserdata;
import io.meridian.lua.runtime.Results;
import io.meridian.lua.runtime.TableIterator;
import java.io.ByteArrayOutputStream;
import org.jspecify.annotations.Nullable;

/** The global functions that Redis exposes to scripts, from {@code assert} to {@code xpcall}. */
public final class BasicLibrary {
    /** {@code unpack} rejects this many values or more. */
    private static final int UNPACKED_MAX = 8000;

    private static final LuaString METATABLE = LuaString.of("__metatable");
    private static final LuaString TO_STRING = LuaString.of("__tostring");
    private static final LuaString ERR = LuaString.of("err");
    private static final LuaString ERROR_IN_HANDLER = LuaString.of("error in error handling");
    private static final int BASE_MIN = 2;
    private static final int BASE_MAX = 36;
    private static final int DECIMAL = 10;

    private BasicLibrary() {}

    /** Adds these functions to the interpreter's globals. */
    public static void install(Lua lua) {
        LuaTable globals = lua.globals();
        globals.set("_G", globals);
        globals.set("_VERSION", LuaString.of("Lua 5.1"));
        globals.set("assert", HostFunction.of(BasicLibrary::assertTrue));
        globals.set("collectgarbage", HostFunction.of(BasicLibrary::collectGarbage));
        globals.set("error", HostFunction.of(BasicLibrary::error));
        globals.set("gcinfo", HostFunction.of(_ -> 0.0));
        globals.set("getmetatable", HostFunction.of(BasicLibrary::metatable));
        globals.set("ipairs", HostFunction.of(call -> Results.of(TableIterator.LIST, call.table(1), 0.0)));
        globals.set("load", HostFunction.of(BasicLibrary::load));
        globals.set("loadstring", HostFunction.of(BasicLibrary::loadString));
        globals.set("next", TableIterator.KEYS);
        globals.set("pairs", HostFunction.of(call -> Results.of(TableIterator.KEYS, call.table(1), null)));
        globals.set("pcall", HostFunction.of(BasicLibrary::protectedCall));
        globals.set("rawequal", HostFunction.of(call -> call.lua().operators().isRawEqual(call.any(1), call.any(2))));
        globals.set("rawget", HostFunction.of(call -> call.table(1).get(call.any(2))));
        globals.set("rawset", HostFunction.of(BasicLibrary::rawSet));
        globals.set("select", HostFunction.of(BasicLibrary::select));
        globals.set("setmetatable", HostFunction.of(BasicLibrary::setMetatable));
        globals.set("tonumber", HostFunction.of(BasicLibrary::toNumber));
        globals.set("tostring", HostFunction.of(BasicLibrary::toLuaString));
        globals.set("type", HostFunction.of(call -> LuaString.of(Lua.typeName(call.any(1)))));
        globals.set("unpack", HostFunction.of(BasicLibrary::unpack));
        globals.set("xpcall", HostFunction.of(BasicLibrary::protectedCallWithHandler));
    }

    private static @Nullable Object assertTrue(Call call) {
        if (Lua.isTrue(call.any(1))) {
            return Results.of(call.valuesFrom(1));
        }
        throw call.error(call.string(2, LuaString.of("assertion failed!")).toString());
    }

    /** Always reports zero: actual memory use differs between replicas. */
    private static @Nullable Object collectGarbage(Call call) {
        String option = call.string(1, LuaString.of("collect")).toString();
        return switch (option) {
            case "collect", "stop", "restart", "count", "setpause", "setstepmul" -> 0.0;
            case "step" -> false;
            default -> throw call.badArgument(1, "invalid option '" + option + "'");
        };
    }

    private static Object error(Call call) {
        Object value = call.value(1);
        long level = call.integer(2, 1);
        if (level > 0 && (value instanceof LuaString || value instanceof Double)) {
            byte[] position = LuaString.of(call.lua().position((int) Math.min(level, Integer.MAX_VALUE)))
                    .bytes();
            LuaString message = call.string(1);
            byte[] all = call.newBytes(position.length + message.length());
            System.arraycopy(position, 0, all, 0, position.length);
            System.arraycopy(message.bytes(), 0, all, position.length, message.length());
            value = LuaString.wrap(all);
        }
        throw new LuaError(value);
    }

    private static @Nullable Object metatable(Call call) {
        LuaTable metatable = call.lua().metatable(call.any(1));
        if (metatable == null) {
            return null;
        }
        Object protectedValue = metatable.get(METATABLE);
        return protectedValue == null ? metatable : protectedValue;
    }

    private static Object setMetatable(Call call) {
        LuaTable table = call.table(1);
        if (call.count() < 2 || (!call.isNil(2) && !(call.value(2) instanceof LuaTable))) {
            throw call.badArgument(2, "nil or table expected");
        }
        LuaTable old = table.metatable();
        if (old != null && old.get(METATABLE) != null) {
            throw call.error("cannot change a protected metatable");
        }
        table.metatable((LuaTable) call.value(2));
        return table;
    }

    private static @Nullable Object load(Call call) {
        LuaFunction reader = call.function(1);
        String name = call.string(2, LuaString.of("=(load)")).toString();
        ByteArrayOutputStream source = new ByteArrayOutputStream();
        while (true) {
            Object part;
            try {
                part = call.callForOne(reader);
            } catch (LuaError e) {
                return Results.of(null, e.value());
            }
            if (part == null || part.equals(LuaString.EMPTY)) {
                return compile(call, LuaString.wrap(source.toByteArray()), name);
            }
            LuaString string;
            switch (part) {
                case LuaString text -> string = text;
                case Double number -> string = call.lua().text(number);
                default -> {
                    return Results.of(
                            null,
                            call.error("reader function must return a string").value());
                }
            }
            call.allocate(string.length());
            source.writeBytes(string.bytes());
        }
    }

    private static @Nullable Object loadString(Call call) {
        LuaString source = call.string(1);
        return compile(call, source, call.string(2, source).toString());
    }

    private static @Nullable Object compile(Call call, LuaString source, String name) {
        // A compiled program is many times the size of its source. Never refunding that memory also bounds the time a
        // script can spend compiling.
        call.lua().budget().allocatePermanently(source.length() * 100L);
        try {
            return call.lua().load(LuaCompiler.compile(source, name));
        } catch (LuaError e) {
            return Results.of(null, e.value());
        }
    }

    private static Object rawSet(Call call) {
        LuaTable table = call.table(1);
        call.any(2);
        table.set(call.value(2), call.any(3));
        return table;
    }

    private static Object select(Call call) {
        if (call.value(1) instanceof LuaString string && string.length() > 0 && string.byteAt(0) == '#') {
            return (double) (call.count() - 1);
        }
        long from = call.integer(1);
        if (from < 0) {
            from += call.count();
        }
        if (from < 1) {
            throw call.badArgument(1, "index out of range");
        }
        return Results.of(call.valuesFrom((int) Math.min(from + 1, call.count() + 1L)));
    }

    private static @Nullable Object toNumber(Call call) {
        long base = call.integer(2, DECIMAL);
        if (base == DECIMAL) {
            Object value = call.any(1);
            return call.lua().operators().number(value);
        }
        LuaString text = call.string(1);
        if (base < BASE_MIN || base > BASE_MAX) {
            throw call.badArgument(2, "base out of range");
        }
        call.spend(text.length());
        return RadixNumbers.parse(text, (int) base);
    }

    private static @Nullable Object toLuaString(Call call) {
        Object value = call.any(1);
        Object handler = call.lua().operators().metamethod(value, TO_STRING);
        if (handler != null) {
            return call.callForOne(handler, value);
        }
        return switch (value) {
            case null -> LuaString.of("nil");
            case LuaString string -> string;
            case Double number -> call.lua().text(number);
            case Boolean _, LuaUserdata _ -> LuaString.of(value.toString());
            default -> call.lua().identityString(value);
        };
    }

    private static Object unpack(Call call) {
        LuaTable table = call.table(1);
        long first = (int) call.integer(2, 1);
        long last = call.isNil(3) ? table.length() : (int) call.integer(3);
        if (first > last) {
            return Results.NONE;
        }
        long count = last - first + 1;
        if (count >= UNPACKED_MAX) {
            throw call.error("too many results to unpack");
        }
        call.allocate(count * Long.BYTES);
        @Nullable Object[] values = new Object[(int) count];
        for (int at = 0; at < values.length; at++) {
            values[at] = table.getAt((int) (first + at));
        }
        return Results.of(values);
    }

    /**
     * Redis' variant of pcall: if the error is a table with an {@code err} field, as command errors are, the
     * script gets that field instead of the table.
     */
    private static Object protectedCall(Call call) {
        // Called without arguments, Redis ends up calling a value that it pushed itself.
        Object function = call.count() == 0 ? (Object) true : call.value(1);
        try {
            return Results.ofSuccess(call.callForAll(function, call.valuesFrom(2)));
        } catch (LuaError e) {
            if (e.value() instanceof LuaTable table) {
                Object text = table.get(ERR);
                // As in Redis, an err field that is not a string is returned after the table.
                return text instanceof LuaString || text instanceof Double
                        ? Results.of(false, text)
                        : Results.of(false, table, text);
            }
            return Results.of(false, e.value());
        }
    }

    private static Object protectedCallWithHandler(Call call) {
        if (call.count() < 2) {
            throw call.badArgument(2, "value expected");
        }
        try {
            return Results.ofSuccess(call.callForAll(call.value(1)));
        } catch (LuaError e) {
            try {
                return Results.of(false, call.callForOne(call.value(2), e.value()));
            } catch (LuaError inHandler) {
                return Results.of(false, ERROR_IN_HANDLER);
            }
        }
    }
}
