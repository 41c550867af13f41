// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.lang.ref.SoftReference;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parsed form of an argument, which the collector may discard when the heap is short. It is then parsed again.
 *
 * <p>The budgets count a waiting command by the length of its arguments, but a parsed path or pattern takes up to
 * 34 times that. Thread-safe.
 */
public final class Recomputed<T> {
    /** A longer argument is only checked when it arrives, and parsed once its command has the memory. */
    public static final int EAGER_BYTES_MAX = 16 << 10;

    private final Supplier<T> parser;
    private final long heapBytes;
    private volatile SoftReference<@Nullable T> parsed;

    /** @param parser runs at once, so that it can refuse the argument. It must always return an equivalent result */
    public Recomputed(Supplier<T> parser) {
        this(parser, 0, parser.get());
    }

    private Recomputed(Supplier<T> parser, long heapBytes, @Nullable T value) {
        this.parser = parser;
        this.heapBytes = heapBytes;
        this.parsed = new SoftReference<>(value);
    }

    /** Parses at the first use. The caller has checked the argument, so the parser must not refuse it. */
    public static <T> Recomputed<T> lazy(long heapBytes, Supplier<T> parser) {
        return new Recomputed<>(parser, heapBytes, null);
    }

    /** First reports the heap that a lazy argument takes to {@code memory}, which may throw. */
    public T get(LongConsumer memory) {
        if (heapBytes > 0) {
            memory.accept(heapBytes);
        }
        return get();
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
