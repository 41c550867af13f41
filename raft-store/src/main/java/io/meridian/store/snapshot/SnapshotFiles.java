// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.snapshot;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.SnapshotCursor;
import io.meridian.engine.apply.SnapshotReader;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.store.cold.ColdFile;
import io.meridian.store.cold.ColdFolder;
import io.meridian.store.common.DaemonThreads;
import io.meridian.store.common.ReplicaCounters;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.segment.SegmentFolder;
import io.meridian.store.sleep.ReplicaSleep;
import io.meridian.store.snapshot.PartialSnapshot.Description;
import io.meridian.store.state.AppliedState;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves and loads a snapshot: one file with the state, and a hard link to each file of a sleeping database or of cold
 * values. They have their own checksums, because JRaft does not check content.
 */
public final class SnapshotFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFiles.class);
    public static final String FILE = "keyspace";
    /** The bytes written between two checks of the free space. */
    private static final long SPACE_CHECK_BYTES = 16L << 20;

    /** The bytes written between two syncs. One sync of a whole large file would stall the log's syncs behind it. */
    private static final long SYNC_BYTES = 8L << 20;

    /** A snapshot is paced only while it has written this many times the log and old values since its start. */
    private static final int LEAD_FACTOR = 8;

    private final String group;
    private final NodeClock nodeClock;
    private final Executor background;
    private final DiskSpace disk;
    private final ReplicaCounters counters;
    private final LongPredicate hasSpace;
    private final ReplicaSleep sleep;
    private final SnapshotSleepers sleepers;
    private final SegmentFolder segments;
    // The last snapshot saved or loaded.
    private volatile Size newest = new Size(0, 0);
    // The bytes of the snapshot being saved, until it becomes the newest and older ones are deleted.
    private final AtomicLong savingBytes = new AtomicLong();

    /** @param hasSpace whether this node has memory for that many more bytes of keys and values */
    public SnapshotFiles(
            String group,
            Executor background,
            DiskSpace disk,
            ReplicaCounters counters,
            LongPredicate hasSpace,
            ReplicaSleep sleep,
            SegmentFolder segments,
            NodeClock nodeClock) {
        this.sleep = sleep;
        this.sleepers = new SnapshotSleepers(sleep);
        this.segments = segments;
        this.group = group;
        this.background = background;
        this.disk = disk;
        this.counters = counters;
        this.hasSpace = hasSpace;
        this.nodeClock = nodeClock;
    }

    /**
     * The size of a state.
     *
     * @param fileBytes in its snapshot
     * @param memoryBytes on the heap, where integer sets take a quarter of their file size
     */
    public record Size(long fileBytes, long memoryBytes) {
        /** Estimates a snapshot's file size from a heap size, using this state's ratio. */
        public long fileBytesOf(long memory) {
            return memoryBytes == 0 ? memory : (long) ((double) fileBytes / memoryBytes * memory);
        }
    }

    public ReplicaSleep sleep() {
        return sleep;
    }

    public DiskSpace disk() {
        return disk;
    }

    public SegmentFolder segments() {
        return segments;
    }

    /** The size of the last snapshot saved or loaded; 0 if there is none. */
    public Size newest() {
        return newest;
    }

    /**
     * Writes a newly started snapshot in the background, and reports the outcome to JRaft.
     *
     * <p>A failure is never reported as EIO, which would stop the replica permanently; a failed snapshot is harmless.
     */
    public void save(AppliedState state, SnapshotCursor cursor, SnapshotWriter writer, Closure done) {
        long memoryBytes = state.memoryBytes();
        try {
            background.execute(() -> report(done, write(state, cursor, memoryBytes, writer)));
        } catch (RejectedExecutionException | OutOfMemoryError refused) { // the latter if no thread can be created
            state.close(cursor);
            done.run(
                    new Status(RaftError.ECANCELED, "no thread is available for the snapshot: %s", refused.toString()));
        }
    }

    /**
     * Reports the outcome to JRaft, retrying while its pool is full; otherwise it would never start another snapshot.
     */
    private void report(Closure done, Status outcome) {
        boolean isReported = false;
        while (!isReported) {
            try {
                done.run(outcome);
                isReported = true;
            } catch (RejectedExecutionException busy) {
                nodeClock.park(100_000_000);
            }
        }
    }

    private Status write(AppliedState state, SnapshotCursor cursor, long memoryBytes, SnapshotWriter writer) {
        Path file = Path.of(writer.getPath()).resolve(FILE);
        try {
            long started = nodeClock.nanos();
            CRC32C checksum = new CRC32C();
            // A backup looks for lost values only in the linked format.
            if (cursor.hasLostValues()
                    || (!sleep.cold().folder().isEmpty() && state.groupLevel() >= FeatureLevels.LEVEL_4)) {
                cursor.linkColdFiles();
            }
            long bytes = write(state, cursor, file, checksum);
            if (!writer.addFile(FILE, Description.ofFile(bytes, checksum))) {
                throw new IOException("JRaft does not accept the file");
            }
            // While the walk is open, no cold file is deleted.
            linkColdFiles(cursor, writer);
            // Closed early, because the walk retains old values.
            state.close(cursor);
            sleepers.save(cursor.keys().sleepers(), writer);
            // The snapshot only names the segments, and the log that has their batches is compacted next.
            segments.sync();
            newest = new Size(bytes, memoryBytes);
            counters.snapshotsSaved.increment();
            counters.hasSnapshotFailed.set(false);
            LOG.info(
                    "group {} has a snapshot of {} keys at index {}: {} bytes in {} ms",
                    group,
                    cursor.keyCount(),
                    cursor.index(),
                    bytes,
                    (nodeClock.nanos() - started) / 1_000_000);
            return Status.OK();
        } catch (Throwable failed) { // JRaft must be notified of any failure, or it never starts another snapshot.
            LOG.warn("group {} could not save a snapshot", group, failed);
            counters.hasSnapshotFailed.set(true);
            delete(file);
            return new Status(RaftError.ECANCELED, "%s", failed.toString());
        } finally {
            state.close(cursor);
        }
    }

    private void linkColdFiles(SnapshotCursor cursor, SnapshotWriter writer) throws IOException {
        Map<String, Long> linked = sleep.cold().folder().linkInto(Path.of(writer.getPath()), cursor.coldFiles());
        for (Map.Entry<String, Long> file : linked.entrySet()) {
            if (!writer.addFile(file.getKey(), Description.ofLinked(file.getValue()))) {
                throw new IOException("JRaft does not accept the file " + file.getKey());
            }
        }
    }

    /** About how much another replica must receive for the newest snapshot, apart from sleeping databases. */
    public long transferBytes() {
        return newest.fileBytes() + sleep.cold().folder().bytes();
    }

    private long write(AppliedState state, SnapshotCursor cursor, Path path, CRC32C checksum) throws IOException {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            SnapshotPacer pacer = new SnapshotPacer(nodeClock);
            boolean more = true;
            while (more) {
                more = state.walks().take(() -> cursor.take(SnapshotCursor.SLICE_BYTES.get()));
                cursor.write(block -> {
                    append(file, block, checksum);
                    state.walks().progressed();
                });
                pacer.afterBlock(file.position() > LEAD_FACTOR * state.walks().backlogBytes());
            }
            file.force(true);
            return file.position();
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }

    private void append(FileChannel file, Bytes block, CRC32C checksum) {
        try {
            long at = file.position();
            boolean isCheckDue = at == 0 || at / SPACE_CHECK_BYTES < (at + block.length()) / SPACE_CHECK_BYTES;
            if (isCheckDue && !disk.hasSpaceForSnapshot(SPACE_CHECK_BYTES)) {
                throw new IOException("too little space is left on the disk");
            }
            checksum.update(block.array(), block.offset(), block.length());
            ByteBuffer bytes = ByteBuffer.wrap(block.array(), block.offset(), block.length());
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
            if (at / SYNC_BYTES < (at + block.length()) / SYNC_BYTES) {
                file.force(false);
            }
            disk.saving(block.length());
            savingBytes.addAndGet(block.length());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Records that JRaft has finished with the last snapshot, which has replaced the older ones or been discarded. */
    public void settled() {
        try {
            disk.refresh(); // otherwise the freed space would not count until the next check
        } catch (IOException failed) {
            LOG.warn("the space left for group {} is not known: {}", group, failed.toString());
        }
        disk.saving(-savingBytes.getAndSet(0));
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException failed) {
            LOG.warn("{} cannot be deleted: {}", file, failed.toString());
        }
    }

    /** Whether a second state may be loaded alongside one of this heap size, assuming that it is about as large. */
    public boolean hasMemoryAlongside(long stateBytes) {
        return hasSpace.test(stateBytes);
    }

    /**
     * Loads a state from a snapshot's directory; throws CorruptBytesException if it is damaged. The caller must hold
     * the files of sleeping databases until the state is in place.
     *
     * @param progress receives the heap bytes loaded so far
     */
    public GroupState load(Path directory, CommandTable commands, LongConsumer progress) throws IOException {
        long started = nodeClock.nanos();
        Path file = directory.resolve(FILE);
        try (InputStream in = Files.newInputStream(file);
                ExecutorService newLoadPool = newLoadPool()) {
            ColdFolder cold = sleep.cold().folder();
            cold.adoptFrom(directory);
            GroupState state =
                    SnapshotReader.read(in, commands, newLoadPool, sleep.cold(), progress, sleep::sleepIfNoRoom);
            cold.verifyLoaded(directory, state.coldValues().liveBytes());
            if (Files.size(file) > state.residentBytes()
                    && ColdFile.idsIn(directory).isEmpty()) {
                // The next snapshot links the values that have just gone cold, and so frees this one's copy of them.
                sleep.unsavedBytes().addAndGet(state.coldValues().coldBytes());
            }
            sleepers.load(directory, state).forEach(stub -> sleep.repair().report(stub, "it is missing"));
            newest = new Size(
                    state.coldValues().coldBytes() > 0
                            ? Math.min(Files.size(file), state.residentBytes())
                            : Files.size(file),
                    state.residentBytes());
            counters.snapshotsLoaded.increment();
            LOG.info(
                    "group {} has loaded a snapshot of {} keys at index {} in {} ms",
                    group,
                    state.size(),
                    state.appliedIndex(),
                    (nodeClock.nanos() - started) / 1_000_000);
            return state;
        }
    }

    /** The databases that are asleep in a snapshot file, which is complete only with their files. */
    public static List<SleepingKeys> sleepers(Path file, CommandTable commands) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return SnapshotReader.hasSleepers(in) ? sleepersIn(file, commands) : List.of();
        }
    }

    private static List<SleepingKeys> sleepersIn(Path file, CommandTable commands) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return SnapshotReader.sleepers(in, commands);
        } catch (CorruptBytesException corrupt) {
            throw new IOException(file + " is damaged: " + corrupt.getMessage(), corrupt);
        }
    }

    /** The group incarnation of a snapshot file. */
    public static long incarnation(Path file, CommandTable commands) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return SnapshotReader.incarnation(in, commands);
        }
    }

    public static ExecutorService newLoadPool() {
        return Executors.newFixedThreadPool(
                Runtime.getRuntime().availableProcessors(), DaemonThreads.named("meridian-snapshot-load"));
    }
}
