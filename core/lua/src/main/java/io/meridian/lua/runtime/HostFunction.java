// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import org.jspecify.annotations.Nullable;

/** A function written in Java. It must not keep its {@link Call} after returning. */
public abstract non-sealed class HostFunction extends LuaFunction {
    /** The body of a host function written as a lambda. */
    @FunctionalInterface
    public interface Body {
        /** See {@link HostFunction#call}. */
        @Nullable
        Object call(Call call);
    }

    public static HostFunction of(Body body) {
        return new HostFunction() {
            @Override
            protected @Nullable Object call(Call call) {
                return body.call(call);
            }
        };
    }

    /**
     * Marks the values that the function keeps between calls. A function that keeps any must return false from
     * {@link #isLibraryFunction}.
     */
    protected void trace(LiveMemory live) {}

    /** Whether the function may belong to a library, as opposed to being created by one script. */
    protected boolean isLibraryFunction() {
        return true;
    }

    /**
     * Runs the function.
     *
     * @return a single Lua value ({@code null} is nil), or {@link Results} for zero or several
     * @throws LuaError as created by {@link Call#error} and {@link Call#badArgument}
     */
    protected abstract @Nullable Object call(Call call);
}
