// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.gateway;

import io.meridian.http.HttpException;
import io.meridian.router.budget.PerDatabaseLimit;
import io.meridian.router.budget.SharedBudget;
import io.netty.handler.codec.http.HttpResponseStatus;

/**
 * Bounds the running handlers of a node and of each database, and the large results that they hold. Request bodies
 * have their own budget. A database has no state here while none of its handlers runs. Thread-safe.
 */
final class HandlerBudget {
    static final int NODE_HANDLERS_MAX = 32_768;
    /**
     * Limit (messages): Requests to the queue's API that are running | {DATABASE_HANDLERS_MAX} per database,
     * {NODE_HANDLERS_MAX} per node | 429
     */
    static final int DATABASE_HANDLERS_MAX = 4_096;

    /** Smaller results are not counted. */
    static final int SMALL_BYTES_MAX = 16 * 1024;

    private final SharedBudget results;
    private final PerDatabaseLimit handlers = new PerDatabaseLimit(DATABASE_HANDLERS_MAX, NODE_HANDLERS_MAX);

    HandlerBudget(SharedBudget results) {
        this.results = results;
    }

    /** Admits a handler, or throws status 429. */
    Permit acquire(int database) {
        if (!handlers.tryAcquire(database, 1)) {
            throw tooMany(handlers.fitsNode(1) ? "this database" : "this node");
        }
        return new Permit(database);
    }

    private static HttpException tooMany(String whose) {
        return new HttpException(
                HttpResponseStatus.TOO_MANY_REQUESTS,
                whose + " has too many concurrent requests to the queue; nothing was applied");
    }

    /** One handler's part of the budget. The handler and the event loop take turns in using it. */
    final class Permit {
        private final int database;
        private long bytes;

        private Permit(int database) {
            this.database = database;
        }

        /** Counts the handler's largest result until it is released. Only its first large one can be refused. */
        synchronized boolean tryCharge(long resultBytes) {
            if (resultBytes <= Math.max(SMALL_BYTES_MAX, bytes)) {
                return true;
            }
            if (bytes == 0 && !results.hasRoom(database)) {
                return false;
            }
            var _ = results.acquire(database, resultBytes - bytes);
            bytes = resultBytes;
            return true;
        }

        synchronized void releaseBytes() {
            if (bytes > 0) {
                results.release(database, bytes);
                bytes = 0;
            }
        }

        void release() {
            releaseBytes();
            handlers.release(database, 1);
        }
    }
}
