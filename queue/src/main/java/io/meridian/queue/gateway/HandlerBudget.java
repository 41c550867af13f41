// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.gateway;

import io.meridian.http.HttpException;
import io.meridian.router.budget.SharedBudget;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.HashMap;
import java.util.Map;

/**
 * Bounds the running handlers of a node and of each database, and the large results that they hold. Request bodies
 * have their own budget. A database has no state here while none of its handlers runs. Thread-safe.
 */
final class HandlerBudget {
    static final int NODE_HANDLERS_MAX = 32_768;
    static final int DATABASE_HANDLERS_MAX = 4_096;

    /** Smaller results are not counted. */
    static final int SMALL_BYTES_MAX = 16 * 1024;

    private final SharedBudget results;
    // Guarded by the monitor.
    private final Map<Integer, Integer> handlersByDatabase = new HashMap<>();
    private int handlers;

    HandlerBudget(long resultBytesMax) {
        this.results = new SharedBudget(resultBytesMax);
    }

    /** Admits a handler, or throws status 429. */
    synchronized Permit acquire(int database) {
        if (handlers >= NODE_HANDLERS_MAX) {
            throw tooMany("this node");
        }
        if (handlersByDatabase.getOrDefault(database, 0) >= DATABASE_HANDLERS_MAX) {
            throw tooMany("this database");
        }
        handlers++;
        handlersByDatabase.merge(database, 1, Integer::sum);
        return new Permit(database);
    }

    private synchronized void releaseHandler(int database) {
        handlers--;
        handlersByDatabase.computeIfPresent(database, (_, count) -> count == 1 ? null : count - 1);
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
            releaseHandler(database);
        }
    }
}
