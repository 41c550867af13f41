// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.spill;

import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.cold.ValueVersion;
import io.meridian.engine.entry.Section;
import io.meridian.engine.value.Value;
import io.meridian.store.cold.ColdFolder;
import io.meridian.store.cold.ReplayCopies;
import io.meridian.store.files.FileErrors;
import io.meridian.store.state.AppliedState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a group running when its entries need values that no peer can supply (ADR 0100). Thread-safe.
 *
 * <ul>
 *   <li>A new entry on a group's only replica is amended, so that it fails the same commands wherever it is applied.
 *   <li>An entry that may have been acknowledged is replayed with the {@link ReplayCopies}.
 *   <li>Where amendments cannot help, the leader declares the values lost.
 * </ul>
 */
public final class UnreadableWrites {
    private static final Logger LOG = LoggerFactory.getLogger(UnreadableWrites.class);

    /**
     * Limit (storage): Writes that fail on damaged [cold values](../guides/cold-values.md#faults), each of which
     * syncs the log again | {AMENDMENTS_MAX} per group | Values that a restart cannot repair are declared lost
     */
    private static final int AMENDMENTS_MAX = 4_096;

    /** The peers are asked about damaged values for about this long at a time. */
    private static final long ASKING_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The group's log. */
    public interface Log {
        /** Whether the group has no other replica, and none is about to join or has yet to leave. */
        boolean isOnlyCopy();

        /** Whether the Raft configuration has no other replica. One may be waiting to join. */
        boolean isOnlyMember();

        /** Whether a new replica needs a snapshot. */
        boolean isCompacted();

        /** Durably appends a section to the entry that is being applied; false if a peer may have that entry. */
        boolean amendIfUnsent(long index, Section section) throws IOException;

        boolean isLeading();

        /** Whether this replica leads, and an entry is from its current term. */
        boolean hasProposed(long index);

        /** Whether each peer confirms that it will never have the value. Blocks for a second for each. */
        boolean isMissingOnAllPeers(ValueVersion value);

        void propose(Section section);
    }

    private final String group;
    private final AppliedState state;
    private final SpillScheduler node;
    private final ColdFolder folder;
    private final ReplayCopies copies;
    private final AtomicInteger amendments = new AtomicInteger();
    private volatile @Nullable Log log;

    UnreadableWrites(String group, Path directory, AppliedState state, SpillScheduler node, ColdFolder folder) {
        this.group = group;
        this.state = state;
        this.node = node;
        this.folder = folder;
        this.copies = new ReplayCopies(directory);
    }

    /** Call it before Raft starts. */
    public void recordIn(Log groupLog) {
        log = groupLog;
    }

    ReplayCopies copies() {
        return copies;
    }

    /** Whether the current entry is applied for the first time, so that nobody has seen its result. */
    private boolean isEntryNew() {
        Log known = log;
        // After a pause the state counts as loading until it has applied again what it had.
        return known != null && !state.isLoading() && known.hasProposed(state.visibleIndex());
    }

    private boolean isOnlyCopy() {
        Log known = log;
        return known != null && known.isOnlyCopy();
    }

    /** Copies a value that the current entry reads if no peer has it, and returns how many bytes that took. */
    long keepForReplay(ValueVersion version, Value value) {
        try {
            return isOnlyCopy() && node.disk.hadSpaceFor(value.memoryBytes()) && isEntryNew()
                    ? copies.add(state.visibleIndex(), version, value)
                    : 0;
        } catch (IOException failed) {
            LOG.debug("group {}: a value was not copied for a replay: {}", group, FileErrors.text(failed));
            return 0;
        }
    }

    Optional<Bytes> findForReplay(ValueVersion version) {
        try {
            return copies.isEmpty() || isEntryNew() ? Optional.empty() : copies.find(version);
        } catch (IOException failed) {
            LOG.warn("group {}: the copies for its replay cannot be read: {}", group, FileErrors.text(failed));
            return Optional.empty();
        }
    }

    void releaseCopies(long newestSnapshot) throws IOException {
        if (!isOnlyCopy() || isEntryNew()) {
            copies.replayEnded(state.visibleIndex());
        }
        copies.releaseUpTo(newestSnapshot);
    }

    /** See {@code ColdStorage.recordUnreadable}. */
    boolean record(int item, ValueVersion value) {
        Log known = log;
        boolean isEntryNew = isEntryNew();
        boolean canAmend = state.groupLevel() >= FeatureLevels.LEVEL_5;
        // An earlier leader or process may have sent an old entry to a replica that is still waiting to join.
        if (known == null || !((isEntryNew && canAmend) || (node.skipsUnreadable && known.isOnlyCopy()))) {
            return false;
        }
        try {
            if (canAmend) {
                if (!known.amendIfUnsent(state.visibleIndex(), new Section.Unreadable(item, value))) {
                    return false;
                }
                amendments.incrementAndGet();
            }
        } catch (IOException failed) {
            LOG.error("group {}: entry {} cannot be amended: {}", group, state.visibleIndex(), FileErrors.text(failed));
            return false;
        }
        LOG.error(
                "group {}: a write of entry {} {}: {} cannot be read",
                group,
                state.visibleIndex(),
                isEntryNew ? "fails" : "is skipped, although it may have been acknowledged",
                value.describe());
        return true;
    }

    /**
     * Declares damaged values lost if the group's other replicas lack them too, because those could neither load a
     * snapshot nor apply a write that needs one. A replica without peers keeps them for as long as it can: a restart,
     * or a file that is put back, may still repair them. Blocks.
     */
    void giveUpIfNeeded(List<ValueVersion> unreadable) {
        Log known = log;
        if (unreadable.isEmpty()) {
            amendments.set(0);
            return;
        }
        if (known == null || !known.isLeading() || state.groupLevel() < FeatureLevels.LEVEL_5) {
            return;
        }
        boolean isOverLimit = known.isOnlyMember() && amendments.get() >= AMENDMENTS_MAX;
        if (known.isOnlyCopy() && !isOverLimit) {
            return;
        }
        long startedNanos = node.clock.nanos();
        List<ValueVersion> lost = unreadable.stream()
                .takeWhile(_ -> node.clock.nanos() - startedNanos < ASKING_NANOS)
                .filter(value -> isDamaged(value) && (isOverLimit || known.isMissingOnAllPeers(value)))
                .toList();
        if (!lost.isEmpty()) {
            LOG.error(
                    "group {}: no replica can read {} cold values, which are declared lost, such as {}",
                    group,
                    lost.size(),
                    lost.getFirst().describe());
            known.propose(new Section.LoseValues(lost));
        }
    }

    /**
     * Whether no replica may join until damaged values are repaired or declared lost. It could not load the snapshot,
     * and an entry that it has been sent cannot be amended.
     */
    public boolean blocksNewReplicas() {
        Log known = log;
        return known != null
                && state.groupLevel() >= FeatureLevels.LEVEL_5
                && known.isOnlyMember()
                && known.isCompacted()
                && folder.hasSuspectInSnapshot();
    }

    /** Whether this replica has that version of a value in a record that not even a restart would repair. */
    boolean isDamaged(ValueVersion value) {
        return state.read(held -> held.coldValues().recordOf(value))
                .filter(folder::isDamaged)
                .isPresent();
    }
}
