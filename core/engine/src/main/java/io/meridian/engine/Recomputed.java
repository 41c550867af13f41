// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.lang.ref.SoftReference;
import java.util.function.Supplier;

/**
 * The parsed form of an argument, which the collector may discard when the heap is short. It is then parsed again.
 *
 * <p>The budgets count a waiting command by the length of its arguments, but a parsed path or pattern takes up to
 * 34 times that. Thread-safe.
 */
public final class Recomputed<T> {
    private final Supplier<T> parser;
    private volatile SoftReference<T> parsed;

    /** @param parser runs at once, so that it can refuse the argument. It must always return an equivalent result */
    public Recomputed(Supplier<T> parser) {
        this.parser = parser;
        this.parsed = new SoftReference<>(parser.get());
    }

    public T get() {
        T value = parsed.get();
        if (value == null) {
            value = parser.get();
            parsed = new SoftReference<>(value);
        }
        return value;
    }
}
