// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Digest;
import io.meridian.engine.apply.EntryCursor;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.SnapshotCursor;
import io.meridian.engine.apply.SnapshotReader;
import io.meridian.engine.cold.ColdValueException;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.RestoreLock;
import io.meridian.engine.entry.ItemReader;
import io.meridian.engine.entry.Section;
import io.meridian.engine.part.RegionQuorum;
import io.meridian.engine.part.RestoreLocks;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.store.cold.ScratchStorage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A replica of the simulator's own, with which the nodes' replicas must agree. It applies each entry of one group once,
 * serves no reads, and has nothing asleep or cold.
 *
 * <p>It is always saving a snapshot, one slice after each entry. At each checkpoint it loads that snapshot, replays the
 * entries since, and continues with the result. So every state passes through a snapshot, although no node restarts.
 * At some checkpoints it also replays them with all values cold.
 */
final class ReferenceReplica {
    private static final int ENTRIES_PER_CHECKPOINT_MAX = 40;
    private static final int CHECKPOINTS_PER_COLD_REPLAY = 4;

    private final String group;
    private final Path scratch;
    // The last batch that has written to a database.
    private final Map<Sender, Long> sequences = new HashMap<>();

    private final Map<Long, Digest> checkpoints = new HashMap<>();
    private final Map<Long, Bytes> unsaved = new LinkedHashMap<>();
    private GroupState state;
    private Saving saving;

    private record Sender(long origin, int database) {}

    /** The parts of a state that seldom change. A digest cannot show that one is missing from all snapshots. */
    private record Outline(
            int featureLevel,
            long metadataVersion,
            Map<Integer, KeyOwnership> ownerships,
            Map<String, RegionQuorum> quorums,
            List<RestoreLock> locks,
            Map<Integer, DatabaseCopy> open,
            BitSet dropped) {
        static Outline of(GroupState state) {
            RestoreLocks locks = state.parts().get(RestoreLocks.class);
            OpenDatabases databases = state.view(0, 0, 0, 0).databases();
            Map<Integer, DatabaseCopy> open = new TreeMap<>();
            databases.forEach((copy, id) -> open.put(id, copy));
            return new Outline(
                    state.featureLevel(),
                    state.metadata().version(),
                    state.ownerships(),
                    state.regionQuorums(),
                    open.keySet().stream().map(locks::of).toList(),
                    open,
                    databases.dropped());
        }
    }

    /** A snapshot in progress. */
    private static final class Saving {
        final CommandTable commands;
        final Outline outline;
        final SnapshotCursor cursor;
        final ByteArrayOutputStream file = new ByteArrayOutputStream();
        boolean hasMore = true;

        Saving(GroupState state) {
            this.commands = state.commands();
            this.outline = Outline.of(state);
            this.cursor = state.beginSnapshot();
        }

        void writeSlice() {
            if (hasMore) {
                hasMore = cursor.take(SnapshotCursor.SLICE_BYTES.get());
                cursor.write(block -> file.write(block.array(), block.offset(), block.length()));
            }
        }

        GroupState finishAndLoad() {
            while (hasMore) {
                writeSlice();
            }
            cursor.close();
            return load();
        }

        GroupState load() {
            try {
                return SnapshotReader.read(new ByteArrayInputStream(file.toByteArray()), commands, Runnable::run);
            } catch (IOException | CorruptBytesException failed) {
                throw Invariant.SNAPSHOTS.violated("a snapshot cannot be loaded: " + failed);
            }
        }
    }

    private ReferenceReplica(String group, GroupState state, Path scratch) {
        this.scratch = scratch;
        this.group = group;
        this.state = state;
        this.saving = new Saving(state);
    }

    /** Begins with a copy of a node's state; empty if that cannot be copied now. */
    static Optional<ReferenceReplica> copyOf(String group, GroupState state, Path scratch) {
        return state.canBeginSnapshot() && state.residency().sleepers().isEmpty()
                ? Optional.of(new ReferenceReplica(group, new Saving(state).finishAndLoad(), scratch))
                : Optional.empty();
    }

    /** Applies the entry that follows the last one. */
    void apply(long index, Bytes entry) {
        Bytes own = entry.copy();
        unsaved.put(index, own);
        apply(state, index, own, this::requireOrder);
        saving.writeSlice();
        boolean hasChanged = !Outline.of(state).equals(saving.outline);
        if (hasChanged || unsaved.size() == ENTRIES_PER_CHECKPOINT_MAX) {
            checkpoint(index, hasChanged);
        }
    }

    /** @param applied receives each batch that is no duplicate */
    private static void apply(GroupState target, long index, Bytes entry, Consumer<Section.Writes> applied) {
        EntryCursor sections = target.open(index, entry);
        while (sections.hasNext()) {
            Section section = sections.peek();
            var _ = sections.applyNext(null);
            if (section instanceof Section.Writes batch && !sections.isDuplicate()) {
                applied.accept(batch);
            }
        }
        var _ = target.effects().takeAppends();
        var _ = target.effects().take();
    }

    /** Finds a batch that has overtaken another, also if no client has commands in both. */
    private void requireOrder(Section.Writes batch) {
        ItemReader items = new ItemReader();
        for (ByteReader in = new ByteReader(batch.bytes()); in.remaining() > 0; ) {
            var _ = items.next(in);
            Long last = sequences.put(new Sender(batch.origin(), items.database()), batch.sequence());
            if (last != null && last > batch.sequence()) {
                throw Invariant.CONSISTENCY.violated("%s applies batch %d of an origin after %d, in database %d"
                        .formatted(group, batch.sequence(), last, items.database()));
            }
        }
    }

    private void requireSameWhenCold(long index, Digest digest) {
        try (ScratchStorage storage = new ScratchStorage(scratch, saving.commands.values(), _ -> false)) {
            GroupState cold = storage.attach(saving.load());
            unsaved.forEach((at, entry) -> {
                storage.makeRoom();
                apply(cold, at, entry, _ -> {});
            });
            if (!cold.digest().equals(digest) || cold.earliestExpiry() != state.earliestExpiry()) {
                throw Invariant.VALUES.violated("at index " + index + ", " + group + " differs if its values are cold");
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** @param hasChanged whether the outline has */
    private void checkpoint(long index, boolean hasChanged) {
        GroupState loaded = saving.finishAndLoad();
        String snapshot = "the snapshot of " + group + " at index " + loaded.appliedIndex();
        if (!Outline.of(loaded).equals(saving.outline)) {
            throw Invariant.SNAPSHOTS.violated(
                    snapshot + " has " + Outline.of(loaded) + ", instead of " + saving.outline);
        }
        unsaved.forEach((at, entry) -> apply(loaded, at, entry, _ -> {}));

        Digest digest = state.digest();
        if (!loaded.digest().equals(digest) || loaded.earliestExpiry() != state.earliestExpiry()) {
            throw Invariant.SNAPSHOTS.violated(
                    "%s and the entries up to %d yield %d keys that differ from the %d of a replica without it"
                            .formatted(snapshot, index, loaded.size(), state.size()));
        }
        requireDeletions(Outline.of(loaded).dropped());
        if (checkpoints.size() % CHECKPOINTS_PER_COLD_REPLAY == CHECKPOINTS_PER_COLD_REPLAY - 1) {
            requireSameWhenCold(index, digest);
        }
        if (hasChanged) {
            new RefusalCheck(group, state).requireAll();
        }
        unsaved.clear();
        checkpoints.put(index, digest);
        state = loaded;
        saving = new Saving(loaded);
    }

    private void requireDeletions(BitSet dropped) {
        if (!saving.outline.dropped().stream().allMatch(dropped::get)
                || dropped.stream().anyMatch(id -> state.size(id) > 0)) {
            throw Invariant.REVOCATIONS.violated(
                    group + " has keys of the deleted databases " + dropped + ", or has forgotten one");
        }
    }

    /** Checks a node's state after an entry, if that is a checkpoint. */
    void compare(String node, long index, GroupState other) {
        Digest expected = checkpoints.get(index);
        try {
            if (expected != null && other.canBeginSnapshot() && !other.digest().equals(expected)) {
                throw Invariant.SAME_ENTRIES.violated(
                        "at index %d of %s, the digest of %s differs from the reference".formatted(index, group, node));
            }
        } catch (ColdValueException unreadable) {
            throw Invariant.VALUES.violated(node + " has lost a value: " + unreadable.getMessage());
        }
    }
}
