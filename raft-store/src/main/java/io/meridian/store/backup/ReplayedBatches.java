// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.SegmentAppend;
import io.meridian.store.log.Folders;
import io.meridian.store.segment.Extent;
import io.meridian.store.segment.Extents;
import io.meridian.store.segment.SegmentName;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The batches that a recovery's entries have appended, each at its position in a scratch file. Not thread-safe.
 */
final class ReplayedBatches implements Closeable {
    private final RecoveredSleepers.Scratch scratch;
    // A segment has several ranges if its database has moved away and back.
    private final Map<SegmentName, Extents> ranges = new HashMap<>();
    private @Nullable Path folder;

    ReplayedBatches(RecoveredSleepers.Scratch scratch) {
        this.scratch = scratch;
    }

    void add(SegmentAppend append) throws IOException {
        SegmentName name = new SegmentName(append.database(), append.before().id());
        long position = append.before().length();
        try (RandomAccessFile file = new RandomAccessFile(pathOf(name).toFile(), "rw")) {
            file.seek(position);
            for (Bytes part : List.of(append.header().bytes(), append.records())) {
                file.write(part.array(), part.offset(), part.length());
            }
        }
        ranges.put(
                name,
                rangesOf(name)
                        .plus(Extent.between(append.before(), append.before().with(append.header()))));
    }

    Extents rangesOf(SegmentName name) {
        return ranges.getOrDefault(name, Extents.NONE);
    }

    Bytes read(SegmentName name, long position, int bytesMax) throws IOException {
        byte[] bytes = new byte[(int) Math.min(bytesMax, rangesOf(name).endFrom(position) - position)];
        try (RandomAccessFile file = new RandomAccessFile(pathOf(name).toFile(), "r")) {
            file.seek(position);
            file.readFully(bytes);
        }
        return Bytes.of(bytes);
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    void remove(SegmentName name) throws IOException {
        if (ranges.remove(name) != null) {
            Files.delete(pathOf(name));
        }
    }

    void retain(Predicate<SegmentName> isNeeded) throws IOException {
        for (SegmentName name :
                ranges.keySet().stream().filter(isNeeded.negate()).toList()) {
            remove(name);
        }
    }

    private Path pathOf(SegmentName name) throws IOException {
        if (folder == null) {
            folder = scratch.newFolder();
        }
        return folder.resolve(name.fileName());
    }

    @Override
    public void close() throws IOException {
        if (folder != null) {
            Folders.deleteAll(folder);
        }
    }
}
