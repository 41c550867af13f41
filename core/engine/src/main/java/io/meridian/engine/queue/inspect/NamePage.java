// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.inspect;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The part of a list, ordered by name, that one read returns.
 *
 * <p>Each operation copies it into a record of its own, because a codec cannot resolve a type variable.
 *
 * @param next the name after which the list continues; empty at its end
 */
public record NamePage<T>(List<T> items, String next) {
    /**
     * Limit (queue-steps): Read of schedules, queues, flow-control keys or URL groups | {ITEMS_MAX} items; no further
     * one after {BYTES_MAX} | The request reads on
     */
    private static final int ITEMS_MAX = 1_000;

    private static final long BYTES_MAX = 256 << 10;

    /** Takes the first items of a lazy stream. Only the last one may exceed the page's bound in bytes. */
    public static <T> NamePage<T> of(Stream<T> all, Function<T, String> name, ToLongFunction<T> bytes) {
        Iterator<T> rest = all.iterator();
        List<T> items = new ArrayList<>();
        long total = 0;
        while (items.size() < ITEMS_MAX && total < BYTES_MAX && rest.hasNext()) {
            items.add(rest.next());
            total += bytes.applyAsLong(items.getLast());
        }
        return new NamePage<>(items, rest.hasNext() ? name.apply(items.getLast()) : "");
    }
}
