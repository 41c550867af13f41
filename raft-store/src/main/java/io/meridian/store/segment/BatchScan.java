// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.store.segment.SegmentDisk.UnreadableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads batches from one extent of a file, and throws {@link DamageException} rather than return a wrong byte. Not
 * thread-safe.
 *
 * <p>A batch's checksum covers neither its offset nor its length. The scan therefore follows the hash chain of the
 * headers from a checkpoint before the wanted batches to one after them, and indexes what it passes.
 */
final class BatchScan {
    /** After a smaller batch the scan reads ahead, because that is cheaper than a system call for each header. */
    private static final int SMALL_BATCH_BYTES = 4 << 10;

    private static final int WINDOW_BYTES = 32 << 10;

    private final SegmentDisk disk;
    private final SegmentFile file;
    private final Extent extent;

    private Bytes window = Bytes.EMPTY;
    private long windowPosition;
    private boolean readsAhead;

    BatchScan(SegmentDisk disk, SegmentFile file, Extent extent) {
        this.disk = disk;
        this.file = file;
        this.extent = extent;
    }

    /**
     * Finds the run of a query among the batches that end within a length.
     *
     * @return a run, which may have no batches; empty if the query skips all batches of the extent
     */
    Optional<Extent> find(BatchQuery query, long length) throws IOException {
        Checkpoint at = file.lastCheckpoint(extent, query::skipsAllBefore);
        Checkpoint runStart = null;
        Checkpoint runEnd = null;
        while (runEnd == null && at.isBefore(extent.end())) {
            Extent section = new Extent(at, file.firstCheckpointIn(new Extent(at, extent.end())));
            List<Checkpoint> passed = new ArrayList<>();
            long indexed = at.position();
            while (at.isBefore(section.end())) {
                BatchHeader batch = headerAt(at.position(), section);
                boolean isBeyond = at.position() + batch.totalBytes() > length;
                if (runStart == null && (isBeyond || !query.skips(batch, at.position()))) {
                    runStart = at;
                }
                if (runStart != null
                        && runEnd == null
                        && (isBeyond || !query.takes(batch, at.position() - runStart.position()))) {
                    runEnd = at;
                }
                at = at.after(batch);
                if (at.position() - indexed >= SparseIndex.INTERVAL_BYTES.get()) {
                    passed.add(at);
                    indexed = at.position();
                }
            }
            requireMatch(at, section);
            file.index(passed);
        }
        return runStart == null ? Optional.empty() : Optional.of(new Extent(runStart, runEnd == null ? at : runEnd));
    }

    private BatchHeader headerAt(long position, Extent section) throws IOException {
        if (position + BatchHeader.BYTES > windowPosition + window.length() || position < windowPosition) {
            long ahead = Math.min(readsAhead ? WINDOW_BYTES : 0, section.end().position() - position);
            int length = (int) Math.max(BatchHeader.BYTES, ahead);
            byte[] array = window.array().length >= length ? window.array() : new byte[length];
            window = read(position, array, length, section);
            windowPosition = position;
        }
        BatchHeader header = parse(window.slice((int) (position - windowPosition), window.length()), section);
        readsAhead = header.totalBytes() < SMALL_BATCH_BYTES;
        return header;
    }

    /** Reads a run that {@link #find} has returned. */
    Bytes load(Extent run) throws IOException {
        int length = Math.toIntExact(run.bytes());
        if (length == 0) {
            return Bytes.EMPTY;
        }
        Bytes bytes = read(run.start().position(), new byte[length], length, run);
        Extent wrongRecords = null;
        Checkpoint at = run.start();
        long firstHash = 0;
        for (int from = 0; from < length; ) {
            BatchHeader batch = parse(bytes.slice(from, length), run);
            if (batch.totalBytes() > length - from) {
                break;
            }
            Checkpoint after = at.after(batch);
            firstHash = from == 0 ? after.hash() : firstHash;
            if (wrongRecords == null
                    && !batch.matches(bytes.slice(from + BatchHeader.BYTES, from + batch.totalBytes()))) {
                wrongRecords = new Extent(at, after);
            }
            from += batch.totalBytes();
            at = after;
        }
        // This comes first: the bounds of a damaged batch are known only if all headers are intact.
        requireMatch(at, run);
        if (run.start().position() == 0) {
            file.firstHash(firstHash);
        }
        if (wrongRecords != null) {
            throw new DamageException(wrongRecords, "the batch does not match its checksum");
        }
        return bytes;
    }

    private Bytes read(long position, byte[] into, int length, Extent section) throws IOException {
        try {
            disk.read(file.fileName(), position, into, length);
            return Bytes.of(into, 0, length);
        } catch (UnreadableException unreadable) {
            throw new DamageException(section, String.valueOf(unreadable.getMessage()));
        }
    }

    private static BatchHeader parse(Bytes batch, Extent section) throws DamageException {
        try {
            return BatchHeader.of(batch);
        } catch (CorruptBytesException corrupt) {
            throw new DamageException(section, String.valueOf(corrupt.getMessage()));
        }
    }

    private static void requireMatch(Checkpoint reached, Extent section) throws DamageException {
        if (!reached.matches(section.end())) {
            throw new DamageException(section, "the batch headers do not match their hash");
        }
    }
}
