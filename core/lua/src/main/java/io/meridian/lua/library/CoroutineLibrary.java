// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library;

import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.Closure;
import io.meridian.lua.runtime.Coroutine;
import io.meridian.lua.runtime.HostFunction;
import io.meridian.lua.runtime.LiveMemory;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaError;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.LuaTable;
import io.meridian.lua.runtime.Results;

/** The {@code coroutine} library. */
public final class CoroutineLibrary {
    private CoroutineLibrary() {}

    /** Adds the table to the interpreter's globals. */
    public static void install(Lua lua) {
        LuaTable functions = new LuaTable(lua.budget());
        functions.set("create", HostFunction.of(CoroutineLibrary::create));
        functions.set("resume", HostFunction.of(CoroutineLibrary::resume));
        functions.set("running", HostFunction.of(call -> call.lua().runningCoroutine()));
        functions.set("status", HostFunction.of(CoroutineLibrary::status));
        functions.set("wrap", HostFunction.of(CoroutineLibrary::wrap));
        functions.set("yield", HostFunction.of(CoroutineLibrary::yieldValues));
        functions.makeReadOnly();
        lua.globals().set("coroutine", functions);
    }

    private static Coroutine create(Call call) {
        if (call.value(1) instanceof Closure closure) {
            return new Coroutine(call.lua(), closure);
        }
        throw call.badArgument(1, "Lua function expected");
    }

    private static Coroutine coroutine(Call call) {
        if (call.value(1) instanceof Coroutine coroutine) {
            return coroutine;
        }
        throw call.badArgument(1, "coroutine expected");
    }

    private static Object resume(Call call) {
        Coroutine coroutine = coroutine(call);
        try {
            return Results.ofSuccess(coroutine.resume(call.valuesFrom(2)));
        } catch (LuaError e) {
            return Results.of(false, e.value());
        }
    }

    private static LuaString status(Call call) {
        return LuaString.of(coroutine(call).status().toString());
    }

    private static HostFunction wrap(Call call) {
        return new Wrapped(create(call));
    }

    /** The function that {@code coroutine.wrap} returns. */
    private static final class Wrapped extends HostFunction {
        private final Coroutine coroutine;

        Wrapped(Coroutine coroutine) {
            this.coroutine = coroutine;
        }

        @Override
        protected void trace(LiveMemory live) {
            live.mark(coroutine);
        }

        @Override
        protected boolean isLibraryFunction() {
            return false;
        }

        @Override
        protected Object call(Call call) {
            try {
                return Results.of(coroutine.resume(call.valuesFrom(1)));
            } catch (LuaError e) {
                if (e.value() instanceof LuaString || e.value() instanceof Double) {
                    throw call.error(String.valueOf(e.value()));
                }
                throw e;
            }
        }
    }

    private static Results yieldValues(Call call) {
        call.allocate((long) Long.BYTES * call.count());
        return Results.ofYield(call.valuesFrom(1));
    }
}
