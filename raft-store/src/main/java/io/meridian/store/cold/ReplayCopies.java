// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.cold;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.cold.ValueVersion;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueTypes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Second copies of the cold values that entries have read since the last snapshot. A group's only replica keeps them,
 * because a restart must replay acknowledged writes even if a cold file has been damaged since. Thread-safe.
 *
 * <p>The files have the blocks of a {@link ColdFile}, each with a {@link ValueVersion} and its value. They are read
 * only after such damage, and are not synced.
 */
public final class ReplayCopies {
    private static final String PREFIX = "copies-";
    private static final int RECENT_MAX = 1_024;

    /** Well above the largest cold value with a key of usual length. */
    private static final int BLOCK_BYTES_MAX = 4 << 20;

    private final Path directory;
    private final List<File> files = new ArrayList<>();
    // Some values in the active file, so that scripts which read one again and again copy it once.
    private final Set<ValueVersion> recent = new HashSet<>();
    private @Nullable File active;
    // Built by the first lookup, and dropped by any change.
    private @Nullable Map<ValueVersion, Place> places;
    private long snapshotIndex;
    private volatile boolean isEmpty = true;

    private static final class File {
        final Path path;
        long bytes;
        // The last entry that needs the file; unknown for one of an earlier process.
        long lastIndex = Long.MAX_VALUE;

        File(Path path) {
            this.path = path;
        }
    }

    private record Place(Path file, long offset) {}

    /** @param directory is created with the first file */
    public ReplayCopies(Path directory) {
        this.directory = directory;
    }

    /** Finds the files of earlier processes. */
    public synchronized void open() throws IOException {
        files.clear();
        if (Files.isDirectory(directory)) {
            try (Stream<Path> all = Files.list(directory)) {
                all.sorted().map(File::new).forEach(files::add);
            }
        }
        isEmpty = files.isEmpty();
    }

    /** Never blocks. */
    public boolean isEmpty() {
        return isEmpty;
    }

    /** Copies a value that an entry reads, and returns how many bytes that took. */
    public synchronized long add(long index, ValueVersion version, Value value) throws IOException {
        File file = active;
        if (file == null) {
            file = new File(Files.createDirectories(directory).resolve(PREFIX + index));
            files.add(file);
            active = file;
            isEmpty = false;
        }
        file.lastIndex = index;
        if (recent.contains(version)) {
            return 0;
        }
        ByteWriter content = new ByteWriter(Math.toIntExact(value.memoryBytes()));
        version.writeTo(content);
        ValueTypes.write(content, value);
        ByteBuffer block = ColdFile.blockOf(List.of(Bytes.of(content.array(), 0, content.length())));
        if (block.limit() > BLOCK_BYTES_MAX) {
            return 0;
        }
        try (FileChannel out = FileChannel.open(file.path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            // The next block overwrites whatever a failure leaves behind.
            while (block.hasRemaining()) {
                out.write(block, file.bytes + block.position());
            }
        }
        file.bytes += block.limit();
        places = null;
        if (recent.size() == RECENT_MAX) {
            recent.clear();
        }
        recent.add(version);
        return block.limit();
    }

    /** A value as a record would hold it; empty if there is no intact copy. The first call reads all files. */
    public synchronized Optional<Bytes> find(ValueVersion version) throws IOException {
        if (places == null) {
            Map<ValueVersion, Place> found = new HashMap<>();
            for (File file : files) {
                scan(file.path, found);
            }
            places = found;
        }
        Place place = places.get(version);
        if (place == null) {
            return Optional.empty();
        }
        try (FileChannel file = FileChannel.open(place.file)) {
            return blockAt(file, place.offset).map(block -> {
                ByteReader in = new ByteReader(block);
                var _ = ValueVersion.readFrom(in);
                return block.slice(block.length() - in.remaining(), block.length());
            });
        }
    }

    /** Ends at the first block that is damaged, or that a crash has cut short. */
    private static void scan(Path path, Map<ValueVersion, Place> found) throws IOException {
        try (FileChannel file = FileChannel.open(path)) {
            long offset = 0;
            for (Optional<Bytes> block = blockAt(file, 0); block.isPresent(); block = blockAt(file, offset)) {
                found.put(ValueVersion.readFrom(new ByteReader(block.get())), new Place(path, offset));
                offset += ColdFile.BLOCK_HEAD + block.get().length();
            }
        } catch (NoSuchFileException _) {
            // It counts as empty.
        }
    }

    private static Optional<Bytes> blockAt(FileChannel file, long offset) throws IOException {
        long leftBytes = file.size() - offset - ColdFile.BLOCK_HEAD;
        if (leftBytes < 0) {
            return Optional.empty();
        }
        ByteBuffer head = ColdFile.fill(ByteBuffer.allocate(ColdFile.BLOCK_HEAD), file, offset);
        int length = head.getInt();
        if (length <= 0 || length > Math.min(leftBytes, BLOCK_BYTES_MAX)) {
            return Optional.empty();
        }
        return Optional.of(Bytes.of(ColdFile.fill(ByteBuffer.allocate(length), file, offset + ColdFile.BLOCK_HEAD)
                        .array()))
                .filter(block -> ColdFile.checksumOf(block) == head.getInt());
    }

    /** Records that the entries of earlier processes end before this index. */
    public synchronized void replayEnded(long index) {
        places = null;
        files.stream().filter(file -> file.lastIndex == Long.MAX_VALUE).forEach(file -> file.lastIndex = index);
    }

    /** Deletes the files that the newest snapshot has made unnecessary. */
    public synchronized void releaseUpTo(long newestSnapshot) throws IOException {
        if (newestSnapshot != snapshotIndex) {
            snapshotIndex = newestSnapshot;
            active = null;
            recent.clear();
        }
        for (File file : List.copyOf(files)) {
            if (file.lastIndex <= newestSnapshot) {
                places = null;
                files.remove(file);
                isEmpty = files.isEmpty();
                Files.deleteIfExists(file.path);
            }
        }
    }
}
