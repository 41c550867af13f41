// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.eviction;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Threshold;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.cold.LoadBudget;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Section;
import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.engine.eviction.Victims;
import io.meridian.engine.memory.EntryBudget;
import io.meridian.engine.value.HeapBytes;
import io.meridian.store.expiry.ActiveExpiry;
import io.meridian.store.memory.DatabaseSize;
import io.meridian.store.memory.MemoryBudget;
import io.meridian.store.propose.Batcher;
import io.meridian.store.propose.Proposal;
import io.meridian.store.propose.Proposal.PendingBatch;
import io.meridian.store.state.AppliedState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Decides what a leader's entries record about each database's memory: how much is free, and which keys are evicted.
 *
 * <p>An entry evicts about as much as its commands add, and at most {@link #KEYS_MAX} keys per database. If that is not
 * enough, as for a large value among small ones, eviction-only entries come first ({@link #mustEvictBefore}).
 */
public final class Evictions {
    /**
     * Limit (entries): Keys evicted by one entry | {KEYS_MAX} per database | The next entry continues; writes that need
     * more memory wait for it
     *
     * <p>Evicting this many small keys takes milliseconds.
     */
    private static final Threshold KEYS_MAX = new Threshold("evicted keys per entry", 4_096, 4);

    /** At most a database's limit divided by this is kept free for retries of refused commands. */
    private static final int KEPT_FREE_DIVISOR = 2;

    /** More than the copies that one entry's workflow operations make, so a node with this much needs no limits. */
    private static final long AMPLE_HEADROOM_BYTES = 128L << 20;

    /** Lets small scripts run until their database is overdrawn. */
    private static final long OVERDRAFT_BYTES_MIN = 64 << 10;

    /** For how many checks after a write its database is examined every time, since the entry is applied later. */
    private static final int CHECKS_AFTER_WRITE = 20;

    private final MemoryBudget memory;
    private final RandomGenerator random;
    private final LongSupplier excess;
    private final AppliedState state;
    private final int entriesInFlightMax;
    // A batch larger than this waits for eviction-only entries. Each tick resets it to the free memory, and each entry
    // lowers it by its own size.
    private volatile long immediateBytesMax = Long.MAX_VALUE;
    // Databases over their limit as of the last tick. Every entry evicts some of their keys.
    private volatile List<Integer> overLimit = List.of();
    private final AtomicBoolean isShrinking = new AtomicBoolean();
    // Databases that this leader has written to lately, each with its remaining checks. Others are examined in turn.
    private final Map<Integer, Integer> written = new ConcurrentHashMap<>();
    // The position in the round over all databases, and the lowest bound for immediateBytesMax that this round and the
    // previous one found. Guarded by the monitor.
    private int roundPosition;
    private long roundBytesMax = Long.MAX_VALUE;
    private long lastRoundBytesMax = Long.MAX_VALUE;

    /** @param excess how many more bytes the group's fullest node holds than this one */
    public Evictions(
            MemoryBudget memory,
            LongSupplier excess,
            AppliedState state,
            int entriesInFlightMax,
            RandomGenerator random) {
        this.memory = memory;
        this.excess = excess;
        this.state = state;
        this.entriesInFlightMax = entriesInFlightMax;
        this.random = random;
    }

    /** The memory left on the group's fullest node, in bytes; negative if it is over its limit. */
    public long freeBytes() {
        return memory.freeBytes() - excess.getAsLong();
    }

    /** Whether eviction-only entries must precede this batch. Takes no lock. */
    public boolean mustEvictBefore(PendingBatch first) {
        return first.bytes > immediateBytesMax && !first.hasMemory && !first.batch.addsNothing();
    }

    /**
     * Builds an entry's per-database memory sections; none if all databases share the node's limit and nothing is
     * evicted. Takes the state's shared lock and needs no other.
     */
    public List<Section> sectionsFor(Proposal proposal) {
        PendingBatch first = proposal.evictsFor;
        if (memory.hasSingleLimit()) {
            if (first != null) {
                // The rules changed after this eviction entry was requested, so nothing is evicted.
                first.hasMemory = true;
            }
            return List.of();
        }
        SortedMap<Integer, Long> bytes = new TreeMap<>();
        overLimit.forEach(database -> bytes.put(database, 0L));
        proposal.batches.forEach(waiting -> addWritten(waiting, bytes));
        if (first != null) {
            addWritten(first, bytes);
        }
        List<Section> sections = new ArrayList<>();
        boolean[] isEnough = {true};
        state.inspect(group -> {
            proposal.cacheShare = shareOfCaches(group, bytes);
            bytes.forEach((database, added) -> isEnough[0] &=
                    planEviction(group, database, added == 0 ? 0 : HeapBytes.array(added), sections) || added == 0);
        });
        if (first != null) {
            first.hasMemory = isEnough[0];
        }
        return sections;
    }

    /**
     * Adds an estimate of the bytes that a batch writes to each database, assuming that all its writes have the same
     * size.
     */
    private static void addWritten(PendingBatch waiting, SortedMap<Integer, Long> bytes) {
        long each = waiting.bytes / Math.max(1, waiting.batch.writes());
        int last = -1;
        long run = 0;
        for (CommandBatch.Item item : waiting.batch.items()) {
            if (item.query() == null && item.database() != last) {
                addRun(last, run, bytes);
                last = item.database();
                run = 0;
            }
            run += item.query() == null ? each : 0;
        }
        addRun(last, run, bytes);
    }

    private static void addRun(int database, long run, SortedMap<Integer, Long> bytes) {
        if (run > 0) {
            bytes.merge(database, run, Long::sum);
        }
    }

    /**
     * Adds sections that evict keys if a database cannot fit the bytes, and that set the budget for its commands.
     *
     * @return whether the bytes may go into the next entry: they fit, or no more keys can be evicted for them
     */
    private boolean planEviction(GroupState group, int database, long bytes, List<Section> sections) {
        EvictionPolicy policy = memory.rules().policyOf(database);
        if (bytes > 0 && policy.evicts()) {
            written.put(database, CHECKS_AFTER_WRITE);
        }
        DatabaseSize used = DatabaseSize.of(group, database);
        long evictable = evictableBytes(group, database);
        long left = memory.freeBytesFor(database, used, freeBytes());
        long slack = memory.slackOf(database);
        // A write that would not fit even into an empty database must not evict all other keys.
        boolean canEvict = policy.evicts() && (bytes == 0 || bytes <= left + evictable);
        // Each in-flight entry adds about as much, and is not applied yet.
        long missing = bytes
                + Math.min(slack, bytes * (entriesInFlightMax - 1))
                + keptFree(group, database, left + evictable)
                - left;
        // A database that has just fallen asleep wakes with this entry, and evicts with the next.
        boolean isAsleep = group.residency().stubOf(database) != null;
        if (canEvict && missing > 0 && !isAsleep) {
            Victims victims = group.victims(database, policy, missing, KEYS_MAX.get(), random.nextLong());
            for (Victims.Numbered numbered : victims.keys()) {
                sections.add(new Section.Evict(database, numbered.number(), group.version(), numbered.keys()));
            }
            left += victims.bytes();
            canEvict = !victims.isExhaustive();
        }
        if (canEvict) {
            immediateBytesMax = Math.min(immediateBytesMax, admittedImmediately(group, left - bytes, slack));
        }
        if (bytes > 0) {
            // A short command may allocate a lot. While keys can still be evicted, that happens after the command.
            long max = canEvict ? Math.max(left, slack) : left;
            boolean isFull = !canEvict && left < bytes;
            // Keys changed by an in-flight entry are not evicted. If others can be evicted instead, that happens
            // shortly after.
            long mayStay = Math.max(0, left - bytes) + (canEvict ? slack : 0);
            sections.add(
                    new Section.DatabaseBudget(database, isFull ? 0 : Math.max(1, max / entriesInFlightMax), mayStay));
            if (canEvict
                    && group.featureLevel() >= FeatureLevels.LEVEL_2
                    && (!policy.isVolatile() || hasVictims(group, database, policy))) {
                sections.add(new Section.Evicting(database));
            }
            if (!canEvict && group.featureLevel() >= FeatureLevels.LEVEL_4) {
                limitOverdraft(database, used.pinnedBytes(), left, sections);
            }
            limitLoads(group, database, sections);
            if (isFull && memory.bytesUntilOverdrawn(database, used, freeBytes()) < 0) {
                sections.add(new Section.Overdrawn(database));
                if (group.featureLevel() >= FeatureLevels.LEVEL_2 && memory.hasReserve(database, used, freeBytes())) {
                    sections.add(new Section.Reserve(database));
                }
            }
        }
        return !canEvict || left + slack >= bytes;
    }

    /** Marks a database that has cold values on some replica, and bounds those that one command brings into memory. */
    private void limitLoads(GroupState group, int database, List<Section> sections) {
        long offloadable = group.coldValues().offloadableBytes(database);
        if (group.coldValues().coldBytes(database) > 0 || offloadable > Math.max(0, freeBytes())) {
            sections.add(new Section.LoadLimit(
                    database, offloadable > LoadBudget.BYTES_MAX ? LoadBudget.BYTES_MAX : Long.MAX_VALUE));
        }
    }

    /** The greatest part of any evicting database's free memory and slack that these writes take. */
    private double shareOfCaches(GroupState group, Map<Integer, Long> bytes) {
        double share = 0;
        for (Map.Entry<Integer, Long> added : bytes.entrySet()) {
            int database = added.getKey();
            if (memory.rules().policyOf(database).evicts()) {
                long left = memory.freeBytesFor(database, DatabaseSize.of(group, database), freeBytes());
                share = Math.max(share, added.getValue() / (Math.max(1.0, (double) left) + memory.slackOf(database)));
            }
        }
        return share;
    }

    /** Builds the sections that bound what many entries in flight allocate together. Takes the state's shared lock. */
    public List<Section> ceilingsFor(Proposal proposal) {
        SortedMap<Integer, Long> bytes = new TreeMap<>();
        if (!memory.hasSingleLimit()) {
            proposal.batches.forEach(waiting -> addWritten(waiting, bytes));
        }
        List<Section> sections = new ArrayList<>();
        state.inspect(group -> {
            long left = freeBytes();
            for (int database : bytes.keySet()) {
                long headroom = memory.bytesUntilOverdrawn(database, DatabaseSize.of(group, database), left);
                sections.add(new Section.MemoryCeiling(database, group.memoryBytes(database) + Math.max(0, headroom)));
            }
            sections.add(new Section.MemoryCeiling(
                    Section.Overdrawn.ALL, group.memoryBytes() + Math.max(0, memory.bytesUntilOverdrawn(left))));
        });
        return sections;
    }

    /** Keeps a single script from taking the room that its database must leave to others. */
    private void limitOverdraft(int database, long used, long left, List<Section> sections) {
        long bytes = (memory.bytesUntilFarOverShare(used, freeBytes()) - Math.max(0, left)) / entriesInFlightMax;
        if (bytes < EntryBudget.OVERDRAFT_BYTES) {
            sections.add(new Section.OverdraftLimit(database, Math.max(OVERDRAFT_BYTES_MIN, bytes)));
        }
    }

    /** Whether {@link #hiddenLimitsFor} has to read the state. Takes no lock. */
    public boolean needsHiddenLimits(Proposal proposal) {
        return proposal.batches.stream().anyMatch(Evictions::writesHiddenKeys)
                && (!memory.hasSingleLimit()
                        || memory.bytesUntilOverdrawn(freeBytes()) < AMPLE_HEADROOM_BYTES + proposal.bytes);
    }

    /** Builds the sections that keep workflows from overdrawing their databases. May take the state's shared lock. */
    public List<Section> hiddenLimitsFor(Proposal proposal) {
        if (!needsHiddenLimits(proposal)) {
            return List.of();
        }
        SortedMap<Integer, Long> bytes = new TreeMap<>();
        proposal.batches.stream().filter(Evictions::writesHiddenKeys).forEach(waiting -> addWritten(waiting, bytes));
        List<Section> sections = new ArrayList<>();
        state.inspect(group -> bytes.keySet().forEach(database -> sections.add(hiddenLimitOf(group, database))));
        return sections;
    }

    private static boolean writesHiddenKeys(PendingBatch waiting) {
        return waiting.batch.writesHiddenKeys();
    }

    private Section hiddenLimitOf(GroupState group, int database) {
        EvictionPolicy policy = memory.rules().policyOf(database);
        // With a volatile policy it may have nothing to evict.
        long evictable = policy.evicts() && !policy.isVolatile() ? evictableBytes(group, database) : 0;
        long headroom = memory.bytesUntilOverdrawn(database, DatabaseSize.of(group, database), freeBytes()) + evictable;
        return new Section.HiddenLimit(database, Math.max(0, group.databases().hiddenBytes(database) + headroom));
    }

    private static long evictableBytes(GroupState group, int database) {
        return group.memoryBytes(database) - group.databases().hiddenBytes(database);
    }

    private static boolean hasVictims(GroupState group, int database, EvictionPolicy policy) {
        return group.victims(database, policy, 1, 1, 0).count() > 0;
    }

    /**
     * The largest batch that need not wait for evictions. One script can add more keys than an entry evicts, so after
     * an overdraft, writes wait until it is repaid.
     */
    private static long admittedImmediately(GroupState group, long left, long slack) {
        return group.wasOverdraftUsedRecently() ? Math.max(0, left + slack) : Math.max(0, left) + slack;
    }

    /**
     * Extra bytes to keep free: as many as a recently refused command lacked, so that its retry succeeds. The memory
     * that a copy or a script needs is known only when it is applied.
     *
     * @param canBeFree the free memory if the database were empty; no key is evicted for more than that
     */
    private long keptFree(GroupState group, int database, long canBeFree) {
        long max = memory.rules().residentBytesMaxOf(database) / KEPT_FREE_DIVISOR / entriesInFlightMax;
        long kept = group.recentShortfallBytes(database, max) * entriesInFlightMax;
        return kept <= canBeFree ? kept : 0;
    }

    /**
     * Evicts from databases that are over their limit, entry by entry, even without writes. Call it on every tick.
     * Followers run it too, so that {@link #mustEvictBefore} is accurate from their first entry as leader.
     */
    public void shrink(Batcher batcher) {
        if (memory.hasSingleLimit() || state.failure() != null) {
            overLimit = List.of();
            immediateBytesMax = Long.MAX_VALUE;
            return;
        }
        state.readSoon(this::findOverLimit, found -> shrink(batcher, found));
    }

    private void shrink(Batcher batcher, List<Integer> found) {
        overLimit = batcher.isLeading() ? found : List.of();
        if (!overLimit.isEmpty() && isShrinking.compareAndSet(false, true)) {
            long before = state.removals().total().evictedKeys();
            // Any section would do to force an entry; sectionsFor adds the evictions.
            batcher.add(ActiveExpiry.EXPIRE, wasApplied -> {
                isShrinking.set(false);
                // Keys that change constantly may have survived; the next tick retries.
                if (wasApplied && state.removals().total().evictedKeys() > before) {
                    shrink(batcher);
                }
            });
        }
    }

    private synchronized List<Integer> findOverLimit(GroupState group) {
        Set<Integer> examined = new TreeSet<>(overLimit);
        for (int database : written.keySet()) {
            examined.add(database);
            written.computeIfPresent(database, (_, checks) -> checks > 1 ? checks - 1 : null);
        }
        roundPosition = group.databases().forEachInSlice(roundPosition, examined::add);
        List<Integer> found = new ArrayList<>();
        long max = roundBytesMax;
        for (int database : examined) {
            EvictionPolicy policy = memory.rules().policyOf(database);
            long used = policy.evicts() ? evictableBytes(group, database) : 0;
            if (used > 0) {
                long left = memory.freeBytesFor(database, DatabaseSize.of(group, database), freeBytes());
                max = Math.min(max, admittedImmediately(group, left, memory.slackOf(database)));
                if (left < keptFree(group, database, left + used) && hasVictims(group, database, policy)) {
                    found.add(database);
                }
            }
        }
        if (roundPosition == 0) {
            lastRoundBytesMax = max;
        }
        roundBytesMax = roundPosition == 0 ? Long.MAX_VALUE : max;
        immediateBytesMax = Math.min(max, lastRoundBytesMax);
        return found;
    }
}
