// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.budget;

import io.meridian.engine.DatabaseIds;
import java.util.HashMap;
import java.util.Map;

/**
 * The heap that all requests and clients of a node may hold together: half of what {@code limits.maxmemory} leaves.
 *
 * <p>Work that allocates as it goes takes a {@link Reservation}, and charges it before each allocation:
 *
 * <pre>{@code
 * try (Reservation memory = budget.reserve(Use.QUERIES, database)) {
 *     memory.charge(bytes); // throws a CommandException if the node has no room
 * }
 * }</pre>
 *
 * <p>A component that counts for many databases takes a {@code SharedBudget}, which adds a limit of its own. A new
 * kind of memory gets a new {@link Use}.
 *
 * <p>Three rules decide who gets memory:
 *
 * <ul>
 *   <li>A database may hold, in all uses together, three times what remains free. So no database takes everything.
 *   <li>The last eighth is for databases that hold little of the use in question. So small requests succeed while
 *       large ones are refused.
 *   <li>Uses that last as long as a client likes get two thirds at most. So they cannot starve requests.
 * </ul>
 *
 * <p>No method waits, so the budget cannot deadlock. A caller that is refused fails its request, or retries until a
 * deadline. Raft's traffic and the applying of entries never ask. Thread-safe; each call takes one short lock, so
 * small commands must not call it.
 */
// The ordinals only index arrays in memory.
@SuppressWarnings("EnumOrdinal")
public final class NodeBudget {
    /** Stands for the database in work that belongs to none. */
    public static final int NO_DATABASE = -1;

    /** The smallest supported heap of a node. */
    public static final long HEAP_BYTES_MIN = 512L << 20;

    /** The budget is what the keys leave of the heap, divided by this. */
    private static final int FREE_HEAP_DIVISOR = 2;

    /** A database may hold this many times the memory that remains free. */
    private static final int HELD_PER_FREE = 3;

    /** One part in this many is kept for databases that hold little. */
    private static final int RESERVE_DIVISOR = 8;

    /** A database holds little of a use up to one part in this many. */
    private static final int LITTLE_DIVISOR = 256;

    private final long heapBytes;
    private final int nodes;
    private volatile long bytesMax;

    // All guarded by the monitor. The map has only databases that hold bytes.
    private final Map<Integer, Holdings> databases = new HashMap<>();
    private final Holdings all = new Holdings();
    private final long[] refusals = new long[Use.values().length];
    private long lastingBytes;

    private static final class Holdings {
        final long[] byUse = new long[Use.values().length];
        long bytes;

        void add(Use use, long more) {
            byUse[use.ordinal()] += more;
            bytes += more;
        }
    }

    /**
     * Creates an unused budget.
     *
     * @param heapBytes the node's share of the heap
     * @param keyBytesMax the limit for keys and values
     * @param nodes how many nodes the process has
     */
    public NodeBudget(long heapBytes, long keyBytesMax, int nodes) {
        this.heapBytes = heapBytes;
        this.nodes = nodes;
        keyBytesMax(keyBytesMax);
    }

    /** The budget of a single node whose keys may take the default of 60 % of its heap. */
    public static NodeBudget ofHeap(long heapBytes) {
        return new NodeBudget(heapBytes, heapBytes / 100 * 60, 1);
    }

    /**
     * Follows a change of {@code limits.maxmemory}. Memory that is held stays held.
     *
     * <p>Several nodes in one process, as in the demo, overcommit the heap: each gets up to the budget of the smallest
     * supported heap, so that it serves the same requests as a node of its own.
     */
    public void keyBytesMax(long bytes) {
        long own = Math.max(0, heapBytes - bytes) / FREE_HEAP_DIVISOR;
        bytesMax = Math.max(own, Math.min(own * nodes, HEAP_BYTES_MIN / 5));
    }

    /** The node's share of the heap. */
    public long heapBytes() {
        return heapBytes;
    }

    public long bytesMax() {
        return bytesMax;
    }

    /** The most that one database can hold, which it gets on an otherwise idle node. */
    public long databaseBytesMax() {
        return sharedBytes() / (HELD_PER_FREE + 1) * HELD_PER_FREE;
    }

    public synchronized long used() {
        return all.bytes;
    }

    public synchronized long used(Use use) {
        return all.byUse[use.ordinal()];
    }

    /** How often {@link #tryAcquire} has returned false. */
    public synchronized long refusals(Use use) {
        return refusals[use.ordinal()];
    }

    /** Starts an empty reservation, which the caller must close. */
    public Reservation reserve(Use use, int database) {
        return new Reservation(this, use, database);
    }

    /** Acquires the bytes if the rules allow it; otherwise acquires nothing and returns false. */
    public synchronized boolean tryAcquire(Use use, int database, long bytes) {
        if (bytes > 0 && !hasRoom(use, database, bytes)) {
            refusals[use.ordinal()]++;
            return false;
        }
        acquire(use, database, bytes);
        return true;
    }

    /** Whether {@link #tryAcquire} would succeed. */
    public synchronized boolean hasRoom(Use use, int database, long bytes) {
        long total = bytesMax;
        if (bytes > total - all.bytes) {
            return false;
        }
        Holdings held = databases.get(DatabaseIds.ownerOf(database));
        if (bytes + (held == null ? 0 : held.byUse[use.ordinal()]) <= total / LITTLE_DIVISOR) {
            return !use.isLasting() || lastingBytes + bytes <= total / 4 * 3;
        }
        long free = sharedBytes() - all.bytes - bytes;
        return bytes + (held == null ? 0 : held.bytes) <= HELD_PER_FREE * free
                && (!use.isLasting() || lastingBytes + bytes <= total / 3 * 2);
    }

    /**
     * Counts bytes whatever the rules say, because they are in memory already or their work must not fail. Others are
     * refused sooner for it. The caller must bound them in another way.
     */
    public synchronized void acquire(Use use, int database, long bytes) {
        int owner = DatabaseIds.ownerOf(database);
        Holdings held = databases.computeIfAbsent(owner, _ -> new Holdings());
        held.add(use, bytes);
        if (held.bytes == 0) {
            databases.remove(owner);
        }
        all.add(use, bytes);
        lastingBytes += use.isLasting() ? bytes : 0;
    }

    public void release(Use use, int database, long bytes) {
        acquire(use, database, -bytes);
    }

    private long sharedBytes() {
        long total = bytesMax;
        return total - total / RESERVE_DIVISOR;
    }
}
