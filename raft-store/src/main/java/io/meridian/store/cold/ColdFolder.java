// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.cold;

import io.meridian.engine.Bytes;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of cold values that one state refers to. Thread-safe.
 *
 * <p>A restart needs none of them: each snapshot has its own hard links, and the log has everything since.
 */
public final class ColdFolder {
    private static final Logger LOG = LoggerFactory.getLogger(ColdFolder.class);

    private static final long FILE_BYTES_MAX = 128L << 20;

    /** Each snapshot ends a file, so those below this size are merged once there are more than the next constant. */
    private static final long SMALL_FILE_BYTES = FILE_BYTES_MAX / 32;

    private static final int SMALL_FILES_MAX = 16;

    /** The bytes written between two syncs. One sync of a whole file would stall the log's syncs behind it. */
    private static final long SYNC_BYTES = 8L << 20;

    private final Path directory;
    private final LongSupplier ids;
    private final Map<Long, File> files = new ConcurrentSkipListMap<>();
    private final AtomicLong temporaryNames = new AtomicLong();
    // The file that values are appended to. Guarded by the monitor.
    private @Nullable File active;

    private final class File {
        final long id;
        volatile long bytes;
        // Whether a snapshot has it, so that it is synced.
        volatile boolean isSaved;
        // Whether a read, a write or a check has failed. Its values are then copied to another file.
        volatile boolean isSuspect;

        File(long id) {
            this.id = id;
        }

        Path path() {
            return directory.resolve(ColdFile.nameOf(id));
        }
    }

    /**
     * @param directory is created with the first file
     * @param ids names new files; those of snapshots go to other replicas, so the ids must be unique among all
     */
    public ColdFolder(Path directory, LongSupplier ids) {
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
                suspect(file, String.valueOf(failed.getMessage()));
            }
            throw failed;
        }
    }

    private static void suspect(File file, String problem) {
        if (!file.isSuspect && !Thread.currentThread().isInterrupted()) {
            file.isSuspect = true;
            LOG.warn("the values in {} will be copied to another file: {}", file.path(), problem);
        }
    }

    /** See {@code ColdStorage.append}. */
    public synchronized List<ColdRecord> append(List<Bytes> values) throws IOException {
        File file = active;
        if (file == null || file.isSuspect || file.bytes >= FILE_BYTES_MAX) {
            Files.createDirectories(directory);
            file = new File(ids.getAsLong());
            files.put(file.id, file);
            active = file;
        }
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
    private static void sync(File file, FileChannel channel) throws IOException {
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
        file.isSaved = true;
    }

    private static boolean check(File file) {
        Optional<String> problem = ColdFile.problemWith(file.path(), file.bytes);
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
        return file != null && check(file) ? file.bytes : 0;
    }

    /** Takes over the files of a snapshot, in place of any with the same names. */
    public void adoptFrom(Path snapshot) throws IOException {
        for (long id : ColdFile.idsIn(snapshot)) {
            File file = new File(id);
            Path temporary = temporaryPath();
            Folders.link(temporary, snapshot.resolve(ColdFile.nameOf(id)));
            Files.move(temporary, file.path(), StandardCopyOption.ATOMIC_MOVE);
            // A rename between two links to the same file removes neither.
            Files.deleteIfExists(temporary);
            file.bytes = Files.size(file.path());
            file.isSaved = true;
            files.put(id, file);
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
     */
    Set<Long> chooseToCompact(Map<Long, Long> liveBytes) {
        List<File> used = files.values().stream()
                .filter(file -> liveBytes.containsKey(file.id))
                .toList();
        boolean mergesSmall =
                used.stream().filter(file -> file.bytes < SMALL_FILE_BYTES).count() > SMALL_FILES_MAX;
        Set<Long> chosen = new TreeSet<>();
        for (File file : used) {
            if (file.isSuspect
                    || (file.bytes < SMALL_FILE_BYTES
                            ? mergesSmall
                            : liveBytes.getOrDefault(file.id, 0L) < file.bytes / 2)) {
                seal(file);
                chosen.add(file.id);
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
            }
        }
        return savedBytes;
    }

    /** Deletes the folder, including what an earlier process has left in it. */
    public synchronized void clear() throws IOException {
        files.clear();
        active = null;
        Folders.deleteAll(directory);
    }
}
