// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import io.meridian.router.budget.SharedBudget;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Bounds the input that a node buffers for clients that keep sending without reading their replies. One created
 * database cannot use it up, see {@link SharedBudget#hasRoom}. Thread-safe.
 */
public final class InputBudget {
    private final long clientBytesMax;
    private final SharedBudget bytes;
    // Each with the database that it waits for.
    private final Map<Runnable, Integer> waiters = new ConcurrentHashMap<>();

    /** Creates a budget with one limit per client and one for all clients together. */
    public InputBudget(long clientBytesMax, long bytesMax) {
        this.clientBytesMax = clientBytesMax;
        this.bytes = SharedBudget.standalone(bytesMax);
    }

    long clientBytesMax() {
        return clientBytesMax;
    }

    long bytesMax() {
        return bytes.bytesMax();
    }

    void acquire(int database, long count) {
        var _ = bytes.acquire(database, count);
    }

    void release(int database, long count) {
        bytes.release(database, count);
        wake();
    }

    boolean isExhausted() {
        return bytes.used() >= bytes.bytesMax();
    }

    long bytes() {
        return bytes.used();
    }

    /** Whether a client that has this many bytes buffered may send more. */
    boolean hasCapacity(int database, long clientBytes) {
        return clientBytes < clientBytesMax && bytes.hasRoom(database);
    }

    /**
     * Like {@link #hasCapacity}. If only the node-wide budget is exhausted, also runs the action once, on any thread,
     * when budget becomes available. Passing the same action again in the meantime has no further effect.
     */
    boolean hasCapacityOrWait(int database, long clientBytes, Runnable action) {
        if (hasCapacity(database, clientBytes)) {
            return true;
        }
        if (clientBytes < clientBytesMax) {
            waiters.put(action, database);
            // Another thread may have just released bytes and found no waiter.
            if (bytes.hasRoom(database)) {
                wake();
            }
        }
        return false;
    }

    /** Cancels a waiting action. */
    void cancelWait(Runnable action) {
        waiters.remove(action);
    }

    private void wake() {
        if (isExhausted()) {
            return;
        }
        waiters.forEach((action, database) -> {
            if (bytes.hasRoom(database) && waiters.remove(action) != null) {
                action.run();
            }
        });
    }
}
