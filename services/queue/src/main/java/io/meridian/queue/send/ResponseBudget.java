// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import io.meridian.engine.budget.Backlog;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Bounds the memory of the response bodies that a node is receiving or has yet to store, in total and for each
 * database. Thread-safe.
 *
 * <p>Beyond a bound, responses stop reading until memory is released. The oldest one goes on, or else responses that
 * are all incomplete would wait for each other. So a database can exceed its share by one body. That excess does
 * not count against the node, because a single large response would otherwise pause all other databases.
 *
 * <p>Slow receivers could hold the whole budget until their timeouts. So while another database waits for the node's
 * memory, a database with a slow response has all its responses cut: its paused ones only wait behind the slow one.
 */
final class ResponseBudget {
    private static final int DATABASE_SHARE = 4;

    private final long limitBytes;
    private final long shareBytes;
    private final Backlog backlog;
    // Unlike the node's usage, it includes what exceeds the shares.
    private long allBytes;
    private final Usage node = new Usage();
    private final Map<String, Usage> databases = new HashMap<>();

    /** The paused responses that their own database's share would let read. */
    private final Set<Reservation> waitingForNode = new HashSet<>();

    private static final class Usage {
        final SequencedSet<Reservation> byAge = new LinkedHashSet<>();
        long bytes;
    }

    ResponseBudget(long limitBytes, NodeBudget budget) {
        this.backlog = new Backlog(budget, Use.DELIVERIES);
        this.limitBytes = limitBytes;
        this.shareBytes = limitBytes / DATABASE_SHARE;
    }

    /**
     * Opens an empty reservation.
     *
     * @param resume runs under the budget's lock, on any thread, when a paused response may read again
     * @param cut runs in the same way when the response must end, so that its memory is released
     */
    synchronized Reservation open(String database, Runnable resume, Runnable cut) {
        Reservation reservation =
                new Reservation(database, databases.computeIfAbsent(database, _ -> new Usage()), resume, cut);
        reservation.usage.byAge.add(reservation);
        node.byAge.add(reservation);
        return reservation;
    }

    /** The memory of one response. */
    final class Reservation {
        private final String database;
        private final Usage usage;
        private final Runnable resume;
        private final Runnable cut;
        private long bytes;
        private boolean isPaused;

        private Reservation(String database, Usage usage, Runnable resume, Runnable cut) {
            this.database = database;
            this.usage = usage;
            this.resume = resume;
            this.cut = cut;
        }

        /** Records the memory that the response now holds, and returns whether it may go on reading. */
        boolean resize(long newBytes) {
            synchronized (ResponseBudget.this) {
                charge(newBytes);
                return pauseOrResume();
            }
        }

        boolean isPaused() {
            synchronized (ResponseBudget.this) {
                return isPaused;
            }
        }

        /** Cuts the responses of this slow one's database if another database waits for the node's memory. */
        void yieldIfNeeded() {
            synchronized (ResponseBudget.this) {
                if (waitingForNode.stream().anyMatch(other -> !other.database.equals(database))) {
                    usage.byAge.forEach(own -> own.cut.run());
                }
            }
        }

        void release() {
            synchronized (ResponseBudget.this) {
                if (!node.byAge.remove(this)) {
                    return;
                }
                charge(0);
                waitingForNode.remove(this);
                usage.byAge.remove(this);
                if (usage.byAge.isEmpty()) {
                    databases.remove(database);
                }
                for (Reservation other : node.byAge) {
                    if (other.isPaused && other.pauseOrResume()) {
                        other.resume.run();
                    }
                }
            }
        }

        private void charge(long newBytes) {
            node.bytes -= Math.min(usage.bytes, shareBytes);
            usage.bytes += newBytes - bytes;
            node.bytes += Math.min(usage.bytes, shareBytes);
            allBytes += newBytes - bytes;
            backlog.resize(allBytes);
            bytes = newBytes;
        }

        /** Returns whether the response may read. */
        private boolean pauseOrResume() {
            boolean isWithinShare = isWithin(usage, shareBytes);
            isPaused = !isWithinShare || !isWithin(node, backlog.hasRoom() ? limitBytes : 0);
            if (isPaused && isWithinShare) {
                waitingForNode.add(this);
            } else {
                waitingForNode.remove(this);
            }
            return !isPaused;
        }

        private boolean isWithin(Usage used, long limit) {
            return used.bytes <= limit || equals(used.byAge.getFirst());
        }
    }
}
