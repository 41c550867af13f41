// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import io.meridian.control.move.OldState;
import io.meridian.control.operation.Outcome;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.apply.DatabaseCursor;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.SleepFile;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.store.Store;
import io.meridian.store.files.FileErrors;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.lost.LostFolder;
import io.meridian.store.lost.SetAsideFolder;
import io.meridian.store.segment.SegmentName;
import java.io.BufferedInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports the old replica's last state in each folder that lacks some of its lost writes, or that was kept unread, and
 * reports these folders. Not thread-safe; it shares the thread of replays.
 */
final class IncompleteFolders {
    private static final Logger LOG = LoggerFactory.getLogger(IncompleteFolders.class);

    /** Stands for the one group of a database that has never moved. */
    private static final String ONLY_GROUP = "old";

    private final Path directory;
    private final Store store;
    private final CommandTable commands;
    private final LongPredicate hasMemory;
    // A failed export is too expensive to repeat unless an operator asks.
    private final Set<LostFolder> tried = new HashSet<>();

    IncompleteFolders(Path directory, Store store, CommandTable commands, LongPredicate hasMemory) {
        this.directory = directory;
        this.store = store;
        this.commands = commands;
        this.hasMemory = hasMemory;
    }

    /** Exports the folders that are new. Call it about once a second. */
    void exportNew() {
        try {
            List<LostFolder> folders = LostFolder.incompleteIn(directory);
            tried.retainAll(folders);
            for (LostFolder folder : folders) {
                if (folder.isCoverageKnown() && folder.needsExport() && tried.add(folder)) {
                    LOG.warn("{}", export(folder));
                }
            }
        } catch (IOException | RuntimeException unreadable) {
            LOG.debug("the folders of lost writes cannot be listed", unreadable);
        }
    }

    /**
     * Adds the incomplete folders to the outcome of a replay, which then is incomplete too, and names the kept
     * replicas. If the request is for one of those, the result is that of its export instead.
     */
    Outcome addTo(Outcome replay, Optional<String> only, boolean isDryRun) {
        List<String> lines = new ArrayList<>();
        try {
            for (LostFolder folder : LostFolder.incompleteIn(directory)) {
                if (only.map(folder.name()::equals).orElse(true)) {
                    lines.add(export(folder));
                }
            }
        } catch (IOException unreadable) {
            lines.add("the lost writes may be incomplete: " + FileErrors.text(unreadable));
        }
        boolean isIncomplete = !lines.isEmpty();
        for (Path kept : keptFolders()) {
            String name = String.valueOf(kept.getFileName());
            if (only.isEmpty()) {
                lines.add(kept + " has a replica that may be the only copy of its databases: export them with --folder "
                        + name);
            } else if (only.get().equals(name)) {
                return isDryRun ? Outcome.done("this would export the databases in " + kept) : exportKept(kept);
            }
        }
        if (lines.isEmpty()) {
            return replay;
        }
        return new Outcome(
                replay.state() == Outcome.State.DONE && isIncomplete && !isDryRun
                        ? Outcome.State.INCOMPLETE
                        : replay.state(),
                replay.message() + "\n" + String.join("\n", lines),
                replay.table(),
                replay.done(),
                replay.total());
    }

    private List<Path> keptFolders() {
        File[] folders = SetAsideFolder.keptIn(directory).toFile().listFiles();
        return Stream.of(folders == null ? new File[0] : folders)
                .map(File::toPath)
                .filter(folder -> Files.exists(folder.resolve(LostFolder.REPLICA)))
                .sorted()
                .toList();
    }

    /** Only on request, because most kept replicas are copies of a group that has all their data. */
    private Outcome exportKept(Path folder) {
        try {
            new LostFolder(folder).export(commands, hasMemory, (state, files) -> export(state, files, folder));
            try (Stream<Path> files = Files.list(folder)) {
                List<String> exported = files.map(file -> String.valueOf(file.getFileName()))
                        .filter(name -> name.startsWith("database-"))
                        .sorted()
                        .toList();
                return Outcome.done(
                        exported.isEmpty()
                                ? "the replica in " + folder + " has no data of any database"
                                : "no database was changed. " + folder + " now has " + exported
                                        + ": see docs/operations/members.md#kept-replicas");
            }
        } catch (IOException | RuntimeException failed) {
            return Outcome.refused("the replica in " + folder + " cannot be exported: " + failed.getMessage());
        }
    }

    /** Exports a folder unless that is done, and describes it for the operator. */
    private String export(LostFolder folder) {
        String problem = folder.path() + " is incomplete: the log may not have had all lost writes any more. Keep it. ";
        try {
            if (folder.needsExport()) {
                folder.export(commands, hasMemory, (state, files) -> export(state, files, folder.path()));
            }
            return problem
                    + "Its files database-ID-old-* have the old state: see docs/runbooks.md#incomplete-lost-writes";
        } catch (IOException | RuntimeException failed) {
            return problem + "Its old state cannot be exported, which 'admin replay-lost' tries again: "
                    + failed.getMessage();
        }
    }

    private void export(GroupState state, SleepFile.Source sleepFiles, Path folder) throws IOException {
        Set<Integer> databases = new TreeSet<>();
        state.databases().forEach(databases::add);
        databases.remove(OpenDatabases.SYSTEM_ID);
        Path segments = ReplicaFolder.segmentsIn(folder.resolve(LostFolder.REPLICA));
        for (int database : databases) {
            OldState old = new OldState(folder, database, () -> walk(state.beginWalk(database), sleepFiles));
            KeyOwnership ownership = state.ownerships().get(database);
            // Also the keys that have moved away: the failover may have lost their new copy.
            requireSpace(state.memoryBytes(database));
            old.saveKeys(ownership == null ? Layout.first(ONLY_GROUP) : ownership.next(), _ -> true);
            old.saveMessages();
            requireSpace(state.topics().segments(database).stream()
                    .mapToLong(Segment::length)
                    .sum());
            old.saveRecords(
                    Long.MIN_VALUE,
                    (segment, each) ->
                            read(segments.resolve(new SegmentName(database, segment.id()).fileName()), segment, each));
        }
    }

    /** A sleeping database is read from its file, so it needs no memory. */
    private static OldState.Walk walk(DatabaseCursor cursor, SleepFile.Source sleepFiles) {
        if (cursor.stub().isEmpty()) {
            return new OldState.Walk(cursor, cursor::take, cursor::close);
        }
        InputStream file = unchecked(() -> sleepFiles.open(cursor.stub().orElseThrow()));
        boolean[] hasBegun = {false};
        BooleanSupplier take = () -> unchecked(() -> {
            if (!hasBegun[0]) {
                cursor.readFrom(file);
                hasBegun[0] = true;
            }
            return cursor.takeFromFile();
        });
        return new OldState.Walk(
                cursor,
                take,
                () -> unchecked(() -> {
                    cursor.close();
                    file.close();
                    return true;
                }));
    }

    private interface FileStep<T> {
        T run() throws IOException;
    }

    private static <T> T unchecked(FileStep<T> step) {
        try {
            return step.run();
        } catch (IOException failed) {
            throw new UncheckedIOException("a sleeping database cannot be read: " + FileErrors.text(failed), failed);
        }
    }

    /** Twice the size leaves room for Base64, and for the node's own writes. */
    private void requireSpace(long bytes) throws IOException {
        if (bytes > 0 && !store.hasDiskSpaceFor(2 * bytes)) {
            throw new IOException("the disk has too little space");
        }
    }

    /** Reads a file as far as it has whole batches. The old replica may have stopped before it had written the rest. */
    private static void read(Path file, Segment segment, OldState.Sink each) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            for (long left = Math.min(segment.length(), Files.size(file)); left > 0; ) {
                byte[] header = in.readNBytes(BatchHeader.BYTES);
                int length = BatchHeader.of(Bytes.of(header)).totalBytes();
                if (length > left) {
                    throw new CorruptBytesException("a record batch is truncated");
                }
                byte[] batch = Arrays.copyOf(header, length);
                var _ = in.readNBytes(batch, header.length, length - header.length);
                each.accept(Bytes.of(batch));
                left -= length;
            }
        } catch (NoSuchFileException | CorruptBytesException missing) {
            LOG.warn("the export of old records lacks the rest of {}: {}", file, missing.toString());
        }
    }
}
