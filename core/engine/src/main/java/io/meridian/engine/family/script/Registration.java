// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.script;

import io.meridian.engine.Bytes;
import io.meridian.engine.script.FunctionLibraries.Function;
import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.LuaError;
import io.meridian.lua.runtime.LuaFunction;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.LuaTable;
import io.meridian.lua.runtime.Results;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects the functions that a library registers while its code runs (function_lua.c, luaRegisterFunction). */
final class Registration {
    private static final LuaString NAME = LuaString.of("function_name");
    private static final LuaString DESCRIPTION = LuaString.of("description");
    private static final LuaString CALLBACK = LuaString.of("callback");
    private static final LuaString FLAGS = LuaString.of("flags");
    private static final List<LuaString> NAMED = List.of(NAME, DESCRIPTION, CALLBACK, FLAGS);
    private static final List<LuaString> KNOWN_FLAGS =
            ScriptFlags.KNOWN.stream().map(LuaString::of).toList();

    /** The approximate overhead of a function beyond its name and description. */
    private static final long FUNCTION_BYTES = 256;

    private final List<Function> functions = new ArrayList<>();
    private final Map<Bytes, LuaFunction> callbacks = new TreeMap<>();

    List<Function> functions() {
        return List.copyOf(functions);
    }

    /** The callback of a function, which the library must have registered. */
    LuaFunction callback(Bytes name) {
        LuaFunction callback = callbacks.get(name);
        if (callback == null) {
            throw new LuaError(LuaString.of("the library registers other functions than before"));
        }
        return callback;
    }

    /** {@code redis.register_function}. */
    @Nullable
    Object register(Call call) {
        if (call.count() < 1 || call.count() > 2) {
            throw registrationError(call, "wrong number of arguments to redis.register_function");
        }
        if (call.count() == 2) {
            if (!isStringOrNumber(call.value(1))) {
                throw registrationError(call, "first argument to redis.register_function must be a string");
            }
            if (!(call.value(2) instanceof LuaFunction callback)) {
                throw registrationError(call, "second argument to redis.register_function must be a function");
            }
            return add(call, call.string(1), callback, Optional.empty(), List.of());
        }
        if (!(call.value(1) instanceof LuaTable named)) {
            throw registrationError(
                    call,
                    "calling redis.register_function with a single argument is only applicable to Lua table"
                            + " (representing named arguments).");
        }
        return addNamed(call, named);
    }

    private @Nullable Object addNamed(Call call, LuaTable named) {
        for (Object key = named.nextKey(null); key != null; key = named.nextKey(key)) {
            if (!(key instanceof LuaString word) || !NAMED.contains(word)) {
                throw registrationError(call, "unknown argument given to redis.register_function");
            }
        }
        Object callback = named.get(CALLBACK);
        if (callback != null && !(callback instanceof LuaFunction)) {
            throw registrationError(call, "callback argument given to redis.register_function must be a function");
        }
        Object flags = named.get(FLAGS);
        if (flags != null && !(flags instanceof LuaTable)) {
            throw registrationError(
                    call, "flags argument to redis.register_function must be a table representing function flags");
        }
        List<Bytes> flagNames = flags == null ? List.of() : flags(call, (LuaTable) flags);
        Object name = named.get(NAME);
        if (!isStringOrNumber(name)) {
            throw registrationError(call, "redis.register_function must get a function name argument");
        }
        if (callback == null) {
            throw registrationError(call, "redis.register_function must get a callback argument");
        }
        Object description = named.get(DESCRIPTION);
        return add(
                call,
                text(call, Objects.requireNonNull(name)),
                (LuaFunction) callback,
                isStringOrNumber(description)
                        ? Optional.of(Bytes.of(
                                text(call, Objects.requireNonNull(description)).bytes()))
                        : Optional.empty(),
                flagNames);
    }

    private static List<Bytes> flags(Call call, LuaTable table) {
        List<LuaString> given = new ArrayList<>();
        for (int i = 1; table.getAt(i) != null; i++) {
            if (!(table.getAt(i) instanceof LuaString flag) || !KNOWN_FLAGS.contains(flag)) {
                throw registrationError(call, "unknown flag given");
            }
            call.spend(1);
            given.add(flag);
        }
        return KNOWN_FLAGS.stream()
                .filter(given::contains)
                .map(flag -> Bytes.of(flag.bytes()))
                .toList();
    }

    private static boolean isStringOrNumber(@Nullable Object value) {
        return value instanceof LuaString || value instanceof Double;
    }

    private static LuaString text(Call call, Object value) {
        return value instanceof Double number ? call.lua().text(number) : (LuaString) value;
    }

    private @Nullable Object add(
            Call call, LuaString name, LuaFunction callback, Optional<Bytes> description, List<Bytes> flags) {
        call.spend(name.length());
        if (!LibraryHeader.isName(name.toString())) {
            throw registrationError(call, LibraryHeader.BAD_NAME);
        }
        Bytes functionName = Bytes.of(name.bytes());
        if (callbacks.containsKey(functionName)) {
            throw registrationError(call, "Function already exists in the library");
        }
        call.lua()
                .budget()
                .allocatePermanently(FUNCTION_BYTES
                        + functionName.length()
                        + description.map(Bytes::length).orElse(0));
        call.lua().retain(callback);
        functions.add(new Function(functionName, description, flags));
        callbacks.put(functionName, callback);
        return Results.NONE;
    }

    private static LuaError registrationError(Call call, String message) {
        LuaTable error = call.newTable();
        error.set("err", LuaString.of("ERR " + message));
        return new LuaError(error);
    }
}
