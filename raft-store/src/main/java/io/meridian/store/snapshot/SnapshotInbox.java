// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.snapshot;

import io.meridian.rpc.Backoff;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.snapshot.PartialSnapshot.Description;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a snapshot while it is being received. Keeps the received part when a transfer is interrupted, and rejects
 * content that does not match the sender's metadata. One transfer at a time uses it.
 */
public final class SnapshotInbox {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotInbox.class);
    // Backoff after a rejection: the sender retries immediately, snapshots are large, and an idle leader takes no new
    // one.
    private static final Duration BACKOFF_MIN = Duration.ofSeconds(5);
    private static final Duration DAMAGED_BACKOFF_MAX = Duration.ofMinutes(10);
    private static final Duration NO_SPACE_BACKOFF_MAX = Duration.ofSeconds(30);

    private final Path path;
    private final NodeClock nodeClock;
    private final DiskSpace disk;
    private final BooleanSupplier isVoter;
    private @Nullable PartialSnapshot partial;
    private volatile long refusedNanos;
    // The current backoff after a rejection; 0 if the last snapshot received was intact.
    private volatile long backoffNanos;
    private volatile long refusedIndex;
    private volatile long refusedBytes;

    /** @param path the file for the received part */
    public SnapshotInbox(Path path, DiskSpace disk, BooleanSupplier isVoter, NodeClock nodeClock) {
        this.path = path;
        this.disk = disk;
        this.isVoter = isVoter;
        this.nodeClock = nodeClock;
    }

    /** Whether a transfer may start; false for a while after a snapshot was damaged or did not fit on the disk. */
    boolean isOpen() {
        return nodeClock.nanos() - refusedNanos >= backoffNanos;
    }

    /** The index of the snapshot that was last rejected for lack of space; 0 if there is none. */
    public long refusedIndex() {
        return refusedIndex;
    }

    /** The space that the snapshot of {@link #refusedIndex} still needed. */
    public long refusedBytes() {
        return refusedBytes;
    }

    NodeClock clock() {
        return nodeClock;
    }

    private void backOff(Duration max) {
        backoffNanos = Backoff.doubledNanos(backoffNanos, BACKOFF_MIN, max);
        refusedNanos = nodeClock.nanos();
    }

    /** The received part of this snapshot. Any part of a different snapshot is deleted. */
    PartialSnapshot partial(Description description) throws IOException {
        PartialSnapshot kept = partial;
        // A transfer that was interrupted while installing its snapshot has moved the file away.
        if (kept != null && kept.description().equals(description) && Files.exists(path)) {
            return kept;
        }
        PartialSnapshot started = new PartialSnapshot(description, path);
        partial = started;
        return started;
    }

    /**
     * Requires disk space for the remaining bytes. Call it again for each chunk, because others also write to the disk.
     *
     * @param index the snapshot's index
     */
    void requireSpaceFor(long index, long bytes) throws IOException {
        boolean hasSpace = disk.hasSpaceToReceive(bytes, isVoter.getAsBoolean());
        refusedBytes = bytes;
        refusedIndex = hasSpace ? 0 : index;
        if (!hasSpace) {
            clear();
            backOff(NO_SPACE_BACKOFF_MAX);
            throw new IOException("too little space is left on the disk");
        }
    }

    /** Rejects content that does not match the sender's metadata, and then all transfers for a while. */
    void requireIntact(PartialSnapshot complete, FileChannel file) throws IOException {
        if (complete.isIntact(file)) {
            backoffNanos = 0;
            return;
        }
        clear();
        backOff(DAMAGED_BACKOFF_MAX);
        LOG.error(
                "the leader's snapshot does not replace the one in {}: its checksum is wrong. It may "
                        + "be damaged on the leader's disk; that leader's next snapshot, or another leader's, "
                        + "will do",
                path.getParent());
        throw new IOException("its checksum is wrong");
    }

    /** Rejects a snapshot without one of its cold files, and then all transfers for a while. The others are kept. */
    IOException lacks(String coldFile) {
        backOff(DAMAGED_BACKOFF_MAX);
        return new IOException(
                "its file " + coldFile + " is unusable on the leader's disk; another leader's snapshot will do");
    }

    /** The folder for the received files of sleeping databases, after deleting all but these from it. */
    Path sleepers(Set<String> wanted) throws IOException {
        deleteSleepers(wanted);
        return Files.createDirectories(sleepersFolder());
    }

    private Path sleepersFolder() {
        return path.resolveSibling(path.getFileName() + "-sleeping");
    }

    private void deleteSleepers(Set<String> kept) throws IOException {
        String[] names = sleepersFolder().toFile().list();
        for (String name : names == null ? new String[0] : names) {
            if (!kept.contains(name)) {
                Files.deleteIfExists(sleepersFolder().resolve(name));
            }
        }
    }

    /** Deletes the received part. */
    void clear() throws IOException {
        deleteSleepers(Set.of());
        Files.deleteIfExists(sleepersFolder());
        partial = null;
        Files.deleteIfExists(path);
    }
}
