// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.local;

import io.meridian.engine.Bytes;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import io.meridian.engine.command.Blocking;
import io.meridian.router.budget.SharedBudget;

/**
 * The heap budget for blocked commands and the keys that they wait for. Safe for any thread.
 *
 * <p>Limit (clients): Blocked commands | One per connection; 1/{HEAP_DIVISOR} of the heap per
 * node, counting all arguments | Refused
 */
public final class BlockingBudget {
    private static final int HEAP_DIVISOR = 32;

    /** The estimated heap size of a key's watch and queue, excluding the key itself. */
    private static final int KEY_BYTES = 800;

    private final SharedBudget heap;

    public BlockingBudget(SharedBudget heap) {
        this.heap = heap;
    }

    /** The part of a node's budget for its own blocked commands, or for those that it registers as a leader. */
    public static SharedBudget partOf(NodeBudget node) {
        return new SharedBudget(node, Use.BLOCKED, node.heapBytes() / HEAP_DIVISOR);
    }

    /** See {@link SharedBudget#limitOf}. */
    public String limitOf(int database) {
        return heap.limitOf(database);
    }

    boolean isAny() {
        return heap.used() > 0;
    }

    /** Acquires budget for a command; returns false, and acquires nothing, if too little is left. */
    public boolean add(int database, Blocking command) {
        return heap.tryAcquire(database, bytesOf(command));
    }

    /** Releases a command's budget. Must be called exactly once for each successful {@link #add}. */
    public void remove(int database, Blocking command) {
        heap.release(database, bytesOf(command));
    }

    private static long bytesOf(Blocking command) {
        // XREAD with $ keeps two more command lines: one that fetches the last id, and one built from the answer.
        long sum = command.line().heapBytes() * (command.startPosition().isPresent() ? 3 : 1);
        for (Bytes key : command.keys()) {
            sum += (long) KEY_BYTES + key.length();
        }
        return sum;
    }
}
