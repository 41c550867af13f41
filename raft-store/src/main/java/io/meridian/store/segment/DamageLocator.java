// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.segment.BatchHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Narrows a range that was valid, and whose headers no longer match their hash, to the batches that are damaged. Not
 * thread-safe.
 *
 * <p>The hash does not tell which header is wrong. But a checksum confirms all of a batch except its offset and its
 * leader epoch, and adjacent batches confirm those by agreeing. So the run of such batches that continues the range's
 * start is intact, and so is the one that leads to its end. Whatever lies between the two is given up. That includes
 * intact batches between gaps that compaction has left in the offsets.
 */
final class DamageLocator {
    /** A greater length is taken for damage, rather than loaded. */
    private static final int BATCH_BYTES_MAX = 64 << 20;

    /** What a bad sector makes unreadable. */
    private static final int BLOCK_BYTES = 4 << 10;

    private static final int HEADERS_PER_STEP = 4_096;

    // Parts of Kafka's batch header.
    private static final int MAGIC = 2;
    private static final int MAGIC_AT = 16;

    private final SegmentDisk disk;
    private final SegmentFile file;
    private final Extent suspect;

    /** Records may contain anything that looks like a header, and each one costs a checksum. */
    private long budgetBytes;

    /**
     * Consecutive batches with valid checksums, contiguous offsets and one leader epoch.
     *
     * @param end its hash is right only if the run's start had the right one
     * @param steps the position of the first batch, and of every {@link #HEADERS_PER_STEP}th after it
     */
    private record Run(BatchHeader first, int count, Checkpoint end, List<Long> steps) {
        boolean hasConfirmedEpoch(@Nullable Run other) {
            return count > 1 || (other != null && epochOf(other.first).equals(epochOf(first)));
        }
    }

    DamageLocator(SegmentDisk disk, SegmentFile file, Extent suspect) {
        this.disk = disk;
        this.file = file;
        this.suspect = suspect;
        this.budgetBytes = 4 * suspect.bytes();
    }

    /** The damaged part of the range, which is never empty. */
    Extent locate() throws IOException {
        Run prefix = runFrom(suspect.start());
        if (prefix != null && !continuesStart(prefix.first)) {
            prefix = null;
        }
        Run suffix = findSuffix((prefix == null ? suspect.start() : prefix.end).position());
        Checkpoint start = prefix != null && prefix.hasConfirmedEpoch(suffix) ? prefix.end : suspect.start();
        Checkpoint end = suffix != null && suffix.hasConfirmedEpoch(prefix) ? startOf(suffix) : suspect.end();
        return start.isBefore(end) ? new Extent(start, end) : suspect;
    }

    /** No offset tells the start of a file from that of another, which a misdirected write may have put there. */
    private boolean continuesStart(BatchHeader first) {
        return suspect.start().position() == 0
                ? Checkpoint.START.after(first).hash() == file.firstHash()
                : first.baseOffset() == suspect.start().endOffset();
    }

    /** The longest run from a position on that leads to the end of the range; null if there is none. */
    private @Nullable Run findSuffix(long from) throws IOException {
        long end = suspect.end().position();
        long next = from;
        while (end - next >= BatchHeader.BYTES && budgetBytes > 0) {
            long magicAt = next + MAGIC_AT;
            int length = (int) Math.min(BLOCK_BYTES - magicAt % BLOCK_BYTES, end - magicAt);
            Bytes block = read(magicAt, length);
            Run run = null;
            for (int i = 0; run == null && i < block.length(); i++) {
                run = block.at(i) == MAGIC ? runFrom(new Checkpoint(next + i, 0, 0, 0)) : null;
            }
            if (run != null && run.end.position() == end) {
                return run.end.endOffset() == suspect.end().endOffset() ? run : null;
            }
            next = run == null ? next + length : run.end.position();
        }
        return null;
    }

    private @Nullable Run runFrom(Checkpoint start) throws IOException {
        BatchHeader first = intactBatchAt(start.position());
        if (first == null) {
            return null;
        }
        List<Long> steps = new ArrayList<>();
        Checkpoint at = start;
        int count = 0;
        BatchHeader next = first;
        do {
            if (count++ % HEADERS_PER_STEP == 0) {
                steps.add(at.position());
            }
            at = at.after(next);
            next = intactBatchAt(at.position());
        } while (next != null
                && next.baseOffset() == at.endOffset()
                && epochOf(next).equals(epochOf(first)));
        return new Run(first, count, at, steps);
    }

    /** Follows the hash chain backwards from the end of the range, with a bounded number of headers in memory. */
    private Checkpoint startOf(Run suffix) throws IOException {
        Checkpoint at = suspect.end();
        for (long step : suffix.steps.reversed()) {
            List<BatchHeader> headers = new ArrayList<>();
            for (long position = step; position < at.position(); ) {
                BatchHeader header = headerAt(position);
                if (header == null) {
                    return at; // It has become unreadable since.
                }
                headers.add(header);
                position += header.totalBytes();
            }
            for (BatchHeader header : headers.reversed()) {
                at = at.before(header);
            }
        }
        return at;
    }

    /** The header of the batch at a position, if that matches its checksum. */
    private @Nullable BatchHeader intactBatchAt(long position) throws IOException {
        BatchHeader header = headerAt(position);
        if (header == null || budgetBytes <= 0) {
            return null;
        }
        budgetBytes -= header.totalBytes();
        return header.matches(read(position + BatchHeader.BYTES, header.totalBytes() - BatchHeader.BYTES))
                ? header
                : null;
    }

    /** Null unless the bytes at a position could be the header of a batch in the range. */
    private @Nullable BatchHeader headerAt(long position) throws IOException {
        long room = Math.min(BATCH_BYTES_MAX, suspect.end().position() - position);
        try {
            BatchHeader header =
                    BatchHeader.of(room < BatchHeader.BYTES ? Bytes.EMPTY : read(position, BatchHeader.BYTES));
            boolean fits = header.totalBytes() <= room
                    && header.baseOffset() >= Math.max(0, suspect.start().endOffset())
                    && header.baseOffset() < suspect.end().endOffset();
            return fits ? header : null;
        } catch (CorruptBytesException _) {
            return null;
        }
    }

    private static Bytes epochOf(BatchHeader header) {
        return header.bytes().slice(MAGIC_AT - Integer.BYTES, MAGIC_AT);
    }

    /** Empty if the bytes are unreadable. */
    private Bytes read(long position, int length) throws IOException {
        byte[] bytes = new byte[length];
        try {
            disk.read(file.fileName(), position, bytes, length);
            return Bytes.of(bytes);
        } catch (SegmentDisk.UnreadableException _) {
            return Bytes.EMPTY;
        }
    }
}
