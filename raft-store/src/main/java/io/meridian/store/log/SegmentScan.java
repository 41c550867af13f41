// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a segment's file when its log is opened: checks each entry, and finds where they end.
 *
 * <p>An entry that is not whole is the end only where a loss of power can have left it so: in the last segment, with no
 * later append behind it. An append begins when the one before is on the disk; so where any header of a later one is
 * found, the entry had been whole, and the disk has damaged it. Damage that reaches to the very end looks like a tear.
 */
final class SegmentScan {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentScan.class);
    private static final int WINDOW_BYTES = 256 << 10;

    private final LogDisk disk;
    private final LogSegment segment;
    private final int fileBytes;
    // Has the file from windowOffset on, up to its limit.
    private final ByteBuffer window;
    private int windowOffset;

    private SegmentScan(LogDisk disk, LogSegment segment) throws IOException {
        this.disk = disk;
        this.segment = segment;
        this.fileBytes = (int) Math.min(disk.size(segment.name()), Integer.MAX_VALUE);
        this.window = ByteBuffer.allocate(Math.min(fileBytes, WINDOW_BYTES)).limit(0);
    }

    /**
     * @param firstIndex of the log; the content of earlier entries counts no more, and is not looked at
     * @param ofRaft is told each of Raft's own entries
     * @throws IOException also where the file has lost an entry that had been on the disk
     */
    static LogSegment read(LogDisk disk, Manifest.Listed listed, long firstIndex, Consumer<LogRecord> ofRaft)
            throws IOException {
        LogSegment segment = new LogSegment(listed.firstIndex(), listed.salt());
        SegmentScan scan = new SegmentScan(disk, segment);
        boolean isOpen = listed.lastIndex() == Manifest.OPEN;
        boolean isWhole = true;
        while (isWhole && (isOpen || segment.lastIndex() < listed.lastIndex())) {
            isWhole = scan.next(segment.lastIndex() + 1 >= firstIndex, ofRaft);
        }
        if (isOpen ? scan.hasLaterAppend() : !isWhole) {
            throw new IOException(disk.path(segment.name()) + " is damaged: entry " + (segment.lastIndex() + 1)
                    + ", at byte " + segment.bytes() + ", is not as it was written");
        }
        if (isOpen && scan.hasBrokenEnd()) {
            LOG.warn(
                    "{}: entry {}, at byte {}, is not whole, and the log ends before it. A crash leaves that; without"
                            + " one, check the disk",
                    disk.path(segment.name()),
                    segment.lastIndex() + 1,
                    segment.bytes());
        }
        return segment;
    }

    /** Whether the place of the next header has other bytes than the zeros that were written ahead. */
    private boolean hasBrokenEnd() throws IOException {
        int length = Math.min(RecordHeader.BYTES, fileBytes - segment.bytes());
        int at = show(segment.bytes(), length);
        return IntStream.range(at, at + length).anyMatch(place -> window.get(place) != 0);
    }

    /** Notes the next entry in the segment; false where it is not whole. */
    private boolean next(boolean counts, Consumer<LogRecord> ofRaft) throws IOException {
        int offset = segment.bytes();
        int start = offset + RecordHeader.BYTES;
        if (start > fileBytes) {
            return false;
        }
        int at = show(offset, RecordHeader.BYTES);
        RecordHeader header = RecordHeader.read(window, at);
        if (!RecordHeader.isWhole(window, at, segment.salt(), offset)
                || header.index() != segment.lastIndex() + 1
                || header.length() < 0
                || header.length() > fileBytes - start
                || (counts && checksum(start, header.length()) != header.checksum())) {
            return false;
        }
        if (counts && header.isOfRaft()) {
            byte[] content = new byte[header.length()];
            disk.read(segment.name(), start, content, content.length);
            ofRaft.accept(new LogRecord(header.index(), header.term(), true, ByteBuffer.wrap(content)));
        }
        segment.note(header.length());
        return true;
    }

    private int checksum(int offset, int length) throws IOException {
        CRC32C sum = new CRC32C();
        int done = 0;
        while (done < length) {
            int at = show(offset + done, 1);
            int piece = Math.min(length - done, window.limit() - at);
            sum.update(window.array(), at, piece);
            done += piece;
        }
        return (int) sum.getValue();
    }

    /** Whether an append that began after the broken entry has left a header. */
    private boolean hasLaterAppend() throws IOException {
        int end = segment.bytes();
        long lastIndex = segment.lastIndex();
        for (int offset = end + 1; offset <= fileBytes - RecordHeader.BYTES; offset++) {
            int at = show(offset, RecordHeader.BYTES);
            long index = RecordHeader.indexAt(window, at);
            // The index is looked at first because that is quick: nearly all that is here is zeros.
            if (index > lastIndex
                    && index - lastIndex <= fileBytes
                    && RecordHeader.isWhole(window, at, segment.salt(), offset)
                    && RecordHeader.read(window, at).appendOffset() > end) {
                return true;
            }
        }
        return false;
    }

    /** Brings so many bytes from an offset on into the window, and says where they are in it. */
    private int show(int offset, int length) throws IOException {
        if (offset < windowOffset || offset + length > windowOffset + window.limit()) {
            windowOffset = offset;
            window.limit(Math.min(window.capacity(), fileBytes - offset));
            disk.read(segment.name(), offset, window.array(), window.limit());
        }
        return offset - windowOffset;
    }
}
