// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.files;

import io.meridian.engine.database.SleepingKeys;
import io.meridian.store.log.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A state restored from a backup into a replica's directory, where it waits for the replica's first start.
 *
 * <p>It is written to the folder {@code restoring}, which is renamed to {@code restored} once complete.
 */
public final class RestoredState {
    /** The initial state of a voter that was not restored. Peers compare this text. */
    public static final String NOTHING = "nothing";

    private static final String KEYSPACE = "keyspace";
    private static final String SEGMENTS = "topics";
    private static final String LABEL = "label";
    private static final String INDEX = "index";
    private static final String DIGEST = "digest";

    private final Path directory;
    private final Path unfinished;
    private final Path finished;

    /** Takes the replica's directory, which need not exist. */
    public RestoredState(Path directory) {
        this.directory = directory;
        this.unfinished = directory.resolve("restoring");
        this.finished = directory.resolve("restored");
    }

    /** Throws if the directory holds anything but a finished or interrupted restore. */
    public void requireNoReplica() throws StoreException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.list(directory)) {
            if (files.anyMatch(file -> !file.equals(unfinished) && !file.equals(finished))) {
                throw occupied("is not empty");
            }
        } catch (IOException failed) {
            throw new StoreException(directory + " cannot be used: " + FileErrors.text(failed), failed);
        }
    }

    /** Throws unless the state restored here has this index and digest. */
    public void requireSame(long index, String digest) throws StoreException {
        if (index() != index || !digest.equals(digest())) {
            throw occupied("has another restored state");
        }
    }

    private StoreException occupied(String how) {
        return new StoreException(directory + " " + how + ", and a restore overwrites nothing: move the node's"
                + " data directory away, or set 'data' to another folder");
    }

    /** Starts a restore, and returns the file to write the snapshot to. */
    public Path begin() throws IOException, StoreException {
        requireNoReplica();
        if (exists()) {
            throw occupied("has a restored state");
        }
        Folders.deleteAll(unfinished);
        return Files.createDirectories(unfinished).resolve(KEYSPACE);
    }

    /** The folder for the segment files of a restore that has begun. */
    public Path unfinishedSegments() {
        return unfinished.resolve(SEGMENTS);
    }

    /** Makes the restored segment files, if there are any, those of the replica. */
    public void moveSegmentsTo(Path folder) throws IOException {
        if (Files.exists(finished.resolve(SEGMENTS))) {
            Files.move(finished.resolve(SEGMENTS), folder, StandardCopyOption.ATOMIC_MOVE);
            Folders.sync(directory);
            Folders.sync(finished);
        }
    }

    /** Completes the restore once the snapshot is on disk. */
    public void finish(long index, String digest) throws IOException {
        new IdentityFile(unfinished, LABEL).write(Map.of(INDEX, Long.toString(index), DIGEST, digest));
        Files.move(unfinished, finished, StandardCopyOption.ATOMIC_MOVE);
        Folders.sync(directory);
        Folders.sync(Objects.requireNonNull(directory.toAbsolutePath().getParent()));
    }

    public boolean exists() {
        return Files.exists(finished);
    }

    /**
     * Describes the replica's initial state, in a text that is equal only for equal states. Throws after an interrupted
     * restore.
     */
    String initialState() throws StoreException {
        if (Files.exists(unfinished)) {
            throw new StoreException(
                    "a restore into " + directory + " was interrupted: remove that directory, and restore again");
        }
        return exists() ? "the restored state " + digest() : NOTHING;
    }

    /** The digest of the state. */
    public String digest() throws StoreException {
        return new IdentityFile(finished, LABEL).read().getOrDefault(DIGEST, "");
    }

    /** The index of the state's last entry. */
    public long index() throws StoreException {
        return new IdentityFile(finished, LABEL).readNumber(INDEX);
    }

    /** The state's snapshot file. */
    public Path file() {
        return finished.resolve(KEYSPACE);
    }

    /** The files of the state's sleeping databases. */
    public List<Path> sleepers() throws IOException {
        try (Stream<Path> files = Files.list(finished)) {
            return files.filter(
                            file -> SleepingKeys.isFileName(file.getFileName().toString()))
                    .toList();
        }
    }

    /** Removes the leftovers once the replica has adopted the state, or does not need it. */
    public void remove() throws IOException {
        // Renamed atomically, so that a crash cannot leave what looks like a damaged restore.
        Path taken = directory.resolve("taken");
        Files.move(finished, taken, StandardCopyOption.ATOMIC_MOVE);
        Folders.sync(directory);
        Folders.deleteAll(taken);
    }
}
