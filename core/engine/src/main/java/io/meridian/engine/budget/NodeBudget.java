// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.budget;

import io.meridian.engine.DatabaseIds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The heap that all requests and clients of a node may hold together.
 *
 * <p>Work that allocates as it goes takes a {@link Reservation}, and charges it before each allocation:
 *
 * <pre>{@code
 * try (Reservation memory = budget.reserve(Use.QUERIES, database)) {
 *     memory.charge(bytes); // throws a CommandException if the node has no room
 * }
 * }</pre>
 *
 * <p>A component that counts for many databases takes a {@code SharedBudget}, which adds a limit of its own. A queue
 * that learns a size only after it has accepted the bytes takes a {@link Backlog}. A new kind of memory gets a new
 * {@link Use}, and a line in {@code heap-ledger.txt}.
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
 * deadline. Raft's traffic never asks, and a refused entry waits for its turn to exceed the budget. Thread-safe; each
 * call takes one short lock, so small commands must not call it.
 */
// The ordinals only index arrays in memory.
@SuppressWarnings("EnumOrdinal")
public final class NodeBudget {
    /** Stands for the database in work that belongs to none. */
    public static final int NO_DATABASE = -1;

    /** The smallest supported heap of a node. */
    public static final long HEAP_BYTES_MIN = 512L << 20;

    /**
     * Limit (storage): Memory that all requests and clients of a node hold | 1/{FREE_HEAP_DIVISOR} of the heap that
     * {@code limits.maxmemory} leaves, and on a small heap up to half of it; a database gets at most {HELD_PER_FREE}
     * times what remains free. See [isolation](../concepts/isolation.md#the-memory-budget) | As beyond the limit of the
     * use in question; otherwise {@code BUSY}
     */
    private static final int FREE_HEAP_DIVISOR = 3;

    /** A small heap gets up to this, which lets one database run the largest query. */
    private static final long SMALL_HEAP_BUDGET_BYTES = HEAP_BYTES_MIN / 5;

    /** The budget shrinks if it would exceed this share of the heap together with the node's state. */
    private static final int WITH_STATE_PERCENT_MAX = 80;

    /** A database may hold this many times the memory that remains free. */
    private static final int HELD_PER_FREE = 3;

    /** One part in this many is kept for databases that hold little. */
    private static final int RESERVE_DIVISOR = 8;

    /** A database holds little of a use up to the heap divided by this. */
    private static final int LITTLE_HEAP_DIVISOR = 1024;

    /** A holding up to the budget divided by this is not refused for what its database holds of other uses. */
    private static final int MODEST_DIVISOR = 32;

    private final long heapBytes;
    private final int nodes;
    private final long littleBytesMax;
    private volatile long bytesMax;

    // All guarded by the monitor. The map has only databases that hold bytes.
    private final Map<Integer, Holdings> databases = new HashMap<>();
    private final Holdings all = new Holdings();
    private final long[] refusals = new long[Use.values().length];
    private final Map<Integer, Long> loans = new HashMap<>();
    private final Holdings lent = new Holdings();
    private long lastingBytes;
    // The sums of the little holdings. They are separate, so that lasting ones cannot use up the reserve.
    private long littleBriefBytes;
    private long littleLastingBytes;
    private long keyBytesMax;
    private long stateBytes;

    /** What one database holds of one use. */
    public record Holder(int database, Use use, long bytes) {}

    private static final class Holdings {
        static final Holdings NONE = new Holdings();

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
        this.littleBytesMax = Math.max(heapBytes, HEAP_BYTES_MIN) / LITTLE_HEAP_DIVISOR;
        keyBytesMax(keyBytesMax);
    }

    /** The budget of a single node whose keys may take the default of 60 % of its heap. */
    public static NodeBudget ofHeap(long heapBytes) {
        return new NodeBudget(heapBytes, heapBytes / 100 * 60, 1);
    }

    /** Follows a change of {@code limits.maxmemory}. Memory that is held stays held. */
    public synchronized void keyBytesMax(long bytes) {
        keyBytesMax = bytes;
        resize();
    }

    /** Follows the size of the keys and of the old values that snapshots keep, which can exceed the memory limit. */
    public synchronized void stateBytes(long bytes) {
        stateBytes = bytes;
        resize();
    }

    /** Several nodes in one process, as in the demo, overcommit it, so that each serves the same requests as one. */
    private void resize() {
        long free = Math.max(0, heapBytes - keyBytesMax);
        long planned = Math.max(free / FREE_HEAP_DIVISOR, Math.min(free * nodes / 2, SMALL_HEAP_BUDGET_BYTES));
        long besideState = heapBesideState() * nodes;
        bytesMax = Math.clamp(besideState, planned / 3, planned);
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

    /** The most that the checked methods grant in all: {@link #admits} may take the reserve, which is then refilled. */
    public long grantedBytesMax() {
        return bytesMax + bytesMax / RESERVE_DIVISOR;
    }

    /** Includes what is {@linkplain #tryBorrow borrowed}. */
    public synchronized long used() {
        return all.bytes + lent.bytes;
    }

    public synchronized long used(Use use) {
        return all.byUse[use.ordinal()] + lent.byUse[use.ordinal()];
    }

    /** Who holds the budget, in no order. Borrowed heap is not part of it. */
    public synchronized List<Holder> holders() {
        List<Holder> holders = new ArrayList<>();
        Use[] uses = Use.values();
        databases.forEach((database, held) -> {
            for (Use use : uses) {
                if (held.byUse[use.ordinal()] > 0) {
                    holders.add(new Holder(database, use, held.byUse[use.ordinal()]));
                }
            }
        });
        return holders;
    }

    /** What the state and all requests leave of the heap that they may fill together. It may be negative. */
    public synchronized long spareHeapBytes() {
        return heapBesideState() - all.bytes;
    }

    /** How often the budget had no room for a use. */
    public synchronized long refusals(Use use) {
        return refusals[use.ordinal()];
    }

    /** Starts an empty reservation, which the caller must close. */
    public Reservation reserve(Use use, int database) {
        return new Reservation(this, use, database);
    }

    /** Acquires the bytes if the rules allow it; otherwise acquires nothing and returns false. */
    public synchronized boolean tryAcquire(Use use, int database, long bytes) {
        return counted(use, tryAcquireUncounted(use, database, bytes));
    }

    synchronized boolean tryAcquireUncounted(Use use, int database, long bytes) {
        if (bytes > 0 && !fits(use, holdingsOf(database), bytes)) {
            return false;
        }
        acquire(use, database, bytes);
        return true;
    }

    /** Whether {@link #tryAcquire} would succeed. */
    public synchronized boolean hasRoom(Use use, int database, long bytes) {
        return counted(use, fits(use, holdingsOf(database), bytes));
    }

    /**
     * Like {@link #hasRoom}, but a database that holds little of a brief use gets one item while anything is left. So
     * a request that holds its input is not refused its reply, and no use starves another.
     */
    public synchronized boolean admits(Use use, int database, long bytes) {
        Holdings held = holdingsOf(database);
        boolean isFirst = !use.isLasting() && held.byUse[use.ordinal()] <= littleBytesMax;
        return counted(use, fits(use, held, bytes) || (isFirst && bytes <= bytesMax - all.bytes));
    }

    /**
     * Like {@link #admits}, for bytes that a client cannot ask for again, such as the reply to a write. The database
     * may exceed its share, and hold three times what remains free of the whole budget.
     */
    public synchronized boolean keeps(Use use, int database, long bytes) {
        long ofUse = holdingsOf(database).byUse[use.ordinal()] + bytes;
        return ofUse <= HELD_PER_FREE * (bytesMax - all.bytes - bytes) || admits(use, database, bytes);
    }

    /**
     * Lends heap that the keys do not use, for a large query, or a reply that must not be lost. It takes nothing from
     * the shares of other databases, and a database gets at most as much as remains.
     *
     * @param marginBytes unused heap that is not lent
     * @return whether the bytes are lent; the caller must then {@link #repay} them
     */
    public synchronized boolean tryBorrow(Use use, int database, long bytes, long marginBytes) {
        int owner = DatabaseIds.ownerOf(database);
        long freeBytes = heapBesideState() - marginBytes - Math.max(bytesMax, all.bytes) - bytes;
        if (loans.getOrDefault(owner, 0L) + bytes > freeBytes) {
            return false;
        }
        repay(use, database, -bytes);
        return true;
    }

    public synchronized void repay(Use use, int database, long bytes) {
        loans.merge(DatabaseIds.ownerOf(database), -bytes, (held, more) -> held + more == 0 ? null : held + more);
        lent.add(use, -bytes);
        resize();
    }

    private long heapBesideState() {
        return heapBytes / 100 * WITH_STATE_PERCENT_MAX - stateBytes - lent.bytes;
    }

    private boolean counted(Use use, boolean isGranted) {
        refusals[use.ordinal()] += isGranted ? 0 : 1;
        return isGranted;
    }

    private Holdings holdingsOf(int database) {
        return databases.getOrDefault(DatabaseIds.ownerOf(database), Holdings.NONE);
    }

    private boolean fits(Use use, Holdings held, long bytes) {
        long total = bytesMax;
        if (bytes > total) {
            return false;
        }
        long ofUse = held.byUse[use.ordinal()] + bytes;
        long quarter = total / RESERVE_DIVISOR / 4;
        long reserveFree = use.isLasting() ? quarter - littleLastingBytes : 3 * quarter - littleBriefBytes;
        // As the reserve empties, less counts as little, so that it lasts for many databases.
        if (ofUse <= Math.min(littleBytesMax, reserveFree / 4)) {
            return true;
        }
        long counted = ofUse <= total / MODEST_DIVISOR ? ofUse : held.bytes + bytes;
        return counted <= HELD_PER_FREE * (sharedBytes() - all.bytes - bytes)
                && (!use.isLasting() || lastingBytes + bytes <= total / 3 * 2);
    }

    /**
     * Counts bytes whatever the rules say, because they are in memory already or their work must not fail. Others are
     * refused sooner for it. The caller must bound them in another way.
     */
    public synchronized void acquire(Use use, int database, long bytes) {
        int owner = DatabaseIds.ownerOf(database);
        Holdings held = databases.computeIfAbsent(owner, _ -> new Holdings());
        long before = held.byUse[use.ordinal()];
        held.add(use, bytes);
        if (held.bytes == 0) {
            databases.remove(owner);
        }
        all.add(use, bytes);
        long little = ifLittle(before + bytes) - ifLittle(before);
        if (use.isLasting()) {
            lastingBytes += bytes;
            littleLastingBytes += little;
        } else {
            littleBriefBytes += little;
        }
    }

    private long ifLittle(long bytes) {
        return bytes <= littleBytesMax ? bytes : 0;
    }

    public void release(Use use, int database, long bytes) {
        acquire(use, database, -bytes);
    }

    private long sharedBytes() {
        long total = bytesMax;
        return total - total / RESERVE_DIVISOR;
    }
}
