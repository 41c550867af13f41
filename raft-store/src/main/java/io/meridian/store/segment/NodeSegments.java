// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.SegmentReader;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The segment folders of all replicas of a node, with their shared limits of open files and index memory. It reads from
 * the local replica if that has the bytes, and otherwise from other nodes. Thread-safe.
 */
public final class NodeSegments implements SegmentReader {
    private static final Logger LOG = LoggerFactory.getLogger(NodeSegments.class);

    /** Limit (segments): Idle open files, per node | {IDLE_FILES_MAX} | The least recently used one is closed */
    private static final int IDLE_FILES_MAX = 1_024;

    /** How many files outside the replicas are remembered, so that each chunk need not scan its file again. */
    private static final int SET_ASIDE_MAX = 16;

    /**
     * Limit (segments): Offset and time indexes, per node | {CHECKPOINTS_MAX} entries, about 14 MB | Every second entry
     * is dropped, and reads scan further
     *
     * <p>They index 32 GiB at the full density.
     */
    static final int CHECKPOINTS_MAX = 1 << 18;

    private final NodeClock clock;
    private final Executor background;
    private final OpenFiles openFiles = new OpenFiles(IDLE_FILES_MAX);
    private final AtomicLong checkpoints = new AtomicLong();
    private final Map<String, SegmentFolder> folders = new ConcurrentHashMap<>();
    private volatile @Nullable SegmentReader peers;

    private volatile Places places = List::of;
    private volatile boolean hasSearchedInVain;
    // Least recently used first. Guarded by its monitor.
    private final SequencedMap<FileVersion, SetAsideSegment> setAside = new LinkedHashMap<>();

    /** Lists the folders of the node that may have segment files. They need not exist. */
    public interface Places {
        List<Path> folders() throws IOException;
    }

    private record FileVersion(Path path, long size, FileTime modified, long listedMillis) {}

    private interface Read<T> {
        T from(SegmentReader reader) throws IOException;
    }

    /** @param background runs the work that blocks on the disk */
    public NodeSegments(NodeClock clock, Executor background) {
        this.clock = clock;
        this.background = background;
    }

    /** Sets where bytes are read that no local replica has. */
    public void fallBackOn(SegmentReader otherNodes) {
        peers = otherNodes;
    }

    /** Sets where files are looked for that no running replica has. */
    public void searchIn(Places everywhere) {
        places = everywhere;
    }

    /** Creates a replica's folder, which must be {@linkplain #open opened} before it is used. */
    public SegmentFolder newFolder(Path directory, SegmentOwner owner) {
        return new SegmentFolder(new FileSystemDisk(directory, openFiles), owner, checkpoints, clock);
    }

    /** Finds the files of a group's folder, and starts to serve them. */
    public void open(String group, SegmentFolder folder) throws IOException {
        folder.open();
        folders.put(group, folder);
    }

    /** Closes the folder of a replica that applies no more entries. */
    public void close(String group, SegmentFolder folder) {
        folders.remove(group, folder);
        folder.close();
    }

    /** The folder of the node's replica of a group, if it has one. */
    public Optional<SegmentFolder> folder(String group) {
        return Optional.ofNullable(folders.get(group));
    }

    /** The folders that may have a segment: its group's, and then those of other groups that have such a file. */
    public List<SegmentFolder> foldersFor(String group, SegmentName name) {
        Stream<SegmentFolder> others = folders.entrySet().stream()
                .filter(other ->
                        !other.getKey().equals(group) && other.getValue().hasFile(name))
                .map(Map.Entry::getValue);
        return Stream.concat(folder(group).stream(), others).toList();
    }

    /** The files of a segment that belong to no running replica. Blocks. */
    public List<SegmentSource> setAsideCopiesOf(SegmentName name) throws IOException {
        List<SegmentSource> found = new ArrayList<>();
        Set<String> inUse =
                folders.values().stream().map(folder -> folder.pathOf(name)).collect(Collectors.toSet());
        for (Path folder : places.folders()) {
            Path file = folder.resolve(name.fileName());
            try {
                if (!inUse.contains(file.toString()) && Files.isRegularFile(file)) {
                    found.add(setAsideCopy(folder, name));
                }
            } catch (IOException failed) {
                LOG.warn("{} may have missing records, but cannot be read: {}", file, failed.toString());
            }
        }
        if (found.isEmpty()) {
            hasSearchedInVain = true;
        }
        return found;
    }

    /** Whether {@link #setAsideCopiesOf} has ever found no file, so that some replica may still lack records. */
    public boolean hasSearchedInVain() {
        return hasSearchedInVain;
    }

    private SetAsideSegment setAsideCopy(Path folder, SegmentName name) throws IOException {
        Path file = folder.resolve(name.fileName());
        FileVersion version = new FileVersion(
                file,
                Files.size(file),
                Files.getLastModifiedTime(file),
                folder.resolve(ExtentList.NAME).toFile().lastModified());
        synchronized (setAside) {
            SetAsideSegment known = setAside.get(version);
            SetAsideSegment copy = known == null ? new SetAsideSegment(folder, name) : known;
            setAside.putLast(version, copy);
            if (setAside.size() > SET_ASIDE_MAX) {
                setAside.pollFirstEntry();
            }
            return copy;
        }
    }

    @Override
    public Bytes read(Location location, Range range) throws IOException {
        return readAnywhere(location, reader -> reader.read(location, range));
    }

    @Override
    public OptionalLong findByTime(Location location, long fromOffset, long millis) throws IOException {
        return readAnywhere(location, reader -> reader.findByTime(location, fromOffset, millis));
    }

    private <T> T readAnywhere(Location location, Read<T> read) throws IOException {
        SegmentFolder local = folders.get(location.group());
        if (local == null) {
            return readFromPeers(
                    read, new MissingSegmentException("this node has no replica of group " + location.group()));
        }
        try {
            return read.from(local);
        } catch (MissingSegmentException missing) {
            try {
                // Also if the local state does not name the segment: the caller may have read a newer one.
                return readFromPeers(read, missing);
            } catch (IOException unavailable) {
                if (local.isRemoved(location)) {
                    SegmentName name = new SegmentName(
                            location.database(), location.segment().id());
                    throw new NoSuchFileException(name.fileName(), null, "the segment has been deleted");
                }
                // Bytes that the applier is still trying to write are not lost.
                throw local.writer().isWriting() ? missing : unavailable;
            }
        }
    }

    private <T> T readFromPeers(Read<T> read, MissingSegmentException withoutPeers) throws IOException {
        SegmentReader remote = peers;
        if (remote == null) {
            throw withoutPeers;
        }
        return read.from(remote);
    }

    /** Why a replica has stopped applying its log until it can write a segment; empty if none has. Never blocks. */
    public Optional<String> stallReason() {
        return folders.entrySet().stream()
                .flatMap(folder -> folder.getValue().writer().retriedFailure().stream()
                        .map(failure -> "the replica of group " + folder.getKey() + " has stopped applying its log: "
                                + failure.getMessage()))
                .findFirst();
    }

    /** The sum of {@link SegmentFolder#stats} over all replicas. */
    public SegmentStats stats() {
        return folders.values().stream().map(SegmentFolder::stats).reduce(SegmentStats.NONE, SegmentStats::plus);
    }

    /** Starts background work, and keeps the indexes within their limit. Call it on every tick; it does no I/O. */
    public void tick() {
        folders.values().forEach(folder -> folder.tick(background));
        if (checkpoints.get() > CHECKPOINTS_MAX) {
            folders.values().forEach(folder -> folder.files().forEach(SegmentFile::thinIndex));
        }
    }
}
