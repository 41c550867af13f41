// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.gateway;

import io.meridian.http.HttpException;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.HashMap;
import java.util.Map;

/**
 * Bounds the running handlers of a node, and the large results that they hold. A database gets an eighth of each, and
 * has no state here while none of its handlers runs. Request bodies have their own budget. Thread-safe.
 */
final class HandlerBudget {
    static final int HANDLERS_MAX = 32_768;
    static final int DATABASE_DIVISOR = 8;

    /** Smaller results are not counted. */
    static final int SMALL_BYTES_MAX = 16 * 1024;

    private final long bytesMax;
    // Guarded by the monitor.
    private final Use total = new Use();
    private final Map<Integer, Use> databases = new HashMap<>();

    private static final class Use {
        int handlers;
        long bytes;
    }

    HandlerBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Admits a handler, or throws status 429. */
    synchronized Permit acquire(int database) {
        if (total.handlers >= HANDLERS_MAX) {
            throw tooMany("this node");
        }
        Use use = databases.computeIfAbsent(database, _ -> new Use());
        if (use.handlers >= HANDLERS_MAX / DATABASE_DIVISOR) {
            throw tooMany("this database");
        }
        use.handlers++;
        total.handlers++;
        return new Permit(database, use);
    }

    private static HttpException tooMany(String whose) {
        return new HttpException(
                HttpResponseStatus.TOO_MANY_REQUESTS,
                whose + " has too many concurrent requests to the queue; nothing was applied");
    }

    /** One handler's part of the budget. */
    final class Permit {
        private final int database;
        private final Use use;
        private long bytes;
        private boolean isReleased;

        private Permit(int database, Use use) {
            this.database = database;
            this.use = use;
        }

        /** Counts a result until {@link #release}. It is refused only if other handlers have used up the budget. */
        boolean tryCharge(long resultBytes) {
            if (resultBytes <= SMALL_BYTES_MAX) {
                return true;
            }
            synchronized (HandlerBudget.this) {
                if (use.bytes - bytes >= bytesMax / DATABASE_DIVISOR || total.bytes - bytes >= bytesMax) {
                    return false;
                }
                // A streamed response reads its later pages after the handler has returned, one at a time.
                add(isReleased ? 0 : resultBytes);
                return true;
            }
        }

        private void add(long delta) {
            bytes += delta;
            use.bytes += delta;
            total.bytes += delta;
        }

        void releaseBytes() {
            synchronized (HandlerBudget.this) {
                add(-bytes);
            }
        }

        void release() {
            synchronized (HandlerBudget.this) {
                isReleased = true;
                add(-bytes);
                total.handlers--;
                if (--use.handlers == 0) {
                    databases.remove(database);
                }
            }
        }
    }
}
