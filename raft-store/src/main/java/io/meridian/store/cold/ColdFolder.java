// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.cold;

import io.meridian.engine.Bytes;
import io.meridian.engine.Threshold;
import io.meridian.engine.cold.ColdRecord;
import io.meridian.engine.cold.ColdValueException;
import io.meridian.engine.value.ValueTypes;
import io.meridian.store.files.FileErrors;
import io.meridian.store.log.Folders;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of cold values that one state refers to. Thread-safe.
 *
 * <p>A restart needs none of them: each snapshot has its own hard links, and the log has everything since. Either link
 * stands in for the other if that is lost. A file without any is treated like an empty one.
 */
public final class ColdFolder {
    private static final Logger LOG = LoggerFactory.getLogger(ColdFolder.class);

    private static final Threshold FILE_BYTES_MAX = new Threshold("cold file bytes", 128 << 20, 4 << 10);

    /** A file is small below the full size divided by this. */
    private static final int SMALL_DIVISOR = 32;

    /** Each snapshot ends a file, so small ones are merged once there are more than this. */
    private static final Threshold SMALL_FILES_MAX = new Threshold("small cold files", 16, 2);

    /** The bytes written between two syncs. One sync of a whole file would stall the log's syncs behind it. */
    private static final long SYNC_BYTES = 8L << 20;

    private final Path directory;
    private final LongSupplier ids;
    private final Supplier<Optional<Path>> newestSnapshot;
    private final AtomicBoolean isSnapshotDamaged = new AtomicBoolean();
    private final Map<Long, File> files = new ConcurrentSkipListMap<>();
    private final AtomicLong temporaryNames = new AtomicLong();
    // The file that values are appended to. Guarded by the monitor.
    private @Nullable File active;

    private final class File {
        final long id;
        volatile long bytes;
        // Whether a snapshot has it, so that it is synced.
        volatile boolean isSaved;
        // The newest snapshot when another began to link it; null if a loaded snapshot has it. That other may fail.
        volatile @Nullable Path savedAfter;
        // Whether a read, a write or a check has failed. Its values are then copied to another file.
        volatile boolean isSuspect;
        // Whether an earlier process has left it, and the loaded snapshot has no link to it.
        volatile boolean isLeftover;

        File(long id) {
            this.id = id;
        }

        Path path() {
            return directory.resolve(ColdFile.nameOf(id));
        }
    }

    /** For a state without snapshots. */
    public ColdFolder(Path directory, LongSupplier ids) {
        this(directory, ids, Optional::empty);
    }

    /**
     * @param directory is created with the first file
     * @param ids names new files; those of snapshots go to other replicas, so the ids must be unique among all
     * @param newestSnapshot the folder of the snapshot that a restart would load
     */
    public ColdFolder(Path directory, LongSupplier ids, Supplier<Optional<Path>> newestSnapshot) {
        this.newestSnapshot = newestSnapshot;
        this.directory = directory;
        this.ids = ids;
    }

    public boolean isEmpty() {
        return files.isEmpty();
    }

    public boolean has(long id) {
        return files.containsKey(id);
    }

    /** Whether a file has failed a read, a write or a check, and has not been deleted yet. */
    public boolean hasSuspect() {
        return files.values().stream().anyMatch(file -> file.isSuspect);
    }

    public boolean isSuspect(long id) {
        File file = files.get(id);
        return file != null && file.isSuspect;
    }

    /** Like {@link #hasSuspect}, for the files that a restart would write again. */
    public boolean hasSuspectAfterSnapshot() {
        return files.values().stream().anyMatch(file -> file.isSuspect && !isInNewestSnapshot(file));
    }

    /** Like {@link #hasSuspect}, for the files that the newest snapshot links. */
    public boolean hasSuspectInSnapshot() {
        return files.values().stream().anyMatch(file -> file.isSuspect && isInNewestSnapshot(file));
    }

    /** The length of all files, including their garbage. */
    public long bytes() {
        return files.values().stream().mapToLong(file -> file.bytes).sum();
    }

    /** See {@code ColdSource.read}. */
    public Bytes read(ColdRecord record) {
        try {
            return ColdFile.read(directory, record);
        } catch (ColdValueException failed) {
            File file = files.get(record.file());
            // A reader without the group's lock may ask for a file that has been deleted.
            if (file != null) {
                if (relink(file)) {
                    return ColdFile.read(directory, record);
                }
                suspect(file, String.valueOf(failed.getMessage()));
            }
            throw failed;
        }
    }

    /** Whether a restart would load a file, rather than write its values again. */
    private boolean isInNewestSnapshot(File file) {
        return file.isSaved && !newestSnapshot.get().orElse(directory).equals(file.savedAfter);
    }

    /** Reads a record, and returns whether it is damaged or missing for good: a restart would not repair it. */
    public boolean isDamaged(ColdRecord record) {
        try {
            var _ = read(record);
            return false;
        } catch (ColdValueException failed) {
            File file = files.get(record.file());
            return file != null && isInNewestSnapshot(file) && ColdFile.isDamage(failed, directory);
        }
    }

    /** Whether the newest snapshot has been found, since the last call, to lack a file or to link a damaged one. */
    public boolean pollSnapshotDamage() {
        return isSnapshotDamaged.getAndSet(false);
    }

    /** Replaces a file that was deleted or replaced with the snapshot's link, and returns whether it did. */
    private boolean relink(File file) {
        Path saved = file.isSaved && !file.isSuspect ? savedPathOf(file).orElse(null) : null;
        if (saved == null
                || isSameFile(saved, file.path())
                || ColdFile.problemWith(saved, file.bytes).isPresent()) {
            return false;
        }
        try {
            link(file, saved);
            LOG.warn("{} was missing or replaced, and has been restored from {}", file.path(), saved);
            return true;
        } catch (IOException failed) {
            LOG.warn("{} cannot be restored from {}: {}", file.path(), saved, FileErrors.text(failed));
            return false;
        }
    }

    private Optional<Path> savedPathOf(File file) {
        return newestSnapshot.get().map(snapshot -> snapshot.resolve(ColdFile.nameOf(file.id)));
    }

    private static boolean isSameFile(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException _) {
            return false; // One of them is missing.
        }
    }

    private void link(File file, Path existing) throws IOException {
        Path temporary = temporaryPath();
        Folders.link(temporary, existing);
        Files.move(temporary, file.path(), StandardCopyOption.ATOMIC_MOVE);
        // A rename between two links to the same file removes neither.
        Files.deleteIfExists(temporary);
    }

    private void suspect(File file, String problem) {
        if (!file.isSuspect && !Thread.currentThread().isInterrupted()) {
            file.isSuspect = true;
            isSnapshotDamaged.compareAndSet(false, file.isSaved);
            LOG.warn("the values in {} will be copied to another file: {}", file.path(), problem);
        }
    }

    /** See {@code ColdStorage.append}. */
    public synchronized List<ColdRecord> append(List<Bytes> values) throws IOException {
        File file = active;
        if (file == null || file.isSuspect || file.bytes >= FILE_BYTES_MAX.get()) {
            Files.createDirectories(directory);
            file = new File(ids.getAsLong());
            files.put(file.id, file);
            active = file;
        }
        assert !file.isSaved : "a file that a snapshot links is appended to";
        long start = file.bytes;
        ByteBuffer block = ColdFile.blockOf(values);
        try (FileChannel out = FileChannel.open(file.path(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            // The next block overwrites whatever a failure leaves behind.
            while (block.hasRemaining()) {
                out.write(block, start + block.position());
            }
            if (start / SYNC_BYTES < (start + block.limit()) / SYNC_BYTES) {
                sync(file, out);
            }
        }
        file.bytes = start + block.limit();
        List<ColdRecord> records = new ArrayList<>(values.size());
        int offset = (int) start + ColdFile.BLOCK_HEAD;
        for (Bytes value : values) {
            records.add(new ColdRecord(file.id, offset, value.length(), ColdFile.checksumOf(value)));
            offset += value.length();
        }
        return records;
    }

    /** After a failure, another sync could succeed without writing the same pages. */
    private void sync(File file, FileChannel channel) throws IOException {
        try {
            channel.force(true);
        } catch (IOException failed) {
            suspect(file, FileErrors.text(failed));
            throw failed;
        }
    }

    private synchronized void seal(File file) {
        active = file.equals(active) ? null : active;
    }

    /**
     * Links files into the folder of a snapshot, which the caller syncs. Returns their lengths by name.
     *
     * <p>A new file is synced and read first, and must be intact: the previous snapshot and the log may be the last
     * good copy of its values. One that an earlier snapshot had is no worse here than there.
     */
    public Map<String, Long> linkInto(Path snapshot, Set<Long> linked) throws IOException {
        Map<String, Long> lengths = new TreeMap<>();
        for (long id : linked) {
            File file = files.get(id);
            if (file == null) {
                throw new NoSuchFileException(ColdFile.nameOf(id));
            }
            if (!file.isSaved) {
                complete(file);
            } else if (Files.notExists(file.path()) && !relink(file)) {
                suspect(file, "it is missing");
                Files.createDirectories(directory);
                Files.createFile(file.path());
            }
            Folders.link(snapshot.resolve(ColdFile.nameOf(id)), file.path());
            lengths.put(ColdFile.nameOf(id), file.bytes);
        }
        return lengths;
    }

    private void complete(File file) throws IOException {
        seal(file);
        if (!check(file)) {
            throw new IOException(file.path() + " may be damaged");
        }
        try (FileChannel channel = FileChannel.open(file.path(), StandardOpenOption.WRITE)) {
            sync(file, channel.truncate(file.bytes));
        }
        file.savedAfter = newestSnapshot.get().orElse(directory);
        file.isSaved = true;
    }

    private boolean check(File file) {
        Optional<String> problem = ColdFile.problemWith(file.path(), file.bytes).filter(_ -> !relink(file));
        problem.ifPresent(text -> suspect(file, text));
        return problem.isEmpty() && !file.isSuspect;
    }

    /** The ids of all files, in ascending order. */
    public List<Long> ids() {
        return List.copyOf(files.keySet());
    }

    /** Reads a file, if it still exists, so that damage is found while peers have its values. Returns its length. */
    public long scrub(long id) {
        File file = files.get(id);
        if (file == null || !check(file)) {
            return 0;
        }
        if (file.isSaved
                && savedPathOf(file)
                        .filter(saved -> saved.toFile().length() != file.bytes)
                        .isPresent()) {
            isSnapshotDamaged.set(true);
        }
        return file.bytes;
    }

    /** Takes over the files of a snapshot, in place of any with the same names. */
    public void adoptFrom(Path snapshot) throws IOException {
        for (long id : ColdFile.idsIn(snapshot)) {
            File file = new File(id);
            link(file, snapshot.resolve(ColdFile.nameOf(id)));
            file.bytes = Files.size(file.path());
            file.isSaved = true;
            files.put(id, file);
        }
    }

    /**
     * Checks the files that a loaded state refers to against its snapshot. The values of one that is missing or cut
     * short are unreadable until a peer supplies them.
     */
    public void verifyLoaded(Path snapshot, Map<Long, Long> liveBytes) throws IOException {
        liveBytes.forEach((id, bytes) -> {
            File file = files.computeIfAbsent(id, File::new);
            if (file.bytes < bytes) {
                file.isSaved = true;
                file.isLeftover = false;
                suspect(file, "it is missing or cut short");
            } else if (file.isLeftover) {
                file.isSaved = true;
                file.isLeftover = false;
                LOG.warn("{} lacks a file, so {} takes its place", snapshot, file.path());
                isSnapshotDamaged.set(true);
            }
        });
        if (!liveBytes.isEmpty()) {
            Files.createDirectories(directory);
        }
        for (File file : List.copyOf(files.values())) {
            if (file.isLeftover) {
                files.remove(file.id);
                Files.deleteIfExists(file.path());
            }
        }
    }

    /** Keeps the files of a snapshot readable after a newer one has replaced it. */
    public HeldColdFiles hold(Path snapshot, ValueTypes types) throws IOException {
        List<Long> held = ColdFile.idsIn(snapshot);
        return new HeldColdFiles(snapshot, held, directory.resolve("held-" + temporaryNames.incrementAndGet()), types);
    }

    private Path temporaryPath() throws IOException {
        return Files.createDirectories(directory).resolve("tmp-" + temporaryNames.incrementAndGet());
    }

    /**
     * The files whose live records should be copied to a new one: suspects, those that are half garbage, and small
     * ones. Nothing more is appended to them.
     *
     * <p>Only a file that is copied completely frees space, so the emptiest go first. On a low disk an eighth of
     * garbage is enough, in a file of any size.
     */
    Set<Long> chooseToCompact(Map<Long, Long> liveBytes, CompactionRoom room) {
        record Used(File file, long bytes, long liveBytes, boolean isSuspect) {}
        List<Used> used = files.values().stream()
                .filter(file -> liveBytes.containsKey(file.id))
                .map(file -> new Used(file, file.bytes, liveBytes.getOrDefault(file.id, 0L), file.isSuspect))
                .sorted(Comparator.comparingDouble(one -> one.isSuspect ? 0 : (double) one.liveBytes / one.bytes))
                .toList();
        long smallBytes = FILE_BYTES_MAX.get() / SMALL_DIVISOR;
        boolean mergesSmall =
                used.stream().filter(one -> one.bytes < smallBytes).count() > SMALL_FILES_MAX.get();
        Set<Long> chosen = new TreeSet<>();
        long copiedBytes = 0;
        for (Used one : used) {
            boolean isWasteful = room.isDiskLow()
                    ? one.liveBytes < one.bytes - one.bytes / 8
                    : one.bytes < smallBytes ? mergesSmall : one.liveBytes < one.bytes / 2;
            if ((one.isSuspect || isWasteful)
                    && copiedBytes + one.liveBytes <= (one.file.isSaved ? room.savedBytes() : room.bytes())) {
                copiedBytes += one.liveBytes;
                seal(one.file);
                chosen.add(one.file.id);
            }
        }
        return chosen;
    }

    /** Deletes all other files, and returns the length of those that a snapshot may still link. */
    long retainOnly(Set<Long> used) throws IOException {
        long savedBytes = 0;
        for (File file : List.copyOf(files.values())) {
            if (!used.contains(file.id)) {
                seal(file);
                files.remove(file.id);
                Files.deleteIfExists(file.path());
                savedBytes += file.isSaved ? file.bytes : 0;
                isSnapshotDamaged.compareAndSet(false, file.isSaved && file.isSuspect);
            }
        }
        return savedBytes;
    }

    /** Deletes what an earlier process has left, except files that the newest snapshot may have lost its links to. */
    public synchronized void open() throws IOException {
        files.clear();
        active = null;
        if (newestSnapshot.get().isEmpty() || !Files.isDirectory(directory)) {
            clear();
            return;
        }
        for (long id : ColdFile.idsIn(directory)) {
            File file = new File(id);
            file.bytes = Files.size(file.path());
            file.isLeftover = true;
            files.put(id, file);
        }
        try (Stream<Path> all = Files.list(directory)) {
            for (Path path : all.toList()) {
                if (!ColdFile.isName(path.getFileName().toString())) {
                    Folders.deleteAll(path);
                }
            }
        }
    }

    /** Deletes the folder, including what an earlier process has left in it. */
    public synchronized void clear() throws IOException {
        files.clear();
        active = null;
        Folders.deleteAll(directory);
    }
}
