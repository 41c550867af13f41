// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A Lua coroutine. It runs only while its resumer waits, and needs no Java thread. */
public final class Coroutine {
    public enum Status {
        SUSPENDED,
        RUNNING,
        /** Waiting for another coroutine that it resumed. */
        NORMAL,
        DEAD;

        /** The status as {@code coroutine.status} returns it. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final long BYTES = 1000;

    private final Lua lua;
    private final LuaFunction function;
    private Status status = Status.SUSPENDED;
    private boolean isStarted;
    /** The frame in which the coroutine yielded. */
    private @Nullable Frame suspended;

    public Coroutine(Lua lua, LuaFunction function) {
        lua.budget().allocate(BYTES);
        this.lua = lua;
        this.function = function;
    }

    void trace(LiveMemory live) {
        live.add(BYTES);
        live.mark(function);
        live.mark(suspended);
    }

    public Status status() {
        return status;
    }

    /**
     * Runs the coroutine until it yields or returns.
     *
     * @param values its arguments on the first resume, and the results of {@code yield} afterwards
     * @return the values that it yielded or returned
     */
    public @Nullable Object[] resume(@Nullable Object[] values) {
        if (status != Status.SUSPENDED) {
            throw new LuaError("cannot resume " + status + " coroutine");
        }
        Coroutine resumer = lua.coroutine;
        Frame saved = lua.frame;
        lua.enterJava();
        // A coroutine's frames do not link to its resumer's, so those must be kept reachable.
        lua.hold(saved);
        if (resumer != null) {
            resumer.status = Status.NORMAL;
        }
        lua.coroutine = this;
        status = Status.RUNNING;
        Status after = Status.DEAD;
        try {
            Object result = proceed(values);
            if (result instanceof Results results && results.isYield) {
                after = Status.SUSPENDED;
            }
            return Results.list(result);
        } finally {
            status = after;
            if (after == Status.DEAD) {
                suspended = null;
            }
            lua.coroutine = resumer;
            if (resumer != null) {
                resumer.status = Status.RUNNING;
            }
            lua.release();
            lua.leaveJava();
            lua.frame = saved;
        }
    }

    private @Nullable Object proceed(@Nullable Object[] values) {
        Interpreter interpreter = lua.interpreter();
        Object result;
        if (!isStarted) {
            isStarted = true;
            Frame base = Frame.ofCoroutine(lua.frame, lua.budget());
            lua.frame = base;
            result = function instanceof Closure closure
                    ? interpreter.run(closure, values, true)
                    : interpreter.callHost((HostFunction) function, values, 0, values.length);
            if (lua.frame == base) {
                return result;
            }
        } else if (suspended == null) {
            // The coroutine's function was yield itself.
            return Results.of(values);
        } else {
            result = interpreter.resume(suspended, Results.of(values));
        }
        suspended = lua.frame;
        return result;
    }
}
