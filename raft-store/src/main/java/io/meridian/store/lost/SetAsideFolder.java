// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.command.CommandTable;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.log.Folders;
import io.meridian.store.segment.SegmentName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A folder of lost writes or a kept replica, for erasing deleted databases. Only one thread at a time may use a folder,
 * also through {@link LostFolder}.
 *
 * <p>Apart from its segment files, an old replica is removed whole or not at all. Its log cannot be applied without any
 * one database's earlier entries or sleep file, and it may have the only copy of other databases' writes.
 */
public record SetAsideFolder(Path path) {
    private static final Pattern FILE_OF_DATABASE = Pattern.compile("database-(\\d{1,9})[-.].*");

    /** Where a store with this directory keeps the replicas whose writes it has not extracted. */
    public static Path keptIn(Path store) {
        return store.resolve("kept");
    }

    /** The folders of a store, including those that are still being written. */
    public static List<SetAsideFolder> allIn(Path store) throws IOException {
        List<Path> all = new ArrayList<>(LostFolder.list(LostFolder.parentIn(store)));
        all.addAll(LostFolder.list(keptIn(store)));
        return all.stream().filter(Files::isDirectory).map(SetAsideFolder::new).toList();
    }

    /** Whether the node has finished writing the folder. The other methods require that. */
    public boolean isComplete() throws IOException {
        LostFolder lost = new LostFolder(path);
        return hasReplica()
                || (hasWritesFile() && (lost.areOutcomesChecked() || !lost.lacksReplica()))
                || filesOfDatabases().keySet().stream().anyMatch(SetAsideFolder::isOldKeys);
    }

    private boolean hasReplica() {
        return Files.exists(path.resolve(LostFolder.REPLICA));
    }

    private boolean hasWritesFile() {
        return Files.exists(path.resolve(WritesFile.NAME));
    }

    private static boolean isOldKeys(Path file) {
        return file.toString().endsWith(LostFolder.OLD_KEYS_SUFFIX);
    }

    /** The files that belong to a single database, with its id. */
    private Map<Path, Integer> filesOfDatabases() throws IOException {
        Map<Path, Integer> files = new TreeMap<>();
        for (Path file : LostFolder.list(path)) {
            Matcher name = FILE_OF_DATABASE.matcher(file.getFileName().toString());
            if (name.matches()) {
                files.put(file, Integer.parseInt(name.group(1)));
            }
        }
        return files;
    }

    private Path segmentFolder() {
        return ReplicaFolder.segmentsIn(path.resolve(LostFolder.REPLICA));
    }

    /** The old replica's segment files, with the ids of their databases. Applying its log needs none of them. */
    private Map<Path, Integer> segmentFiles() throws IOException {
        Map<Path, Integer> files = new TreeMap<>();
        for (Path file : LostFolder.list(segmentFolder())) {
            SegmentName.parse(file.getFileName().toString()).ifPresent(name -> files.put(file, name.database()));
        }
        return files;
    }

    /** Whether the old replica has records of topics. */
    public boolean hasSegments() throws IOException {
        return !segmentFiles().isEmpty();
    }

    /** The databases that have segment files in the folder, or writes or keys outside its old replica. */
    public Set<Integer> databases() throws IOException {
        Set<Integer> ids = new TreeSet<>(filesOfDatabases().values());
        ids.addAll(segmentFiles().values());
        if (hasWritesFile()) {
            WritesFile.<IOException>read(path, (write, _) -> {
                if (!write.isErased()) {
                    ids.add(write.database());
                }
            });
        }
        return ids;
    }

    /** Whether the old replica, if any, has only databases that match. It stops at the first that does not. */
    public boolean replicaHoldsOnly(IntPredicate databases, CommandTable commands) throws IOException {
        try (OldReplica replica = new OldReplica(path.resolve(LostFolder.REPLICA), commands, _ -> false)) {
            return !hasReplica() || replica.holdsOnly(databases);
        }
    }

    /**
     * Erases some of the {@link #databases}, and returns whether it could. A folder of version 0.1 keeps its {@code
     * .resp} files, because together they identify where in the log the lost writes start.
     */
    public boolean erase(Set<Integer> databases) throws IOException {
        boolean hadSegments = delete(segmentFiles(), databases);
        if (hadSegments) {
            Folders.sync(segmentFolder());
        }
        if (!hasWritesFile() && hasReplica()) {
            Map<Path, Integer> exports = filesOfDatabases();
            exports.keySet().removeIf(file -> file.toString().endsWith(".resp"));
            boolean hadExports = delete(exports, databases);
            Folders.sync(path);
            return hadSegments || hadExports;
        }
        // The files first, which makes room for the rewrite.
        var _ = delete(filesOfDatabases(), databases);
        if (hasWritesFile()) {
            WritesFile.rewrite(path, write -> databases.contains(write.database()) ? write.erased() : write);
        }
        Folders.sync(path);
        return true;
    }

    /** Returns whether any of the files belonged to the databases. */
    private static boolean delete(Map<Path, Integer> files, Set<Integer> databases) throws IOException {
        files.values().retainAll(databases);
        for (Path file : files.keySet()) {
            Files.delete(file);
        }
        return !files.isEmpty();
    }

    /** Deletes the folder from a store. It is renamed first, so that a crash leaves nothing unreadable in its place. */
    public void deleteFrom(Path store) throws IOException {
        finishDeletionIn(store);
        Files.move(path, trashIn(store), StandardCopyOption.ATOMIC_MOVE);
        Folders.sync(store);
        finishDeletionIn(store);
    }

    /** Removes what an interrupted {@link #deleteFrom} has left. */
    public static void finishDeletionIn(Path store) throws IOException {
        Folders.deleteAll(trashIn(store));
    }

    private static Path trashIn(Path store) {
        return store.resolve("erased");
    }
}
