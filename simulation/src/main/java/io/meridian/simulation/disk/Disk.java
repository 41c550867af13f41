// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.disk;

import io.meridian.simulation.runtime.Scheduler;
import java.io.IOException;
import java.io.SyncFailedException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One machine's disk, which is a real folder.
 *
 * <p>A power loss undoes bytes that were not synced. Creations, renames, deletions and truncations are durable at once,
 * but {@link SyncRules} requires the syncs of their directories.
 */
public final class Disk {
    private static final long SYNC_NANOS_MIN = 100_000;
    private static final long SYNC_NANOS_MAX = 2_000_000;

    private final Scheduler scheduler;
    private final Path folder;
    private final SyncRules rules;
    // By file key, in the order of opening, because the keys differ from run to run.
    private final Map<Object, UnsyncedWrites> files = new LinkedHashMap<>();
    // By file key. They stay open, so that no new file gets the same key.
    private final Map<Object, FileChannel> unreadable = new LinkedHashMap<>();
    // By group: all that its replica has ever synced to its log, oldest first.
    private final Map<String, List<String>> logs = new HashMap<>();

    private long freeBytes = Long.MAX_VALUE;
    private long slowSyncNanos;
    private boolean failsSyncs;
    private int failures;

    Disk(Scheduler scheduler, Path folder, Consumer<String> onViolation) {
        this.scheduler = scheduler;
        this.folder = folder;
        this.rules = new SyncRules(scheduler, this::writesOf, onViolation);
    }

    public Path folder() {
        return folder;
    }

    /** The group of a replica's directory. */
    public static String groupOf(Path replica) {
        return replica.getFileName().toString().replaceAll("^g-|_0040.*", "").replace("_002f", "/");
    }

    SyncRules rules() {
        return rules;
    }

    private Optional<UnsyncedWrites> writesOf(Path file) {
        try {
            return Optional.ofNullable(files.get(
                    Files.readAttributes(file, BasicFileAttributes.class).fileKey()));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Whether a group's replica has ever synced the entry that begins with this text, or a snapshot that covers it. */
    public boolean hasSynced(String group, long index, String start) {
        return rules.snapshotIndex(group) >= index || hasLogged(group, start);
    }

    public boolean hasLogged(String group, String start) {
        return logs.getOrDefault(group, List.of()).reversed().stream().anyMatch(part -> part.contains(start));
    }

    public void requireRenamesSynced() {
        rules.requireRenamesSynced();
    }

    /** Has another program take all space but this much. Only the node's writes change it afterwards. */
    public void setFreeBytes(long bytes) {
        freeBytes = bytes;
    }

    long freeBytes() {
        return freeBytes;
    }

    /** Records a write, or fails it for lack of space. */
    void write(UnsyncedWrites file, long position, long length) throws IOException {
        if (freeBytes < length) {
            failures++;
            throw new IOException("No space left on device");
        }
        freeBytes -= file.add(position, length, scheduler.nowNanos());
    }

    /** Stops tracking a file whose last link is about to be deleted. */
    void release(Path file) throws IOException {
        Map<String, Object> attributes;
        try {
            attributes = Files.readAttributes(file, "unix:nlink,fileKey");
        } catch (NoSuchFileException _) {
            return;
        }
        UnsyncedWrites writes =
                Integer.valueOf(1).equals(attributes.get("nlink")) ? files.remove(attributes.get("fileKey")) : null;
        if (writes != null) {
            writes.close();
        }
    }

    /** Adds this time to each sync. */
    public void slowDownSyncs(Duration time) {
        slowSyncNanos = time.toNanos();
    }

    public void failSyncs(boolean whether) {
        failsSyncs = whether;
    }

    /** How many syncs and writes have failed so far. */
    public int failures() {
        return failures;
    }

    /** Undoes some unsynced writes. The machine's process must have been killed. */
    public void losePower() {
        try {
            for (UnsyncedWrites file : files.values()) {
                file.lose(scheduler.random());
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Flips a byte in each file whose path within the disk matches, and returns those paths. */
    public List<Path> damage(Pattern paths) {
        return damage(paths, bytes -> bytes[scheduler.random().nextInt(bytes.length)] ^= 1);
    }

    /** Like {@link #damage(Pattern)}, but zeroes whole files, of which a single bit would rarely be in use. */
    public List<Path> overwrite(Pattern paths) {
        return damage(paths, bytes -> Arrays.fill(bytes, (byte) 0));
    }

    /** Like {@link #damage(Pattern)}, but changes only the first copy of a text in each file. */
    public List<Path> damage(Pattern paths, String text) {
        return damage(paths, bytes -> {
            int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text);
            if (at >= 0) {
                bytes[at] = 0;
            }
        });
    }

    /** The matching files that contain a text. */
    public List<Path> find(Pattern paths, String text) {
        List<Path> found = new ArrayList<>();
        var _ = change(paths, file -> {
            if (Files.isRegularFile(file)
                    && Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                found.add(file);
            }
        });
        return found;
    }

    /** Like {@link #damage(Pattern)}, but keeps only this many eighths of each file. */
    public List<Path> truncate(Pattern paths, int eighths) {
        return change(paths, file -> {
            byte[] bytes = Files.readAllBytes(file);
            Files.write(file, Arrays.copyOf(bytes, bytes.length / 8 * eighths));
        });
    }

    /** Like {@link #damage(Pattern)}, but deletes the files. */
    public List<Path> delete(Pattern paths) {
        return change(paths, Files::deleteIfExists);
    }

    /** Like {@link #damage(Pattern)}, but reading the files fails, as at a bad sector. */
    public List<Path> failReads(Pattern paths) {
        return change(
                paths,
                file -> unreadable.put(
                        Files.readAttributes(file, BasicFileAttributes.class).fileKey(), FileChannel.open(file)));
    }

    void requireReadable(BasicFileAttributes file) throws IOException {
        if (unreadable.containsKey(file.fileKey())) {
            throw new IOException("Input/output error");
        }
    }

    private List<Path> damage(Pattern paths, Consumer<byte[]> change) {
        return change(paths, file -> {
            byte[] bytes = Files.readAllBytes(file);
            if (bytes.length > 0) {
                change.accept(bytes);
                Files.write(file, bytes);
            }
        });
    }

    /** The sizes of the files whose paths within the disk match. */
    public Map<Path, Long> sizes(Pattern paths) {
        Map<Path, Long> sizes = new TreeMap<>();
        var _ = change(paths, file -> sizes.put(folder.relativize(file), Files.size(file)));
        return sizes;
    }

    private interface FileChange {
        void of(Path file) throws IOException;
    }

    private List<Path> change(Pattern paths, FileChange change) {
        try (Stream<Path> all = Files.exists(folder) ? Files.walk(folder) : Stream.empty()) {
            List<Path> matching = all.map(folder::relativize)
                    .filter(path -> paths.matcher(path.toString()).matches())
                    .toList();
            for (Path path : matching) {
                change.of(folder.resolve(path));
            }
            return matching;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Leaves the machine an empty folder. Its process must have been killed. */
    public void unmount() {
        try {
            Files.move(Files.createDirectories(folder), unmounted());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    public boolean isUnmounted() {
        return Files.exists(unmounted());
    }

    /** Undoes {@link #unmount}, unless the disk has been wiped since. */
    public void mount() {
        try {
            if (isUnmounted()) {
                Disks.delete(folder);
                Files.move(unmounted(), folder);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private Path unmounted() {
        return folder.resolveSibling(folder.getFileName() + ".unmounted");
    }

    /** Deletes all files. The machine's process must have been killed. */
    public void wipe() {
        try {
            for (UnsyncedWrites file : files.values()) {
                file.close();
            }
            files.clear();
            for (FileChannel file : unreadable.values()) {
                file.close();
            }
            unreadable.clear();
            Disks.delete(unmounted());
            Disks.delete(folder);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The undo log of a file that has just been opened; null if a power loss cannot affect it. */
    @Nullable
    UnsyncedWrites track(Path file, BasicFileAttributes attributes, boolean isWritable) throws IOException {
        UnsyncedWrites known = files.get(attributes.fileKey());
        if (known == null && isWritable) {
            known = new UnsyncedWrites(
                    file,
                    Optional.of(file)
                            .filter(_ -> file.toString().contains(".entries"))
                            .map(_ -> logs.computeIfAbsent(
                                    groupOf(file.resolveSibling("..").normalize()), _ -> new ArrayList<>())::add));
            files.put(attributes.fileKey(), known);
        }
        if (known != null && attributes.size() == 0) {
            // Opening it may have truncated it.
            known.syncUpTo(known.count());
        }
        return known;
    }

    void sync(Path path, @Nullable UnsyncedWrites file) throws IOException {
        long beganNanos = scheduler.nowNanos();
        long count = file == null ? 0 : file.count();
        scheduler.delay(scheduler.random().nextLong(SYNC_NANOS_MIN, SYNC_NANOS_MAX) + slowSyncNanos);
        if (failsSyncs) {
            failures++;
            rules.excuse();
            throw new SyncFailedException("Input/output error");
        }
        if (file == null) {
            rules.synced(path, beganNanos);
            return;
        }

        file.syncUpTo(count);
    }
}
