// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.TimeAccounts;
import io.meridian.engine.value.HeapBytes;
import io.meridian.store.eviction.Evictions;
import io.meridian.store.memory.MemoryBudget;
import io.meridian.store.propose.Proposal;
import io.meridian.store.propose.Proposal.PendingBatch;
import io.meridian.store.state.AppliedState;
import io.meridian.store.time.GroupClock;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Serializes a leader's log entries, reusing one buffer. One thread at a time. */
public final class EntryBuilder {
    /**
     * Limit (entries): Heap that one entry holds at once: growth, replaced values, Lua memory, cold values, replies and
     * change records | What the keys leave of the leader's heap, less {SPARED_HEAP_BYTES}; at least {HEAP_BYTES_MIN} |
     * A script or transaction gets {@code OOM}, and is rolled back
     *
     * <p>The rest is for an idle node, for requests, and for what the engine's accounting cannot see.
     */
    private static final long SPARED_HEAP_BYTES = 320L << 20;

    /** Room for a script's whole Lua memory and its overdraft. */
    private static final long HEAP_BYTES_MIN = 96L << 20;

    private final EntryWriter writer = new EntryWriter();
    // The databases for which the entry has a ScriptLimit.
    private final Set<Integer> limited = new HashSet<>();
    private final MemoryBudget memory;
    private final RandomGenerator random;
    private final Evictions evictions;
    private final GroupClock clock;
    private final AppliedState state;
    private final CommandTable commands;
    private final int entriesInFlightMax;

    public EntryBuilder(
            MemoryBudget memory,
            Evictions evictions,
            GroupClock clock,
            AppliedState state,
            CommandTable commands,
            int entriesInFlightMax,
            RandomGenerator random) {
        this.memory = memory;
        this.evictions = evictions;
        this.clock = clock;
        this.state = state;
        this.commands = commands;
        this.entriesInFlightMax = entriesInFlightMax;
        this.random = random;
    }

    /** Like {@link #build}; empty if keys may have to be evicted and an entry holds the group's lock for long. */
    Optional<Bytes> tryBuild(Proposal proposal) {
        return memory.hasSingleLimit() && !evictions.needsHiddenLimits(proposal) && !needsCeilings(proposal)
                ? Optional.of(build(proposal))
                : state.tryRead(_ -> build(proposal));
    }

    /** Whether the entries in flight could otherwise allocate more than the free memory together. */
    private boolean needsCeilings(Proposal proposal) {
        boolean loadsValues = false;
        for (PendingBatch waiting : proposal.batches) {
            loadsValues |= waiting.batch.loadsValues();
        }
        return proposal.isBehindMany || (loadsValues && state.groupLevel() >= FeatureLevels.LEVEL_5);
    }

    /** Builds the entry in a new array, because Raft retains it. */
    public Bytes build(Proposal proposal) {
        writer.begin(clock.millis(), random.nextLong());
        if (proposal.isDiskFull && state.groupLevel() >= FeatureLevels.LEVEL_3) {
            writer.add(new Section.DiskFull());
        }
        for (Section section : proposal.sections) {
            // An Expire would wake every sleeping database that is due.
            boolean isBlanked = section instanceof Section.Expire && state.groupLevel() >= FeatureLevels.LEVEL_3;
            writer.add(isBlanked ? new Section.ExpireIn(0, List.of()) : section);
        }
        long aheadMillis = clock.aheadMillis();
        // Written only when it changes: replicas keep the last recorded offset.
        if (aheadMillis != state.aheadMillis()) {
            writer.add(new Section.ClockOffset(aheadMillis));
        }
        // The entry records the free memory, so that all replicas refuse the same commands. A retried batch still gets
        // its original replies.
        long left = proposal.batches.isEmpty() ? Long.MAX_VALUE : evictions.freeBytes();
        boolean isFull = left < HeapBytes.array(proposal.bytes);
        if (!proposal.batches.isEmpty() || proposal.evictsFor != null) {
            // Divided among all in-flight entries: one short command in each could copy all the data.
            writer.add(new Section.Budget(isFull ? 0 : left / entriesInFlightMax));
        }
        if (!proposal.batches.isEmpty() && state.groupLevel() >= FeatureLevels.LEVEL_5) {
            long besideKeys = state.heapBytes() - (memory.rules().bytesMax() - left);
            writer.add(new Section.HeapLimit(Math.max(HEAP_BYTES_MIN, besideKeys - SPARED_HEAP_BYTES)));
        }
        // With eviction or per-database limits, each database gets its own sections instead.
        if (memory.hasSingleLimit() && memory.isOverdrawn(left)) {
            writer.add(new Section.Overdrawn(Section.Overdrawn.ALL));
            if (state.groupLevel() >= FeatureLevels.LEVEL_2 && memory.hasReserve(left)) {
                writer.add(new Section.Reserve(Section.Overdrawn.ALL));
            }
        }
        if (state.groupLevel() >= FeatureLevels.LEVEL_3) {
            addScriptLimits(proposal);
            evictions.hiddenLimitsFor(proposal).forEach(writer::add);
        }
        List<Section> databaseSections = evictions.sectionsFor(proposal);
        databaseSections.forEach(writer::add);
        if (needsCeilings(proposal)) {
            evictions.ceilingsFor(proposal).forEach(writer::add);
        }
        // The sections cover either all databases that are written to, or none.
        boolean isAnyFull =
                databaseSections.isEmpty() ? isFull : databaseSections.stream().anyMatch(EntryBuilder::marksFull);
        for (PendingBatch waiting : proposal.batches) {
            if (isAnyFull && !waiting.isReadOnly()) {
                writer.addRefused(waiting.batch, commands, database -> isFull(database, databaseSections));
            } else if (!waiting.isReadOnly()) {
                writer.add(waiting.batch);
            }
        }
        return writer.finish();
    }

    /** Adds the limits that differ from the defaults, so that all replicas stop a script at the same step. */
    private void addScriptLimits(Proposal proposal) {
        limited.clear();
        int last = -1;
        for (PendingBatch waiting : proposal.batches) {
            TimeAccounts accounts = waiting.batch.accounts();
            if (accounts.equals(TimeAccounts.NONE)) {
                continue; // the node's own commands
            }
            for (CommandBatch.Item item : waiting.batch.items()) {
                if (item.database() != last) {
                    long steps = accounts.scriptSteps(item.database());
                    boolean isOverdrawn = accounts.isOverdrawn(item.database());
                    if ((steps != 0 || isOverdrawn) && limited.add(item.database())) {
                        writer.add(new Section.ScriptLimit(item.database(), steps, isOverdrawn));
                    }
                }
                last = item.database();
            }
        }
    }

    private static boolean marksFull(Section section) {
        return section instanceof Section.DatabaseBudget memory && memory.bytes() == 0;
    }

    private static boolean isFull(int database, List<Section> databaseSections) {
        return databaseSections.isEmpty()
                || databaseSections.stream()
                        .anyMatch(section -> section instanceof Section.DatabaseBudget memory
                                && memory.database() == database
                                && marksFull(memory));
    }
}
