// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import java.util.Locale;

/**
 * What a producer publishes: messages with consecutive numbers.
 *
 * @param concurrency how many requests may be unanswered
 * @param intervalMillis the time between the starts of two requests; 0 for as fast as possible
 * @param dueMillis when the first message is due, by the wall clock; 0 for no delay
 * @param spanMillis how much later the last one is due
 * @param isRetried whether a failed request is repeated, with the same deduplication id
 */
record Load(
        int first,
        int count,
        int batch,
        int concurrency,
        int bodyBytes,
        int intervalMillis,
        long dueMillis,
        long spanMillis,
        boolean isRetried) {
    /** The number of single publishes at once, and of deliveries at once. */
    static final int CONCURRENCY = 50;

    static final int BODY_BYTES = 1024;

    private static final int BATCH = 100;
    private static final int BATCHES_AT_ONCE = 4;

    static Load singly(int count) {
        return paced(count, 0);
    }

    static Load paced(int count, int intervalMillis) {
        return new Load(0, count, 1, CONCURRENCY, BODY_BYTES, intervalMillis, 0, 0, false);
    }

    static Load retried(int count) {
        return new Load(0, count, 1, CONCURRENCY, BODY_BYTES, 0, 0, 0, true);
    }

    static Load batched(int first, int count) {
        return new Load(first, count, BATCH, BATCHES_AT_ONCE, BODY_BYTES, 0, 0, 0, false);
    }

    static Load delayed(int count, int bodyBytes, long dueMillis, long spanMillis) {
        return new Load(0, count, BATCH, BATCHES_AT_ONCE, bodyBytes, 0, dueMillis, spanMillis, false);
    }

    /** The argument of the producer's command {@code publish}. */
    String json(String url) {
        return String.format(
                Locale.ROOT,
                """
            {"url": "%s", "first": %d, "count": %d, "batch": %d, "concurrency": %d, "bodyBytes": %d, \
            "intervalMillis": %d, "dueMillis": %d, "spanMillis": %d, "isRetried": %b}""",
                url,
                first,
                count,
                batch,
                concurrency,
                bodyBytes,
                intervalMillis,
                dueMillis,
                spanMillis,
                isRetried);
    }
}
