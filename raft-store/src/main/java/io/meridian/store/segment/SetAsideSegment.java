// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.store.segment.LocalReads.Run;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A segment's file in a folder that no replica uses. It is only read, and not kept open. Thread-safe.
 *
 * <p>No state says what the file should hold. Beyond the ranges that its folder lists, it offers the batches that match
 * their checksums; a reader compares their hash with that in its own state.
 */
final class SetAsideSegment implements SegmentSource {
    /** A greater length is taken for damage, rather than loaded. */
    private static final int BATCH_BYTES_MAX = 64 << 20;

    private final SegmentFiles files;
    private final SegmentFile file;

    /** Reads all of the file that is not listed. */
    SetAsideSegment(Path folder, SegmentName name) throws IOException {
        this.files = new SegmentFiles(new FileSystemDisk(folder, new OpenFiles(0)), new AtomicLong(), _ -> {});
        this.file = files.openOnly(name);
        List<Extent> listed = file.valid().all();
        Checkpoint start =
                listed.isEmpty() ? Checkpoint.START : listed.getLast().end();
        Checkpoint end = endOfIntactBatches(start);
        if (start.isBefore(end)) {
            file.restored(new Extent(start, end));
        }
    }

    private Checkpoint endOfIntactBatches(Checkpoint start) throws IOException {
        Checkpoint at = start;
        try {
            while (true) {
                BatchHeader header = BatchHeader.of(bytesAt(at.position(), BatchHeader.BYTES));
                if (header.totalBytes() > Math.min(BATCH_BYTES_MAX, file.size() - at.position())
                        || !header.matches(
                                bytesAt(at.position() + BatchHeader.BYTES, header.totalBytes() - BatchHeader.BYTES))) {
                    return at;
                }
                at = at.after(header);
            }
        } catch (CorruptBytesException | SegmentDisk.UnreadableException _) {
            return at; // Damage, or the end of the file.
        }
    }

    private Bytes bytesAt(long position, int length) throws IOException {
        byte[] bytes = new byte[length];
        files.disk().read(file.fileName(), position, bytes, length);
        return Bytes.of(bytes);
    }

    @Override
    public Bytes read(Location location, Range range) throws IOException {
        return find(location.segment().length(), new BatchQuery.ByOffset(range)).batches();
    }

    @Override
    public OptionalLong findByTime(Location location, long fromOffset, long millis) throws IOException {
        return find(location.segment().length(), new BatchQuery.ByTime(fromOffset, millis))
                .baseOffset();
    }

    @Override
    public Bytes readBytes(int database, long id, long position, int bytesMax) throws IOException {
        return find(Long.MAX_VALUE, new BatchQuery.ByPosition(position, bytesMax))
                .bytesAt(position, bytesMax);
    }

    private Run find(long length, BatchQuery query) throws IOException {
        return new LocalReads(files)
                .read(file.name(), length, query)
                .orElseThrow(() -> new MissingSegmentException(
                        "the requested records are missing from " + files.disk().path(file.fileName())));
    }

    @Override
    public boolean sharesHistory(int database, Segment segment) throws IOException {
        return new FileChecks(files).passesThrough(file.name(), Checkpoint.endOf(segment));
    }

    @Override
    public Extents validRanges(SegmentName name) {
        return file.valid();
    }
}
