// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;

/**
 * Bounds the memory of the response bodies that a node is receiving or has yet to store, in total and for each
 * database. Thread-safe.
 *
 * <p>Beyond a bound, responses stop reading until memory is released. The oldest one goes on, or else responses that
 * are all incomplete would wait for each other. So a database can exceed its share by one body. That excess does
 * not count against the node, because a single large response would otherwise pause all other databases.
 */
final class ResponseBudget {
    private static final int DATABASE_SHARE = 4;

    private final long limitBytes;
    private final long shareBytes;
    private final Usage node = new Usage();
    private final Map<String, Usage> databases = new HashMap<>();

    private static final class Usage {
        final SequencedSet<Reservation> byAge = new LinkedHashSet<>();
        long bytes;
    }

    ResponseBudget(long limitBytes) {
        this.limitBytes = limitBytes;
        this.shareBytes = limitBytes / DATABASE_SHARE;
    }

    /**
     * Opens an empty reservation.
     *
     * @param resume runs under the budget's lock, on any thread, when a paused response may read again
     */
    synchronized Reservation open(String database, Runnable resume) {
        Reservation reservation =
                new Reservation(database, databases.computeIfAbsent(database, _ -> new Usage()), resume);
        reservation.usage.byAge.add(reservation);
        node.byAge.add(reservation);
        return reservation;
    }

    /** The memory of one response. */
    final class Reservation {
        private final String database;
        private final Usage usage;
        private final Runnable resume;
        private long bytes;
        private boolean isPaused;

        private Reservation(String database, Usage usage, Runnable resume) {
            this.database = database;
            this.usage = usage;
            this.resume = resume;
        }

        /** Records the memory that the response now holds, and returns whether it may go on reading. */
        boolean resize(long newBytes) {
            synchronized (ResponseBudget.this) {
                charge(newBytes);
                isPaused = !mayRead();
                return !isPaused;
            }
        }

        void release() {
            synchronized (ResponseBudget.this) {
                if (!node.byAge.remove(this)) {
                    return;
                }
                charge(0);
                usage.byAge.remove(this);
                if (usage.byAge.isEmpty()) {
                    databases.remove(database);
                }
                for (Reservation other : node.byAge) {
                    if (other.isPaused && other.mayRead()) {
                        other.isPaused = false;
                        other.resume.run();
                    }
                }
            }
        }

        private void charge(long newBytes) {
            node.bytes -= Math.min(usage.bytes, shareBytes);
            usage.bytes += newBytes - bytes;
            node.bytes += Math.min(usage.bytes, shareBytes);
            bytes = newBytes;
        }

        private boolean mayRead() {
            return isWithin(usage, shareBytes) && isWithin(node, limitBytes);
        }

        private boolean isWithin(Usage used, long limit) {
            return used.bytes <= limit || equals(used.byAge.getFirst());
        }
    }
}
