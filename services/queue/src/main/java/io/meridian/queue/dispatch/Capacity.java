// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.dispatch;

import io.meridian.engine.budget.Backlog;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Shares a node's requests and their bytes between databases.
 *
 * <p>A request may hang for hours, so a database's share shrinks as the node fills. The last quarter of the requests is
 * reserved for databases that have none in flight.
 */
final class Capacity {
    /**
     * Limit (dispatcher): Requests in flight, per node | {queue.deliveries-max}, and
     * 1/{DeliveryParts.DESCRIPTORS_DIVISOR} of the limit on open files. A database may have {SMALL_SHARE} once half are
     * in use, and one once three quarters are | The messages are not claimed
     */
    static final int SMALL_SHARE = 8;

    /** A database may hold the node's bytes divided by this, or else a single message. */
    private static final int BYTE_SHARES = 4;

    private final int requestsMax;
    private final long limitBytes;
    private final Backlog backlog;
    private int requestsUsed;
    private long bytesUsed;
    /** The databases that hold no bytes and wait for some, oldest first, with how many each needs. */
    private final SequencedMap<Share, Long> waiting = new LinkedHashMap<>();

    Capacity(int requestsMax, long limitBytes, NodeBudget budget) {
        this.requestsMax = requestsMax;
        this.limitBytes = limitBytes;
        this.backlog = new Backlog(budget, Use.DELIVERIES);
    }

    /** What one database holds. */
    final class Share {
        private int requests;
        private long bytes;

        /** How many more requests the database may start. */
        int freeRequests() {
            int free = requestsMax - requestsUsed;
            int forAny = free - requestsMax / 2;
            int forSmall = Math.min(SMALL_SHARE - requests, free - requestsMax / 4);
            int forFirst = Math.min(1 - requests, free);
            return Math.max(0, Math.max(forAny, Math.max(forSmall, forFirst)));
        }

        /**
         * How many more bytes the database may hold.
         *
         * @param neededBytes the size of its next message, which may exceed its share if it holds no other
         */
        long freeBytes(long neededBytes) {
            // Without room in the node's budget, one message is sent at a time.
            long bytesMax = backlog.hasRoom() ? limitBytes : 0;
            Map.Entry<Share, Long> first = waiting.firstEntry();
            long taken = bytesUsed + (first == null || first.getKey().equals(this) ? 0 : first.getValue());
            long shared = Math.max(0, Math.min(bytesMax / BYTE_SHARES - bytes, bytesMax / 2 - taken));
            // One message may exceed even the node's limit, or a small heap could never send it.
            boolean fitsAlone = bytes == 0 && (taken + neededBytes <= bytesMax || taken <= bytesMax / 2);
            return fitsAlone ? Math.max(shared, neededBytes) : shared;
        }

        /**
         * Waits for bytes that other databases hold, so that those cannot take them again first.
         *
         * @param neededBytes 0 to stop waiting
         */
        void awaitBytes(long neededBytes) {
            if (neededBytes == 0 || bytes > 0) {
                waiting.remove(this);
            } else if (freeBytes(neededBytes) < neededBytes) {
                waiting.put(this, neededBytes);
            }
        }

        /** Whether another database waits for the bytes that this one holds. */
        boolean isInTheWay() {
            return bytes > 0 && !waiting.isEmpty();
        }

        void acquire(int moreRequests, long moreBytes) {
            if (moreBytes > 0) {
                waiting.remove(this);
            }
            requests += moreRequests;
            bytes += moreBytes;
            requestsUsed += moreRequests;
            bytesUsed += moreBytes;
            backlog.resize(bytesUsed);
        }

        void release(int fewerRequests, long fewerBytes) {
            acquire(-fewerRequests, -fewerBytes);
        }
    }

    Share newShare() {
        return new Share();
    }
}
