// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import org.jspecify.annotations.Nullable;

/** The results of a function that returns anything but exactly one value. */
public final class Results {
    public static final Results NONE = new Results(new Object[0], false);

    final @Nullable Object[] values;
    /** Whether the running coroutine is yielding these values. */
    final boolean isYield;

    private Results(@Nullable Object[] values, boolean isYield) {
        this.values = values;
        this.isYield = isYield;
    }

    /** Wraps the array without copying it. */
    public static Results of(@Nullable Object... values) {
        return new Results(values, false);
    }

    /** The results of a successful protected call: true, followed by the function's results. */
    public static Results ofSuccess(@Nullable Object[] results) {
        @Nullable Object[] all = new Object[results.length + 1];
        all[0] = true;
        System.arraycopy(results, 0, all, 1, results.length);
        return of(all);
    }

    public static Results ofYield(@Nullable Object[] values) {
        return new Results(values, true);
    }

    static @Nullable Object[] list(@Nullable Object result) {
        return result instanceof Results results ? results.values : new Object[] {result};
    }

    static @Nullable Object first(@Nullable Object result) {
        if (result instanceof Results results) {
            return results.values.length == 0 ? null : results.values[0];
        }
        return result;
    }
}
