// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.script;

import io.meridian.engine.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The EVAL_RO scripts that this node is adding to the replicated script cache. These writes are rate-limited, because
 * read-only users can cause them. Safe for any thread.
 */
public final class PendingScripts {
    /** The window of the rate limit, and how long an unanswered script counts as pending. */
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long BYTES_PER_PERIOD = 1 << 20;

    /** The fixed cost of a write, in addition to its script. */
    private static final int WRITE_BYTES = 2_048;

    private final LongSupplier clock;
    private final Map<Integer, DatabaseScripts> databases = new HashMap<>();
    // Read without the lock by every EVALSHA.
    private volatile boolean isAny;

    private static final class DatabaseScripts {
        // The sending time of each script, by digest.
        final Map<Bytes, Long> sent = new TreeMap<>();
        long periodStart;
        long bytes;
    }

    /** @param clock a monotonic clock, in nanoseconds */
    public PendingScripts(LongSupplier clock) {
        this.clock = clock;
    }

    /** Whether a script should be sent now. If so, it is pending until {@link #finish}. */
    public synchronized boolean tryStart(int database, Bytes digest, int length) {
        long now = clock.getAsLong();
        DatabaseScripts scripts = databases.computeIfAbsent(database, _ -> new DatabaseScripts());
        if (scripts.bytes == 0 || now - scripts.periodStart >= PERIOD_NANOS) {
            scripts.periodStart = now;
            scripts.bytes = 0;
        }
        if (scripts.bytes + WRITE_BYTES + length > BYTES_PER_PERIOD || has(database, digest)) {
            return false;
        }
        scripts.bytes += WRITE_BYTES + length;
        scripts.sent.put(digest, now);
        isAny = true;
        return true;
    }

    public synchronized void finish(int database, Bytes digest) {
        var _ = pending(database).remove(digest);
        long now = clock.getAsLong();
        databases.values().removeIf(scripts -> scripts.sent.isEmpty() && now - scripts.periodStart >= PERIOD_NANOS);
        isAny = databases.values().stream().anyMatch(scripts -> !scripts.sent.isEmpty());
    }

    /** False if no database has a pending script. Takes no lock. */
    public boolean mayHaveAny() {
        return isAny;
    }

    public synchronized boolean hasAny(int database) {
        return !pending(database).isEmpty();
    }

    public synchronized boolean has(int database, Bytes digest) {
        return pending(database).containsKey(digest);
    }

    private Map<Bytes, Long> pending(int database) {
        Map<Bytes, Long> sent = databases.getOrDefault(database, new DatabaseScripts()).sent;
        long now = clock.getAsLong();
        sent.values().removeIf(at -> now - at >= PERIOD_NANOS);
        return sent;
    }
}
