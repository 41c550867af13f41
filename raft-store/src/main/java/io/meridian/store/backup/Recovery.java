// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.apply.EntryCursor;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.SnapshotReader;
import io.meridian.engine.cold.ColdValueException;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.entry.EntryReader;
import io.meridian.engine.entry.Section;
import io.meridian.store.cold.ScratchStorage;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Point-in-time recovery of a group's state: loads a backup, checks it against the live replica's digest, and applies
 * the archived entries to it.
 */
public final class Recovery {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

    /** More than the clocks of two groups can differ by. */
    private static final long CLOCK_SKEW_MILLIS = 60_000;

    private final GroupFiles files;
    private final Backup backup;
    private final ProgressListener progressListener;
    private final GroupState state;
    private final RecoveredSleepers sleepers;
    private final RecoveredSegments segments;
    // The applied index, counting Raft's internal entries.
    private long index;

    /**
     * A recovered state. Closing it deletes its scratch files.
     *
     * @param sleepers the files of its sleeping databases, which have not necessarily been read yet
     * @param segments likewise, the files of its topics
     * @param millis the agreed wall clock time of its last entry
     * @param digest as the group's replicas had it at this index
     * @param lostKeys those whose values it lacks
     * @param databases by id, including those that only a later backup lists, since the archive may have their keys
     * @param isGoalInGap whether the requested time lies in a gap, and this is the last state before it
     * @param damage if the latest state was requested: what is wrong with a newer backup that was skipped
     */
    public record Recovered(
            GroupState state,
            RecoveredSleepers sleepers,
            RecoveredSegments segments,
            Backup backup,
            long index,
            long millis,
            String digest,
            LostKeys lostKeys,
            Map<Integer, String> databases,
            boolean isGoalInGap,
            Optional<String> damage)
            implements Closeable {
        /**
         * Resets the state for its new group, pauses its queues, and removes the members of its consumer groups.
         * Sleeping databases that have a queue or topics wake.
         *
         * @param group its name in the new cluster
         * @param contested by database: the groups that may be restored with a later layout of it
         * @return how many queues it has paused
         */
        public int prepareRestore(String group, Map<Integer, List<String>> contested) throws IOException {
            // The new group counts a queue that has moved.
            Set<Integer> moved = contested.keySet().stream()
                    .filter(id -> !state.databases().isMain(id))
                    .collect(Collectors.toSet());
            // First, because it decides which group has the queue of a database that was moving.
            state.resetForRestore();
            List<Integer> withHiddenKeys = new ArrayList<>();
            state.databases().forEach(id -> {
                SleepingKeys stub = state.residency().stubOf(id);
                if (state.databases().hiddenBytes(id) > 0
                        && state.databases().isMain(id)
                        && (stub == null || !sleepers.isLost(stub))) {
                    withHiddenKeys.add(id);
                }
            });
            int paused = 0;
            try {
                for (int database : withHiddenKeys) {
                    boolean isPaused = state.adaptRestored(database);
                    paused += isPaused && !moved.contains(database) ? 1 : 0;
                    sleepers.afterEntry(state);
                }
                // Last, so that the queue is paused if the group turns out to own it.
                for (Map.Entry<Integer, List<String>> database : contested.entrySet()) {
                    state.contestAfterRestore(database.getKey(), group, database.getValue());
                    sleepers.afterEntry(state);
                }
            } catch (UncheckedIOException failed) {
                throw failed.getCause();
            }
            return paused;
        }

        @Override
        public void close() throws IOException {
            try (segments) {
                sleepers.close();
            }
        }
    }

    /**
     * The incarnation of a group that a restore would use.
     *
     * @param since see {@link Origin#since}
     * @param isMetadataGroup whether it was its cluster's metadata group
     */
    public record Chosen(long since, boolean isMetadataGroup) {}

    /**
     * The databases whose records another group's recovery lacks.
     *
     * @param sinceMillis the replay starts from the last backup up to this time, or else from the first one
     * @param untilMillis the time of that other group's state
     * @param incarnations see {@link RestorePoint#incarnations}
     */
    public record Moved(Set<Integer> databases, long sinceMillis, long untilMillis, Set<Long> incarnations) {}

    private Recovery(
            GroupFiles files,
            Backup backup,
            ProgressListener progressListener,
            GroupState state,
            RecoveredSleepers sleepers,
            RecoveredSegments segments) {
        this.sleepers = sleepers;
        this.segments = segments;
        this.files = files;
        this.backup = backup;
        this.progressListener = progressListener;
        this.state = state;
    }

    /**
     * Recovers a state. Throws {@link UnusableException} if the target lacks the restore point, or a required file is
     * damaged.
     *
     * @param isUnused whether the group had no database in an incarnation's last state; that state then also serves
     *     for times before the next incarnation
     */
    public static Recovered recover(
            GroupFiles files,
            RestorePoint goal,
            CommandTable commands,
            ProgressListener progressListener,
            Predicate<GroupState> isUnused,
            RecoveredSleepers.Scratch scratch)
            throws IOException {
        Inventory found = Inventory.read(files, goal.incarnations());
        Optional<String> rivals = new Incarnations(found)
                .rivalsAmong(
                        found.coverages().stream().filter(goal::isReachedFrom).toList());
        if (rivals.isPresent()) {
            throw new UnusableException(files + " has " + rivals.get() + ". Choose one with --incarnation");
        }
        Inventory.Coverage reach = found.best(goal::isReachedFrom)
                .orElseThrow(() -> new UnusableException(
                        "there is no " + goal.wanted() + " in " + files + earliest(found, goal) + damageIn(found)));
        Backup backup = reach.backup();
        Optional<UnusableException> unreadable = found.missingKey(other -> other != backup.incarnation());
        if (unreadable.isPresent() && goal.backup().isEmpty()) {
            throw UnusableException.ofMissingKey(
                    files + " has backups of another incarnation, which may be the right one. "
                            + unreadable.get().getMessage() + ". Or choose with --incarnation");
        }
        if (goal.isNewest() && reach.isBeforeGap()) {
            throw new UnusableException(found.archive(backup.incarnation())
                            .lostEndAfter(reach.end())
                            .map(lost -> "the archive has lost its end, up to " + lost.name() + ". Its last state, of ")
                            .orElse(
                                    "the group continued after a gap in the archive. The last state before the gap, of ")
                    + Instant.ofEpochMilli(reach.untilMillis()) + ", must be named: --backup " + backup.id()
                    + " --index " + reach.end().index() + damageIn(found));
        }
        return load(
                files,
                backup,
                commands,
                progressListener,
                scratch,
                Set.of(),
                recovery -> recovery.replay(found, reach, goal, isUnused));
    }

    /**
     * Recovers the records of databases that have moved from this group to another one. The caller must close the
     * result, which is empty if the group has no backup.
     */
    public static Optional<RecoveredSegments> movedSegments(
            GroupFiles files,
            Moved moved,
            CommandTable commands,
            ProgressListener progressListener,
            RecoveredSleepers.Scratch scratch)
            throws IOException {
        Inventory found = Inventory.read(files, moved.incarnations());
        Inventory.Coverage reach = found.best(candidate -> candidate.backup().millis() <= moved.sinceMillis())
                .or(() -> found.coverages().stream().findFirst())
                .orElse(null);
        if (reach == null) {
            return Optional.empty();
        }
        Backup backup = reach.backup();
        return load(files, backup, commands, progressListener, scratch, moved.databases(), recovery -> {
            recovery.completeBackup();
            List<Archive.Slice> slices = found.archive(backup.incarnation()).slices(backup.position(), reach.end());
            var _ = recovery.applyArchive(slices, reach.end().index(), moved.untilMillis() + CLOCK_SKEW_MILLIS);
            recovery.sleepers.close();
            return Optional.of(recovery.segments);
        });
    }

    /**
     * Shows how each history of a group ends, without loading keys or applying entries: the header of its last usable
     * backup, and the entries after that. Skips damaged files, beyond which no restore gets either.
     *
     * @param sinceMillis earlier backups and their entries are shown too, back to this time
     */
    public static void scanEnds(
            GroupFiles files,
            long sinceMillis,
            CommandTable commands,
            Consumer<GroupState> onHeader,
            Consumer<Bytes> onEntry)
            throws IOException {
        record End(long incarnation, Position position) {}
        Inventory found = Inventory.read(files);
        Map<End, Backup> scanned = new HashMap<>();
        for (Inventory.Coverage reach : found.coverages().reversed()) {
            Backup backup = reach.backup();
            End end = new End(backup.incarnation(), reach.end());
            Backup later = scanned.get(end);
            if (later != null && later.millis() <= sinceMillis) {
                continue;
            }
            try {
                onHeader.accept(SnapshotReader.header(
                        new PartsStream(
                                backup.snapshotParts(),
                                part -> files.get(backup.names().snapshot(part))),
                        commands));
                for (int part = 0; part < backup.entryParts(); part++) {
                    scanEntries(files, backup.names().entries(part), onEntry);
                }
                scanned.put(end, backup);
                for (Archive.Slice slice : found.archive(backup.incarnation()).slices(backup.position(), reach.end())) {
                    if (later == null || slice.afterIndex() < later.position().index()) {
                        scanEntries(files, slice.segment().name(), onEntry);
                    }
                }
            } catch (UnusableException | CorruptBytesException unusable) {
                LOG.debug("backup {} in {} is not scanned to its end: {}", backup.id(), files, unusable.getMessage());
            } catch (UncheckedIOException failed) {
                if (!(failed.getCause() instanceof UnusableException)) {
                    throw failed.getCause();
                }
            }
        }
    }

    private static void scanEntries(GroupFiles files, String name, Consumer<Bytes> onEntry) throws IOException {
        EntryPack.read(files.get(name)).forEach(entry -> onEntry.accept(entry.bytes()));
    }

    private interface Replay<T> {
        T from(Recovery loaded) throws IOException;
    }

    /** Loads a backup's snapshot and continues from it. The scratch files are deleted if that fails. */
    private static <T> T load(
            GroupFiles files,
            Backup backup,
            CommandTable commands,
            ProgressListener progressListener,
            RecoveredSleepers.Scratch scratch,
            Set<Integer> moved,
            Replay<T> replay)
            throws IOException {
        InputStream snapshot = new PartsStream(backup.snapshotParts(), part -> {
            progressListener.report("loading backup " + backup.id(), part, backup.snapshotParts());
            return files.get(backup.names().snapshot(part));
        });
        ScratchStorage cold = scratch.newStorage(commands.values());
        RecoveredSleepers sleepers = new RecoveredSleepers(files, backup, scratch, cold);
        RecoveredSegments segments = new RecoveredSegments(files, backup, scratch, moved);
        T recovered = null;
        try (ExecutorService cores =
                Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors())) {
            GroupState loaded = SnapshotReader.read(snapshot, commands, cores, cold, _ -> {}, sleepers::afterLoading);
            sleepers.attach(loaded);
            recovered = replay.from(new Recovery(files, backup, progressListener, loaded, sleepers, segments));
            return recovered;
        } catch (CorruptBytesException corrupt) {
            throw new UnusableException("backup " + backup.id() + " cannot be used: " + corrupt.getMessage());
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        } finally {
            if (recovered == null) {
                try (segments) {
                    sleepers.close();
                }
            }
        }
    }

    /** Describes the incarnation that {@link #recover} would use; empty if there is none, or it has no origin. */
    public static Optional<Chosen> chosenFor(GroupFiles files, RestorePoint goal) throws IOException {
        Inventory found = Inventory.read(files, goal.incarnations());
        return found.best(goal::isReachedFrom)
                .map(reach -> reach.backup().incarnation())
                .flatMap(incarnation -> {
                    List<Origin> origins = found.origin(incarnation);
                    boolean isMetadataGroup = origins.stream().anyMatch(origin -> origin.cluster() == incarnation);
                    return origins.stream().findFirst().map(origin -> new Chosen(origin.since(), isMetadataGroup));
                });
    }

    /** Says what is wrong with the last damaged backup; empty if there is none. */
    private static String damageIn(Inventory found) {
        return found.damaged().entrySet().stream()
                .max(Map.Entry.comparingByKey())
                .map(damaged -> "; backup " + damaged.getKey() + " cannot be used: " + damaged.getValue())
                .orElse("");
    }

    /** Names the earliest restorable time if the requested one is before it; otherwise empty. */
    private static String earliest(Inventory found, RestorePoint goal) {
        return found.coverages().stream()
                .map(Inventory.Coverage::backup)
                .filter(backup -> goal.backup().map(backup.id()::equals).orElse(true))
                .findFirst()
                .filter(oldest -> oldest.millis() > goal.lastMillis())
                .map(oldest -> ": the earliest possible time is " + Instant.ofEpochMilli(oldest.millis()))
                .orElse("");
    }

    /** Whether a group has complete backups, but only from after the requested time, as when it was added later. */
    public static boolean beginsAfter(GroupFiles files, RestorePoint goal) throws IOException {
        if (goal.time().isEmpty()) {
            return false;
        }
        Inventory found = Inventory.read(files, goal.incarnations());
        // An unreadable backup may be an earlier one, so the recovery must name it.
        return found.missingKey(_ -> true).isEmpty()
                && found.best(_ -> true).isPresent()
                && found.best(reach -> reach.backup().millis() <= goal.lastMillis())
                        .isEmpty();
    }

    private Recovered replay(
            Inventory found, Inventory.Coverage reach, RestorePoint goal, Predicate<GroupState> isUnused)
            throws IOException {
        Archive archive = found.archive(backup.incarnation());
        completeBackup();
        long lastIndex =
                goal.isJustTheBackup() ? index : goal.index().orElse(reach.end().index());
        List<Archive.Slice> slices = archive.slices(backup.position(), reach.end());
        boolean isAtEnd = applyArchive(slices, lastIndex, goal.lastMillis());
        if (!isAtEnd) {
            requirePassedOnce(slices, goal.lastMillis());
        }
        long millis = state.epochMillis() - state.aheadMillis();
        long knownMillis = Math.max(millis, backup.millis());
        boolean isInGap = goal.time().isPresent() && isAtEnd && reach.isBeforeGap() && goal.lastMillis() > knownMillis;
        // A group that continued after this state may have received keys from one whose archive ends before that move.
        if (isInGap && !(found.endsIncarnation(reach) && isUnused.test(state))) {
            throw new UnusableException("the archive in " + files + " does not cover "
                    + goal.time().get() + ": the last time before its gap is " + Instant.ofEpochMilli(knownMillis)
                    + (reach.mayCatchUp() ? ". If the group still runs, the rest may just not be archived yet" : ""));
        }
        LostKeys lostKeys = LostKeys.declareIn(state);
        String digest = index == backup.position().index() && hasDigest() ? backup.digest() : digest();
        Optional<String> damage = goal.isNewest() ? found.damageAfter(backup) : Optional.empty();
        return new Recovered(
                state,
                sleepers,
                segments,
                backup,
                index,
                millis,
                digest,
                lostKeys,
                found.databases(backup.incarnation()),
                isInGap,
                damage);
    }

    /** Rejects a time that occurred twice because the clock was set back; only the operator knows which is meant. */
    private void requirePassedOnce(List<Archive.Slice> slices, long millis) throws UnusableException {
        for (Archive.Slice slice : slices.reversed()) {
            // A segment with only Raft's internal entries has no time.
            long segmentMillis = slice.segment().lastMillis();
            if (slice.lastIndex() > index + 1 && segmentMillis > 0 && segmentMillis <= millis) {
                throw new UnusableException("a clock was set, so that the archive in " + files + " has passed "
                        + Instant.ofEpochMilli(millis)
                        + " twice. Choose another time, or restore this group by --index "
                        + index + " for the first pass, or by --index " + slice.lastIndex() + " for "
                        + Instant.ofEpochMilli(segmentMillis) + " of the last");
            }
        }
    }

    private void completeBackup() throws IOException {
        for (int part = 0; part < backup.entryParts(); part++) {
            for (EntryPack.Entry entry : EntryPack.read(files.get(backup.names().entries(part)))) {
                apply(entry);
            }
        }
        index = backup.position().index();
        if (!hasDigest()) {
            return;
        }
        String digest = digest();
        if (!digest.equals(backup.digest())) {
            throw new UnusableException("backup " + backup.id() + " has the digest " + digest + " at index " + index
                    + ", but the replica that it was made of had " + backup.digest());
        }
    }

    /** Whether the backup's state can be compared with its replica's. Otherwise only checksums protect it. */
    private boolean hasDigest() {
        return backup.lostKeys().isEmpty() && !backup.digest().equals(Backup.NO_DIGEST);
    }

    /** Applies entries up to an index; returns false if it stopped early at an entry later than the given time. */
    private boolean applyArchive(List<Archive.Slice> slices, long lastIndex, long lastMillis) throws IOException {
        long first = index;
        for (Archive.Slice slice : slices) {
            if (index == lastIndex) {
                break;
            }
            progressListener.report("applying the archive", index - first, lastIndex - first);
            long upTo = Math.min(slice.lastIndex(), lastIndex);
            for (EntryPack.Entry entry :
                    EntryPack.read(files.get(slice.segment().name()))) {
                if (entry.index() > slice.afterIndex() && entry.index() <= upTo) {
                    if (lastMillis != Long.MAX_VALUE && agreedClockMillis(entry) > lastMillis) {
                        index = entry.index() - 1;
                        return false;
                    }
                    apply(entry);
                }
            }
            index = upTo;
            segments.prune(state);
        }
        return true;
    }

    private long agreedClockMillis(EntryPack.Entry entry) {
        EntryReader read = EntryReader.open(entry.bytes());
        long aheadMillis = state.aheadMillis();
        for (Section section : read.sections()) {
            if (section instanceof Section.ClockOffset agreedClock) {
                aheadMillis = agreedClock.aheadMillis();
            }
        }
        return Math.max(state.epochMillis(), read.epochMillis()) - aheadMillis;
    }

    private void apply(EntryPack.Entry entry) throws IOException {
        EntryCursor sections = state.open(entry.index(), entry.bytes());
        try {
            while (sections.hasNext()) {
                var _ = sections.applyNext(null);
            }
        } catch (ColdValueException unreadable) {
            if (backup.lostKeys().isEmpty() || unreadable.value().isEmpty()) {
                throw new IOException(unreadable.getMessage(), unreadable);
            }
            throw new UnusableException("backup " + backup.id() + " lacks "
                    + unreadable.value().get().describe() + ", but entry " + entry.index()
                    + " needs it. Restore an earlier --time");
        }
        segments.afterEntry(state);
        // Discards the other effects, which have no listeners here.
        var _ = state.effects().take();
        sleepers.afterEntry(state);
    }

    private String digest() {
        progressListener.report("computing the digest", 0, 0);
        return state.digest().toString();
    }
}
