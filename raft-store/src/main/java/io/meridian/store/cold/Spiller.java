// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.cold;

import io.meridian.engine.apply.GroupState;
import io.meridian.engine.cold.ColdRecord;
import io.meridian.engine.cold.ValueVersion;
import io.meridian.engine.keyspace.ColdValues;
import io.meridian.engine.keyspace.Spill;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Moves a state's values into its folder, and compacts that. Thread-safe; callers must not hold the group's lock. */
public final class Spiller {
    private final LockedState state;
    private final ColdFolder folder;
    // Held from the start of a spill to its end. It is fair, so that a compaction does not starve an applier.
    private final ReentrantLock spilling = new ReentrantLock(true);

    public Spiller(LockedState state, ColdFolder folder) {
        this.state = state;
        this.folder = folder;
    }

    /** Takes one step towards freeing this much memory; returns false if no value may go cold. */
    public boolean spill(long bytes) throws IOException {
        return run(group -> group.coldValues().beginSpill(bytes)).isPresent();
    }

    /** The same for one database. */
    public boolean spill(int database, long bytes) throws IOException {
        return run(group -> group.coldValues().beginSpill(database, bytes)).isPresent();
    }

    /** See {@link ColdValues#beginForcedSpill}. */
    public void force(BooleanSupplier isChosen) throws IOException {
        var _ = sweep(cold -> cold.beginForcedSpill(isChosen), () -> true);
    }

    /** Copies the live records out of the files that need it, on a disk with ample space. */
    public UnreadableValues compact(BooleanSupplier mayContinue) throws IOException {
        return compact(CompactionRoom.AMPLE, mayContinue);
    }

    /**
     * Copies the live records out of the files that need it.
     *
     * @param mayContinue is asked before each step
     */
    public UnreadableValues compact(CompactionRoom room, BooleanSupplier mayContinue) throws IOException {
        Set<Long> files =
                folder.chooseToCompact(state.read(group -> group.coldValues().liveBytes()), room);
        return files.isEmpty() ? UnreadableValues.NONE : sweep(cold -> cold.beginCompaction(files), mayContinue);
    }

    /** Finds the values that the log has declared lost. */
    public UnreadableValues findLost(BooleanSupplier mayContinue) throws IOException {
        return sweep(cold -> cold.beginCompaction(Set.of(ColdRecord.LOST.file())), mayContinue);
    }

    private UnreadableValues sweep(Function<ColdValues, ColdValues.Sweep> begin, BooleanSupplier mayContinue)
            throws IOException {
        ColdValues swept = state.read(GroupState::coldValues);
        ColdValues.Sweep sweep = state.read(_ -> begin.apply(swept));
        UnreadableValues unreadable = UnreadableValues.NONE;
        while (mayContinue.getAsBoolean()) {
            // A snapshot may have replaced the state.
            Optional<List<ValueVersion>> step =
                    run(group -> swept.equals(group.coldValues()) ? sweep.next() : Optional.empty());
            if (step.isEmpty()) {
                break;
            }
            unreadable = unreadable.and(step.get());
        }
        return unreadable;
    }

    /** Returns the unreadable values; empty if no spill began. */
    private Optional<List<ValueVersion>> run(Function<GroupState, Optional<Spill>> begin) throws IOException {
        spilling.lock();
        try {
            Spill spill = state.read(begin).orElse(null);
            if (spill == null) {
                return Optional.empty();
            }
            List<ValueVersion> unreadable = spill.write();
            if (!spill.isEmpty()) {
                var _ = state.change(_ -> spill.finish());
            }
            return Optional.of(unreadable);
        } finally {
            spilling.unlock();
        }
    }

    /**
     * Deletes the files without live records, unless a walk or a move may still read them. No other state may be
     * loading.
     *
     * @return the length of the deleted files that a snapshot may still link
     */
    public long deleteUnused() throws IOException {
        spilling.lock();
        try {
            Optional<Set<Long>> used = state.read(
                    group -> group.hasOpenCursor() || group.coldValues().isBeingCopied()
                            ? Optional.empty()
                            : Optional.of(group.coldValues().liveBytes().keySet()));
            // A replica that closes clears its folder while the state still has stubs.
            assert used.orElse(Set.of()).stream().allMatch(folder::has) || folder.isEmpty() : "a stub's file is gone";
            return used.isPresent() ? folder.retainOnly(used.get()) : 0;
        } finally {
            spilling.unlock();
        }
    }
}
