// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.produce;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Limits how many batches of one database are decompressed at once. A virtual thread is not preempted, so a tenant
 * with many connections could otherwise occupy every carrier thread. Thread-safe.
 */
final class DecompressionPermits {
    private static final int PER_DATABASE = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    // Only the databases that are decompressing or waiting to.
    private final Map<Integer, Share> shares = new ConcurrentHashMap<>();

    private record Share(Semaphore permits, int users) {}

    <T> T run(int database, Supplier<T> decompression) {
        Share share = shares.compute(
                database,
                (_, known) -> known == null
                        ? new Share(new Semaphore(PER_DATABASE, true), 1)
                        : new Share(known.permits, known.users + 1));
        share.permits.acquireUninterruptibly();
        try {
            return decompression.get();
        } finally {
            share.permits.release();
            shares.computeIfPresent(
                    database, (_, known) -> known.users == 1 ? null : new Share(known.permits, known.users - 1));
        }
    }
}
