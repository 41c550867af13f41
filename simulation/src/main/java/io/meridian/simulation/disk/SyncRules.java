// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.disk;

import io.meridian.simulation.runtime.Scheduler;
import io.meridian.simulation.runtime.SimulatedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks at each rename and deletion on one disk that a power loss could not undo what the node relies on. A missing
 * sync thus fails the first scenario that reaches it, without any fault.
 *
 * <ul>
 *   <li>What is renamed into place has no unsynced bytes, and a directory has no unsynced names.
 *   <li>A replica's own snapshot replaces its log, so the records that it applied before are synced by then.
 *   <li>A thread syncs the directory of a rename before it deletes anything, and within a few seconds.
 * </ul>
 */
final class SyncRules {
    private static final Pattern SNAPSHOT = Pattern.compile("snapshot_(\\d+)");

    /** The threads that append the records of entries. What a repair has fetched, it can fetch again. */
    private static final String APPLIERS = "JRaft-FSMCaller";

    private static final long RENAME_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /**
     * What a node can derive again, what is durable only through the links in a snapshot, and what it sets aside or
     * is about to delete.
     */
    private static final Pattern EXEMPT = Pattern.compile("/(floor|retention)$"
            + "|/(indexes|partial[^/]*|drill|recovering|cold|sleeping|damaged|kept|dropped|replica|taken)(/|$)");

    private final Scheduler scheduler;
    private final Function<Path, Optional<UnsyncedWrites>> files;
    private final Consumer<String> onViolation;
    private final Map<Path, Name> unsyncedNames = new LinkedHashMap<>();
    private final Map<Path, Long> createdNanos = new HashMap<>();
    private final Map<String, Long> snapshotIndexes = new HashMap<>();

    private record Name(SimulatedProcess process, Thread thread, long nanos, boolean isRenamed) {}

    SyncRules(Scheduler scheduler, Function<Path, Optional<UnsyncedWrites>> files, Consumer<String> onViolation) {
        this.scheduler = scheduler;
        this.files = files;
        this.onViolation = onViolation;
    }

    static boolean isExempt(Path path) {
        return EXEMPT.matcher(path.toString()).find();
    }

    void created(Path path) {
        if (!isExempt(path)) {
            note(path, false);
            createdNanos.put(path, scheduler.nowNanos());
        }
    }

    private void note(Path path, boolean isRenamed) {
        unsyncedNames.put(
                path, new Name(scheduler.currentProcess(), Thread.currentThread(), scheduler.nowNanos(), isRenamed));
    }

    /** Records a sync of a directory that began at this time. */
    void synced(Path directory, long beganNanos) {
        unsyncedNames
                .entrySet()
                .removeIf(name -> directory.equals(name.getKey().getParent())
                        && name.getValue().nanos() <= beganNanos);
    }

    /** The names that a running process has yet to sync. A file system commits those of a crashed one by itself. */
    private Stream<Map.Entry<Path, Name>> pending() {
        unsyncedNames.values().removeIf(name -> name.process().isKilled());
        return unsyncedNames.entrySet().stream();
    }

    void beforeRename(Path from, Path to) throws IOException {
        if (!isExempt(to) && Files.exists(from)) {
            Matcher snapshot = SNAPSHOT.matcher(to.getFileName().toString());

            for (Path file : filesIn(from)) {
                requireSynced(file, "", Long.MAX_VALUE, to);
            }
            requireNames(from, to);
            Path directory = Objects.requireNonNull(to.getParent());
            if (snapshot.matches() && directory.endsWith("snapshot")) {
                Path replica = Objects.requireNonNull(directory.getParent());
                for (Path file : filesIn(replica.resolve("topics"))) {
                    requireSynced(file, APPLIERS, createdNanos.getOrDefault(from, 0L), to);
                }
                snapshotIndexes.merge(Disk.groupOf(replica), Long.parseLong(snapshot.group(1)), Math::max);
            }
            note(to, true);
            // A snapshot from a peer is renamed into its directory, and does not rely on local records.
            createdNanos.remove(directory);
        }
        forget(from);
    }

    private static List<Path> filesIn(Path path) throws IOException {
        if (!Files.exists(path)) {
            return List.of();
        }
        try (Stream<Path> all = Files.walk(path)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private void requireSynced(Path file, String threads, long beforeNanos, Path renamed) {
        if (files.apply(file)
                .filter(writes -> writes.hasWrite(threads, beforeNanos))
                .isPresent()) {
            onViolation.accept("completes " + renamed + ", but has not synced " + file);
        }
    }

    private void requireNames(Path directory, Path renamed) {
        pending()
                .filter(name ->
                        name.getKey().startsWith(directory) && !name.getKey().equals(directory))
                .findFirst()
                .ifPresent(name -> onViolation.accept(
                        "completes " + renamed + ", but has not synced the directory of " + name.getKey()));
    }

    void beforeDeletion(Path path) {
        forget(path);
        if (!isExempt(path)) {
            pending()
                    .filter(name -> name.getValue().isRenamed()
                            && name.getValue().thread().equals(Thread.currentThread()))
                    // A directory is renamed to have it disappear at once, before its files are deleted.
                    .filter(name -> !path.startsWith(name.getKey()))
                    .findFirst()
                    .filter(_ -> Files.exists(path))
                    .ifPresent(name -> onViolation.accept(
                            "deletes " + path + ", but has not synced the directory of " + name.getKey()));
        }
    }

    private void forget(Path path) {
        unsyncedNames.keySet().removeIf(name -> name.startsWith(path));
        createdNanos.remove(path);
    }

    /** Forgets the names whose sync has failed. Their threads have been told. */
    void excuse() {
        unsyncedNames.values().removeIf(name -> name.thread().equals(Thread.currentThread()));
    }

    /** Checks a disk that has been healthy for a while. */
    void requireRenamesSynced() {
        pending()
                .filter(name -> name.getValue().isRenamed()
                        && scheduler.nowNanos() - name.getValue().nanos() > RENAME_NANOS_MAX)
                .findFirst()
                .ifPresent(name -> onViolation.accept("never syncs the directory of " + name.getKey()));
    }

    /** The index of the newest snapshot that a group's replica has completed; 0 if there is none. */
    long snapshotIndex(String group) {
        return snapshotIndexes.getOrDefault(group, 0L);
    }
}
