// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import static io.meridian.store.log.LogDisk.BLOCK_BYTES;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Appends to one segment, with one synced write for all entries that come together, or for each MiB of them. For one
 * thread at a time.
 *
 * <p>A write that makes a file longer must also wait for the file system's journal. So zeros are written ahead of short
 * appends, which then change nothing but their own blocks. For long ones that would cost more than it saves.
 */
final class SegmentWriter implements Closeable {
    private static final int SHORT_BYTES_MAX = 32 << 10;

    /** A group that seldom writes takes little: its buffer, and the zeros ahead, grow from this with their use. */
    private static final int FIRST_BYTES = 64 << 10;

    /** The most that is written at once, entries or zeros. */
    private static final int WRITE_BYTES_MAX = 1 << 20;

    private static final ByteBuffer ZEROS = LogDisk.allocate(WRITE_BYTES_MAX).asReadOnlyBuffer();

    private final LogSegment segment;
    private final LogDisk.Output file;
    private final ByteBuffer header = ByteBuffer.allocate(RecordHeader.BYTES);
    // Up to its position it has the file from bufferOffset on: between appends, what there is of the last block.
    private ByteBuffer buffer;
    private int bufferOffset;
    private int fileBytes;

    /** @param buffer as {@link #buffer} of the writer before, or {@link #firstBuffer} */
    SegmentWriter(LogSegment segment, LogDisk.Output file, ByteBuffer buffer) {
        this.segment = segment;
        this.file = file;
        this.buffer = buffer.clear();
    }

    static ByteBuffer firstBuffer() {
        return LogDisk.allocate(FIRST_BYTES);
    }

    /** For the next writer: memory outside of the heap is freed only some time after its last use. */
    ByteBuffer buffer() {
        return buffer;
    }

    LogSegment segment() {
        return segment;
    }

    /** Returns when the entries are on the disk, and the segment has them. Once it has failed it is of no more use. */
    void append(List<LogRecord> records) throws IOException {
        int appendOffset = segment.bytes();
        int end = appendOffset;
        for (LogRecord record : records) {
            end = Math.addExact(end, RecordHeader.BYTES + record.content().remaining());
        }
        if (end > fileBytes && end - appendOffset <= SHORT_BYTES_MAX) {
            int ahead = Math.clamp(fileBytes, FIRST_BYTES, WRITE_BYTES_MAX);
            file.write(ZEROS.slice(0, ahead), fileBytes);
            fileBytes += ahead;
        }
        reserve(end - bufferOffset);
        for (LogRecord record : records) {
            ByteBuffer content = record.content();
            int checksum = RecordHeader.checksumOf(content);
            new RecordHeader(
                            content.remaining(),
                            record.index(),
                            record.term(),
                            appendOffset,
                            checksum,
                            record.isOfRaft())
                    .write(header, segment.salt(), bufferOffset + buffer.position());
            put(header);
            put(content);
        }
        flush();
        for (LogRecord record : records) {
            segment.note(record.content().remaining());
        }
    }

    private void reserve(int bytes) {
        if (bytes > buffer.capacity() && buffer.capacity() < WRITE_BYTES_MAX) {
            int capacity = 2 * Integer.highestOneBit(Math.min(bytes, WRITE_BYTES_MAX) - 1);
            buffer = LogDisk.allocate(capacity).put(buffer.flip());
        }
    }

    private void put(ByteBuffer bytes) throws IOException {
        int from = bytes.position();
        while (from < bytes.limit()) {
            if (!buffer.hasRemaining()) {
                flush();
            }
            int length = Math.min(bytes.limit() - from, buffer.remaining());
            buffer.put(buffer.position(), bytes, from, length).position(buffer.position() + length);
            from += length;
        }
    }

    /** Writes the buffer, filled up with zeros; keeps a last block that is not full, to write it again with more. */
    private void flush() throws IOException {
        int used = buffer.position();
        int length = LogDisk.wholeBlocks(used);
        buffer.put(used, ZEROS, 0, length - used);
        file.write(buffer.position(0).limit(length), bufferOffset);
        fileBytes = Math.max(fileBytes, bufferOffset + length);
        int full = used & -BLOCK_BYTES;
        buffer.position(full).limit(used).compact();
        bufferOffset += full;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
