// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.memory;

import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.eviction.AccessClock;
import io.meridian.engine.value.StringValue;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongConsumer;

/**
 * The memory budget of the log entry that is being applied.
 *
 * <p>The leader writes the free memory into the entry. In addition, each command has a small share that other commands
 * cannot use up. From feature level 2, an admitted script or transaction gets an overdraft, so that it does not fail
 * halfway (ADR 0069).
 *
 * <p>Decisions are the same on all replicas, because they depend only on the entry and the memory account.
 *
 * <p>Limit (storage): Temporary copy of a value's index in a bulk removal | Half of the free memory, within the
 * database's limit | The value changes in place, and reads wait
 */
public final class EntryBudget {
    /**
     * Limit (feeds): Records of one script | {TAKEN_BYTES_MAX} | {@code OOM}
     *
     * <p>How much one entry's commands may allocate beyond their own bytes and their shares: one maximum-size string.
     */
    static final long TAKEN_BYTES_MAX = StringValue.BYTES_MAX;

    /**
     * Limit (entries): Memory allocated by an entry's commands beyond their own size | {SHARE_BYTES} each, and
     * {TAKEN_BYTES_MAX} or one command in total | {@code OOM}
     *
     * <p>Each command or transaction may always allocate this much. With at most 1,024 per entry, that adds 64 MiB.
     */
    static final long SHARE_BYTES = 64 << 10;

    /**
     * Limit (transactions): Growth by a script or transaction beyond free memory | {OVERDRAFT_BYTES}; no further one
     * starts in a log entry that has overdrawn {BUDGET_OVERDRAFT_BYTES} | {@code OOM}, and a
     * [rollback](../concepts/isolation.md#transactions); before the first write if it cannot start
     *
     * <p>Its own length does not count. Changing this or the next three constants needs a feature level.
     */
    public static final long OVERDRAFT_BYTES = 32L << 20;

    /** How much replaced or removed data a savepoint may keep before that counts as growth. */
    private static final long RETAINED_BYTES_FREE = TAKEN_BYTES_MAX;

    /** Only scripts with arguments this short may use the reserve, so that it is left for cleanup scripts. */
    private static final long RESERVE_ARGUMENT_BYTES_MAX = 16 << 10;

    /** Once an entry has overdrawn one budget by this much, it grants no further overdrafts on that budget. */
    private static final long BUDGET_OVERDRAFT_BYTES = 8L << 20;

    /** The same limit across all budgets of an entry. */
    private static final long ENTRY_OVERDRAFT_BYTES = 64L << 20;

    /** How long the leader keeps memory free for a retry of a rejected command. */
    private static final int SHORTFALL_SECONDS = 10;

    /**
     * A command rejected midway is assumed to need this multiple of what it had allocated; its real need is unknown.
     */
    private static final int MIDWAY_FACTOR = 4;

    /** An upper bound on the overhead of a new key of any type; a stream with a consumer group is the largest. */
    private static final int WRITE_BYTES_MAX = 768;

    /** An upper bound on the overhead of storing one argument as an element of any type. */
    private static final int ARG_BYTES_MAX = 48;

    /**
     * Limit (imports): Value that an import or a restore loads | The free memory and 1/{LOAD_SLACK_DIVISOR} more,
     * unless that takes the node or the database a quarter over its limit | The import or restore fails
     *
     * <p>A loaded value can be slightly larger than the one that was saved. Changing this needs a feature level.
     */
    private static final int LOAD_SLACK_DIVISOR = 8;

    /**
     * The error of a script or transaction that would exceed the heap of its group's leader.
     *
     * @apiNote Nothing was changed. Its Lua memory, replies, cold values and changes count together, and so does what
     *     earlier commands of the same log entry still hold. Split it, or enlarge the heap.
     */
    public static final Reply.Failure NO_HEAP =
            FailureKind.OOM.failure("the script or transaction needs more heap than the node has free");

    private final MemoryAccount memory;
    private final AccessClock useClock;
    private final LongConsumer onReserved;
    // The last out-of-memory rejection of each database that has its own budget. Used by leaders; not replicated.
    private final ConcurrentSkipListMap<Integer, Shortfall> shortfalls = new ConcurrentSkipListMap<>();
    private final TreeMap<Integer, Budget> databaseBudgets = new TreeMap<>();
    // By database, the bytes of the keys that the entry named for eviction but did not evict.
    private final TreeMap<Integer, Long> notEvicted = new TreeMap<>();
    private final TreeMap<Integer, Long> hiddenLimits = new TreeMap<>();
    private final TreeMap<Integer, Long> overdraftLimits = new TreeMap<>();
    private final TreeSet<Integer> overdrawn = new TreeSet<>();
    private final TreeSet<Integer> evicting = new TreeSet<>();
    private final TreeSet<Integer> inReserve = new TreeSet<>();
    private boolean areAllOverdrawn;
    private boolean areAllInReserve;
    private Budget defaultBudget = new Budget(Long.MAX_VALUE);
    // The size that loaded values may not take the group beyond.
    private long ceilingBytes = Long.MAX_VALUE;
    // The limit on all that the entry holds at once, and what its finished items still hold.
    private long heapBytesMax = Long.MAX_VALUE;
    private long keptBytes;
    // The bytes that the whole entry has allocated, excluding shares.
    private long taken;
    // The bytes that the entry's scripts and transactions allocated only thanks to an overdraft.
    private long overdraftUsed;
    // When a budget was last overdrawn on this node. Used by leaders; not replicated.
    private volatile int lastOverdraftSecond = -2 * SHORTFALL_SECONDS;

    // The current command or transaction: its database, budget, remaining share, and the total memory at its start.
    private int database;
    private Budget budget = defaultBudget;
    private long shareLeft = SHARE_BYTES;
    private long bytesBefore;
    private long takenBefore;
    private boolean fillsOnlyFreed;
    // An upper bound on what its scripts' writes have allocated, tracked while the database is overdrawn.
    private long scriptBytesMax;
    // Whether it has an overdraft; if so, its length in the entry and the bytes of its replies and messages so far.
    private boolean hasOverdraft;
    private boolean isOverdraftDeferred;
    private long ownBytes;
    private long replyBytes;
    // What it has reserved in all, and the earlier sizes of the keys that its savepoint keeps.
    private long reservedBytes;
    private long retainedBytes;
    // What it holds besides keys, and by how much it had changed their size when it ended.
    private long heldBytes;
    private long endGrowth;
    private boolean hasExceededHeap;

    /** How much the commands of some databases may allocate, and how much they have allocated beyond their shares. */
    private static final class Budget {
        final long bytes;
        long loadBytesMax;
        long taken;
        long overdraftUsed;

        Budget(long bytes) {
            this.bytes = bytes;
            long free = freeBytes();
            this.loadBytesMax = free + free / LOAD_SLACK_DIVISOR;
        }

        /** A leader gives each of its two entries in flight half of the free memory. */
        long freeBytes() {
            return 2 * Math.min(bytes, Long.MAX_VALUE / 4);
        }
    }

    /** An out-of-memory rejection: the bytes requested, the bytes allocated before it, and its time. */
    private record Shortfall(long bytes, long taken, int second) {}

    /** @param onReserved receives the bytes that commands have been granted, before they allocate them */
    public EntryBudget(MemoryAccount memory, AccessClock useClock, LongConsumer onReserved) {
        this.onReserved = onReserved;
        this.memory = memory;
        this.useClock = useClock;
    }

    /** Starts a new entry, whose budget is unlimited until one of its sections sets it. */
    public void beginEntry() {
        taken = 0;
        heapBytesMax = Long.MAX_VALUE;
        keptBytes = 0;
        ceilingBytes = Long.MAX_VALUE;
        overdraftUsed = 0;
        hasOverdraft = false;
        databaseBudgets.clear();
        notEvicted.clear();
        hiddenLimits.clear();
        overdraftLimits.clear();
        overdrawn.clear();
        evicting.clear();
        inReserve.clear();
        areAllOverdrawn = false;
        areAllInReserve = false;
        defaultBudget = new Budget(Long.MAX_VALUE);
        budget = defaultBudget;
    }

    /** Sets the entry's budget, which also applies if the entry has only one command. */
    public void setLimit(long bytes) {
        defaultBudget = new Budget(bytes);
    }

    /** Sets the limit on all the heap that the entry holds at once. */
    public void setHeapLimit(long bytes) {
        heapBytesMax = bytes;
    }

    public long heapLimit() {
        return heapBytesMax;
    }

    /**
     * Counts heap that the current item holds besides keys, or, if negative, has stopped using. The bytes must be the
     * same on all replicas.
     *
     * @return false if a script or transaction must now fail with {@link #NO_HEAP}
     */
    public boolean hold(long bytes) {
        heldBytes += bytes;
        return !exceedsHeap(0);
    }

    /** Counts heap that stays in use until the entry ends. */
    public void keep(long bytes) {
        keptBytes += bytes;
    }

    /** Counts the item that has just ended. A popped value has only moved from its key into the reply. */
    public void keepItem(long ownReplyBytes) {
        keep(Math.max(0, endGrowth + Math.max(ownReplyBytes, replyBytes)));
    }

    /**
     * Whether the current item must fail with {@link #NO_HEAP} before it allocates this much more. An item that stays
     * within its own length and its share is never refused for what others hold.
     */
    public boolean exceedsHeap(long more) {
        long itemBytes = growthWithRetained() + heldBytes + replyBytes + more;
        boolean exceeds = itemBytes > ownBytes + SHARE_BYTES && keptBytes + itemBytes > heapBytesMax;
        hasExceededHeap |= exceeds;
        return exceeds;
    }

    /** Whether the last item has reached the entry's heap limit, and so may have been refused. */
    public boolean hasExceededHeap() {
        return hasExceededHeap;
    }

    /** Sets the size that loaded values may not take the group beyond, whatever other entries were in flight. */
    public void setCeiling(long groupBytes) {
        ceilingBytes = groupBytes;
    }

    public boolean hasCeiling() {
        return ceilingBytes != Long.MAX_VALUE;
    }

    /** Bounds the values that the entry loads into a database that has a budget of its own. */
    public void limitLoads(int databaseId, long bytes) {
        Budget own = databaseBudgets.get(databaseId);
        if (own != null) {
            own.loadBytesMax = Math.min(own.loadBytesMax, bytes);
        }
    }

    /** The memory that was free on the node when the leader built the entry. */
    public long freeBytes() {
        return defaultBudget.freeBytes();
    }

    /** Records the bytes of a key that this entry named for eviction but did not evict. */
    public void recordNotEvicted(int databaseId, long bytes) {
        notEvicted.merge(databaseId, bytes, Long::sum);
    }

    /**
     * Sets a separate budget for one database, replacing the entry's budget there.
     *
     * @param notEvictedMax the budget becomes 0 if the keys passed to {@link #recordNotEvicted} take more than this
     */
    public void setLimit(int databaseId, long bytes, long notEvictedMax) {
        databaseBudgets.put(
                databaseId, new Budget(notEvicted.getOrDefault(databaseId, 0L) > notEvictedMax ? 0 : bytes));
    }

    /** Sets the size of a database's hidden keys beyond which it would be far over its memory limit. */
    public void setHiddenLimit(int databaseId, long bytes) {
        hiddenLimits.put(databaseId, bytes);
    }

    /** That size for the current command's database; {@link Long#MAX_VALUE} if the entry sets none. */
    public long hiddenLimit() {
        return hiddenLimits.getOrDefault(database, Long.MAX_VALUE);
    }

    /** Limits the overdraft of all of a database's scripts and transactions in this entry. */
    public void setOverdraftLimit(int databaseId, long bytes) {
        overdraftLimits.put(databaseId, bytes);
    }

    private long overdraftBytes() {
        Long limit = overdraftLimits.isEmpty() ? null : overdraftLimits.get(database);
        return limit == null ? OVERDRAFT_BYTES : Math.max(0, limit - budget.overdraftUsed);
    }

    /** Marks a database as far over its memory limit for this entry. */
    public void markOverdrawn(int databaseId) {
        overdrawn.add(databaseId);
    }

    /** The same for all databases. */
    public void markAllOverdrawn() {
        areAllOverdrawn = true;
    }

    /** Withdraws a database's budget and reserve, and marks it as overdrawn. */
    public void exhaust(int databaseId) {
        databaseBudgets.put(databaseId, new Budget(0));
        inReserve.remove(databaseId);
        markOverdrawn(databaseId);
    }

    /** The same for all databases. */
    public void exhaustAll() {
        databaseBudgets.clear();
        setLimit(0);
        inReserve.clear();
        areAllInReserve = false;
        markAllOverdrawn();
    }

    /** Lets an overdrawn database's scripts still get an overdraft in this entry. */
    public void markInReserve(int databaseId) {
        inReserve.add(databaseId);
    }

    /** The same for all databases. */
    public void markAllInReserve() {
        areAllInReserve = true;
    }

    /** Marks a database as able to evict keys for this entry. */
    public void markEvicting(int databaseId) {
        evicting.add(databaseId);
    }

    /** Whether the current command's database is far over its memory limit, and the command has no overdraft. */
    public boolean isOverdrawn() {
        return !hasOverdraft && (areAllOverdrawn || (!overdrawn.isEmpty() && overdrawn.contains(database)));
    }

    public void checkNotOverdrawn() {
        if (isOverdrawn()) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
    }

    /** Starts the next command or transaction, with a fresh share. */
    public void beginItem(int databaseId) {
        database = databaseId;
        budget = databaseBudgets.isEmpty() ? defaultBudget : databaseBudgets.getOrDefault(database, defaultBudget);
        shareLeft = SHARE_BYTES;
        fillsOnlyFreed = false;
        scriptBytesMax = 0;
        reservedBytes = 0;
        retainedBytes = 0;
        heldBytes = 0;
        hasExceededHeap = false;
        replyBytes = 0;
        ownBytes = 0;
        hasOverdraft = false;
        bytesBefore = memory.bytes();
        takenBefore = budget.taken;
    }

    /** Whether the script or transaction can get an overdraft. The answer does not change while it runs. */
    public boolean grantsOverdraft(long argumentBytes) {
        boolean usesReserve =
                argumentBytes <= RESERVE_ARGUMENT_BYTES_MAX && (areAllInReserve || inReserve.contains(database));
        return (!isOverdrawn() || usesReserve)
                && budget.overdraftUsed < BUDGET_OVERDRAFT_BYTES
                && overdraftUsed < ENTRY_OVERDRAFT_BYTES;
    }

    /**
     * Grants the script or transaction an overdraft: only its net growth counts, and only against a hard limit. A
     * script inside a transaction shares the transaction's overdraft.
     *
     * @param itemBytes its length in the entry
     * @param isDeferred whether its first write must fit without the overdraft, unless the database can evict
     */
    public void beginOverdraft(long itemBytes, boolean isDeferred) {
        if (!hasOverdraft) {
            hasOverdraft = true;
            isOverdraftDeferred = isDeferred && !evicting.contains(database);
            ownBytes = itemBytes;
        }
    }

    /** Records that the script has written, so rejecting it now would leave it half applied. */
    public void recordWrite() {
        isOverdraftDeferred = false;
    }

    /** Ends a command or transaction, and charges what it allocated under an overdraft to its budget and the entry. */
    public void endItem() {
        endGrowth = growth();
        if (!hasOverdraft) {
            return;
        }
        hasOverdraft = false;
        // The leader has already reserved the item's own bytes, unless memory was full.
        long grown = Math.max(0, growth() - (isExhausted() ? 0 : ownBytes + SHARE_BYTES));
        long charged = grown + Math.max(0, replyBytes - SHARE_BYTES);
        long beyondBudget = Math.max(0, grown - Math.max(0, budget.bytes - budget.taken));
        overdraftUsed += Math.max(beyondBudget, charged - leftOfEntry());
        budget.overdraftUsed += beyondBudget;
        budget.taken += grown;
        taken += charged;
        if (beyondBudget > 0) {
            lastOverdraftSecond = useClock.seconds();
        }
    }

    /** Whether an overdraft was used in the last few seconds. Thread-safe; applying an entry must not depend on it. */
    public boolean wasOverdraftUsedRecently() {
        return useClock.seconds() - lastOverdraftSecond <= SHORTFALL_SECONDS;
    }

    private long growth() {
        return memory.bytes() - bytesBefore;
    }

    /**
     * The growth, including the data that only a savepoint keeps alive. The sum exceeds neither all allocations, nor
     * the growth plus the saved keys.
     */
    private long growthWithRetained() {
        return Math.max(0, Math.max(growth(), Math.min(reservedBytes, growth() + retainedBytes)));
    }

    /** The same, less the saved data that does not count against the free memory. */
    private long heapGrowth() {
        long growth = growth();
        return Math.max(growth, Math.min(reservedBytes, growth + retainedBytes) - RETAINED_BYTES_FREE);
    }

    /** Records that a savepoint keeps a key or a table of this size, whose memory its removal does not free yet. */
    public void retain(long bytes) {
        retainedBytes += bytes;
    }

    /** Records bytes that a savepoint has allocated, and that are not part of any key. */
    public void retainGarbage(long bytes) {
        retainedBytes += bytes;
        reservedBytes += bytes;
    }

    private long leftOfEntry() {
        return taken == 0 ? Long.MAX_VALUE : Math.max(0, TAKEN_BYTES_MAX - taken);
    }

    /** Refuses a first write that does not fit, and stops a runaway script or transaction at its hard limit. */
    private void checkOverdraft(long bytes) {
        long free = Math.clamp(budget.bytes - budget.taken, 0, leftOfEntry());
        if (heapGrowth() + bytes - ownBytes - (isOverdraftDeferred ? SHARE_BYTES : overdraftBytes()) > free) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
        if (exceedsHeap(bytes)) {
            throw new CommandException(NO_HEAP);
        }
    }

    /** Whether the free memory allows for a temporary allocation, which no reply may depend on. */
    public boolean hasRoomFor(long bytes) {
        return bytes <= budget.bytes - budget.taken;
    }

    /** Whether the current budget is 0, in which case commands that may allocate are rejected. */
    public boolean isExhausted() {
        return budget.bytes == 0;
    }

    /** Sets whether the next command may only use memory that earlier commands of the same item freed. */
    public void fillsOnlyFreed(boolean only) {
        fillsOnlyFreed = only;
    }

    private boolean isInShare(long bytes) {
        return bytes <= shareLeft && !fillsOnlyFreed;
    }

    /** Whether the current item has already freed this many bytes. */
    private boolean hasFreed(long bytes) {
        return memory.bytes() + scriptBytesMax + bytes <= bytesBefore;
    }

    /**
     * Reserves bytes from the budget, or rejects the command with OOM.
     *
     * <p>Many clients share an entry, so a small command is never rejected because of what others allocated. One
     * command may use the whole budget, so anything that fits on its own can succeed.
     */
    public void reserve(long bytes) {
        if (hasOverdraft) {
            checkOverdraft(bytes);
            reservedBytes += bytes;
        } else if (isInShare(bytes)) {
            shareLeft -= bytes;
        } else if (!hasFreed(bytes)) {
            checkAvailable(bytes);
            count(bytes);
        }
        onReserved.accept(bytes);
    }

    /**
     * Like {@link #reserve}, for a script's write with this many arguments.
     *
     * <p>A write's real size is known only afterwards, and the next script could free and respend any excess. So in an
     * overdrawn database all of a script's writes count at their worst-case size.
     */
    public void reserveForScript(long bytes, int argCount) {
        if (fillsOnlyFreed && isOverdrawn()) {
            long max = bytes + WRITE_BYTES_MAX + (long) argCount * ARG_BYTES_MAX;
            if (!hasFreed(max)) {
                throw new CommandException(Errors.OUT_OF_MEMORY);
            }
            scriptBytesMax += max;
        } else {
            reserve(bytes);
        }
    }

    /**
     * Reserves bytes for a reply, or rejects the command. Replies are not limited by free memory, since popping frees
     * it.
     */
    public void reserveForReply(long bytes) {
        if (!tryReserveForReply(bytes)) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
    }

    /** Like {@link #reserveForReply}, but returns false and reserves nothing instead of rejecting the command. */
    public boolean tryReserveForReply(long bytes) {
        if (hasOverdraft) {
            boolean fits = (replyBytes == 0 || replyBytes + bytes <= TAKEN_BYTES_MAX) && !exceedsHeap(bytes);
            replyBytes += fits ? bytes : 0;
            onReserved.accept(fits ? bytes : 0);
            return fits;
        }
        if (bytes <= shareLeft) {
            shareLeft -= bytes;
            return true;
        }
        if (exceedsEntryLimit(bytes)) {
            return false;
        }
        count(bytes);
        onReserved.accept(bytes);
        return true;
    }

    /** Rejects what {@link #reserve} would reject, without reserving anything. */
    public void checkAvailable(long bytes) {
        if (hasOverdraft) {
            checkOverdraft(bytes);
        } else if (!isInShare(bytes) && !hasFreed(bytes)) {
            if (budget.taken + bytes > budget.bytes) {
                if (!isExhausted() && !databaseBudgets.isEmpty()) {
                    shortfalls.put(database, new Shortfall(bytes, budget.taken, useClock.seconds()));
                }
                throw new CommandException(Errors.OUT_OF_MEMORY);
            }
            if (exceedsEntryLimit(bytes)) {
                throw new CommandException(Errors.OUT_OF_MEMORY);
            }
        }
    }

    /**
     * Whether an import or a restore may add a value of this size. Unlike a command, it may take all free memory and
     * what its item has freed, because the original may have grown to that size in small steps.
     */
    public boolean canLoad(long bytes) {
        return isInShare(bytes)
                || (growth() + bytes <= budget.loadBytesMax - takenBefore && bytes <= ceilingBytes - memory.bytes());
    }

    /** Like {@link #reserve}, for a value that {@link #canLoad} has admitted. */
    public void recordLoad(long bytes) {
        if (isInShare(bytes)) {
            shareLeft -= bytes;
        } else {
            count(bytes);
        }
    }

    /**
     * The approximate need of a command that this node rejected in the last few seconds although eviction was possible;
     * 0 if there was none. Thread-safe; applying an entry must not depend on it.
     *
     * @param max the upper limit; a command that asked for more in one allocation is ignored
     */
    public long recentShortfallBytes(int databaseId, long max) {
        Shortfall last = shortfalls.get(databaseId);
        return last == null || last.bytes > max || useClock.seconds() - last.second > SHORTFALL_SECONDS
                ? 0
                : Math.min(max, last.bytes + MIDWAY_FACTOR * last.taken);
    }

    /** Whether the entry would exceed its allocation limit; its first allocation may have any size. */
    private boolean exceedsEntryLimit(long bytes) {
        return taken > 0 && taken + bytes > TAKEN_BYTES_MAX;
    }

    private void count(long bytes) {
        taken += bytes;
        budget.taken += bytes;
    }
}
