// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.Reply;
import io.meridian.engine.apply.EntryCursor;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.SleepFile;
import io.meridian.engine.apply.SnapshotReader;
import io.meridian.engine.apply.WriteOutcomes.Outcome;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.entry.Section;
import io.meridian.engine.segment.SegmentAppend;
import io.meridian.store.cold.ScratchStorage;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.log.LogRecord;
import io.meridian.store.log.SegmentLog;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the outcomes of lost writes by applying the set-aside replica's log to a snapshot from before them. The state
 * is private and shares no lock with a running group; it is dropped as soon as it does not fit in memory. Not
 * thread-safe.
 */
final class OldReplica implements Closeable {
    private static final String SNAPSHOT_FILE = "keyspace";

    /** The group did not run a retried batch again. {@link LogScan} knows that only if the log has the first copy. */
    private static final Outcome DUPLICATE =
            new Outcome(new Reply.Failure("ERR duplicate batch"), false, false, List.of());

    private final Path directory;
    private final CommandTable commands;
    private final LongPredicate hasMemory;
    private final ScratchStorage cold;
    // The outcomes of the last applied entry.
    private final Map<LostWrite.Id, Outcome> outcomes = new HashMap<>();
    private @Nullable SegmentLog log;
    private @Nullable GroupState state;
    private @Nullable Path loadedSnapshot;
    private long nextIndex;
    private boolean hasStopped;
    private String whyUnknown = "a snapshot of the old replica includes them";

    interface Appends {
        void accept(SegmentAppend append) throws IOException;
    }

    /** @param hasMemory whether the heap can hold a state of this size */
    OldReplica(Path directory, CommandTable commands, LongPredicate hasMemory) {
        this.directory = directory;
        this.commands = commands;
        this.hasMemory = hasMemory;
        // Half of the memory is left for what cannot go cold.
        this.cold = new ScratchStorage(directory, commands.values(), bytes -> hasMemory.test(2 * bytes));
    }

    /** A write's outcome; call it in log order. Empty if it cannot be found; see {@link #whyUnknown}. */
    Optional<Outcome> outcomeOf(LostWrite write, long index) throws InterruptedIOException {
        advance(index, index);
        return Optional.ofNullable(outcomes.get(write.id()));
    }

    /** The state just before an entry; empty if it is unknown. Call it before {@link #outcomeOf}. */
    Optional<GroupState> stateBefore(long index) throws InterruptedIOException {
        advance(index, index - 1);
        return state().filter(_ -> nextIndex == index);
    }

    private void advance(long firstLost, long index) throws InterruptedIOException {
        if (!hasStopped) {
            try {
                if (log == null) {
                    log = openLog();
                }
                if (state == null) {
                    state = load(log.firstIndex(), firstLost);
                }
                applyUpTo(log, state, index, _ -> {});
            } catch (IOException | RuntimeException | VirtualMachineError failed) {
                state = null;
                outcomes.clear();
                hasStopped = true;
                whyUnknown = String.valueOf(failed.getMessage()).replaceAll("\\R", " ");
            }
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("the node is stopping");
        }
    }

    /** The state after the log's last entry. Call it instead of {@link #outcomeOf}. */
    GroupState lastState() throws IOException {
        return lastState(_ -> {});
    }

    /** The same, and passes on the batches that the entries after the snapshot add to segments. */
    GroupState lastState(Appends appends) throws IOException {
        log = openLog();
        GroupState last = load(log.firstIndex(), Long.MAX_VALUE);
        state = last;
        applyUpTo(log, last, log.lastIndex(), appends);
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("the node is stopping");
        }
        return last;
    }

    /** The state after the last {@link #outcomeOf}, or at a later snapshot; empty if it is unknown. */
    Optional<GroupState> state() {
        return Optional.ofNullable(state);
    }

    String whyUnknown() {
        return whyUnknown;
    }

    /**
     * Whether all databases in the snapshot and the log match, without applying anything. It stops at the first that
     * does not. The catalog's records count as the database {@link OpenDatabases#SYSTEM_ID}.
     */
    boolean holdsOnly(IntPredicate databases) throws IOException {
        long snapshot = newestSnapshot();
        if (snapshot > 0) {
            try (InputStream in = Files.newInputStream(snapshotFile(snapshot))) {
                if (!SnapshotReader.databaseIds(in, commands)
                        .map(ids -> ids.allMatch(databases))
                        .orElse(false)) {
                    return false;
                }
            }
        }
        try (SegmentLog entries = openLog()) {
            LogScan scan = new LogScan();
            for (long index = entries.firstIndex(); index <= entries.lastIndex(); index++) {
                if (!scan.next(entries.read(index).orElseThrow()).stream()
                        .allMatch(write -> opensOrDrops(write) || databases.test(write.database()))) {
                    return false;
                }
            }
            return entries.firstIndex() <= snapshot + 1;
        }
    }

    private boolean opensOrDrops(LostWrite write) {
        return write.database() == OpenDatabases.SYSTEM_ID
                && write.commands().stream()
                        .allMatch(command -> commands.requireAgain(command.args())
                                .spec()
                                .name()
                                .startsWith("MERIDIAN|DATABASE-"));
    }

    private SegmentLog openLog() throws IOException {
        if (!Files.exists(directory.resolve("log").resolve(SegmentLog.MANIFEST))) {
            throw new IOException("the folder has no old replica");
        }
        return SegmentLog.open(directory.resolve("log"), _ -> {});
    }

    private Path snapshotFile(long index) {
        return Objects.requireNonNull(ReplicaFolder.allSnapshotsIn(directory).get(index))
                .resolve(SNAPSHOT_FILE);
    }

    private void applyUpTo(SegmentLog entries, GroupState to, long index, Appends appends) throws IOException {
        for (; nextIndex <= index && !Thread.currentThread().isInterrupted(); nextIndex++) {
            LogRecord record = entries.read(nextIndex)
                    .orElseThrow(() -> new IOException("the old replica's log lacks entry " + nextIndex));
            if (!record.isRaftInternal()) {
                apply(to, record);
                for (SegmentAppend append : to.effects().takeAppends()) {
                    appends.accept(append);
                }
            }
        }
    }

    private GroupState load(long firstInLog, long firstLost) throws IOException {
        requireMemory(0);
        Long before = ReplicaFolder.allSnapshotsIn(directory).lowerKey(firstLost);
        long snapshot = before != null && before + 1 >= firstInLog ? before : firstInLog == 1 ? 0 : newestSnapshot();
        if (snapshot == 0) {
            nextIndex = 1;
            return cold.attach(new GroupState(commands));
        }
        Path file = snapshotFile(snapshot);
        loadedSnapshot = file;
        cold.readFrom(Objects.requireNonNull(file.getParent()));
        try (InputStream in = Files.newInputStream(file)) {
            GroupState loaded = cold.attach(
                    SnapshotReader.read(in, commands, Runnable::run, cold, this::requireMemory, (_, _) -> {}));
            SleepFile.wakeFrom(loaded, stub -> {
                requireMemory(loaded.residentBytes() + stub.bytes());
                return openFileOf(stub);
            });
            nextIndex = Math.max(snapshot, loaded.appliedIndex()) + 1;
            return loaded;
        }
    }

    /** Opens the file of a database that is asleep in the state. */
    InputStream openFileOf(SleepingKeys stub) throws IOException {
        return Files.newInputStream(Objects.requireNonNull(loadedSnapshot).resolveSibling(stub.fileName()));
    }

    /** The newest snapshot's index; 0 if there is none. */
    private long newestSnapshot() {
        NavigableMap<Long, Path> all = ReplicaFolder.allSnapshotsIn(directory);
        return all.isEmpty() ? 0 : all.lastKey();
    }

    private void apply(GroupState to, LogRecord record) {
        outcomes.clear();
        EntryCursor sections = to.open(record.index(), LogScan.entryOf(record));
        while (sections.hasNext()) {
            requireMemory(to.residentBytes());
            Section section = sections.peek();
            List<Outcome> found = sections.applyNextWithOutcomes();
            if (section instanceof Section.Writes batch) {
                if (sections.isDuplicate()) {
                    found = Collections.nCopies(batch.items(), DUPLICATE);
                }
                for (int position = 0; position < found.size(); position++) {
                    outcomes.putIfAbsent(
                            new LostWrite.Id(batch.origin(), batch.sequence(), position), found.get(position));
                }
            }
        }
        // Discards the effects, which have no listeners here.
        var _ = to.effects().take();
        cold.makeRoom();
    }

    private void requireMemory(long bytes) {
        if (!hasMemory.test(bytes)) {
            throw new IllegalStateException("the heap has no room for the old replica");
        }
    }

    @Override
    public void close() throws IOException {
        try (cold) {
            if (log != null) {
                log.close();
            }
        }
    }
}
