// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.Bytes;
import io.meridian.engine.Threshold;
import io.meridian.engine.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Makes the missing ranges of a segment valid, if the file has the right bytes there or a source provides them. The
 * applier may append to the same file meanwhile. Thread-safe.
 */
final class GapFiller {
    private static final int CHUNK_BYTES = 1 << 20;

    /** Larger, because each chunk from another region costs a round trip. */
    private static final Threshold COPY_BYTES = new Threshold("segment copy bytes", 4 << 20, 2 << 10);

    private final SegmentFiles files;

    GapFiller(SegmentFiles files) {
        this.files = files;
    }

    /**
     * Accepts the missing ranges that the file holds after all: after a crash before they were listed, a transient read
     * error, or a restore. Does nothing if that has been tried.
     */
    void recover(int database, Segment segment) throws IOException {
        SegmentFile file = files.acquire(new SegmentName(database, segment.id()));
        if (file == null) {
            return;
        }
        try {
            // Concurrent readers wait for one check, instead of each reading the whole file.
            synchronized (file.checkLock()) {
                if (file.hasUncheckedBytes()) {
                    for (Extent gap : files.gapsOf(database, segment)) {
                        recover(file, gap);
                    }
                    file.markChecked();
                }
            }
        } finally {
            file.release();
        }
    }

    private void recover(SegmentFile file, Extent gap) throws IOException {
        if (gap.end().position() > file.size()) {
            return;
        }
        try {
            verify(file, gap);
        } catch (DamageException _) {
            return; // The range stays missing.
        }
        files.restore(file, gap);
    }

    /** See {@link SegmentFolder#repair}. */
    void fill(int database, Segment segment, List<Extent> lost, SegmentFolder.Source source) throws IOException {
        recover(database, segment);
        SegmentFile file = files.acquireOrAdd(new SegmentName(database, segment.id()));
        try {
            for (Extent gap : file.valid().plus(new Extents(lost)).gapsBefore(Checkpoint.endOf(segment))) {
                copy(source, file, gap);
            }
        } finally {
            file.release();
        }
    }

    /** Writes in place: nothing reads a missing range, and the applier writes only beyond it. */
    private void copy(SegmentFolder.Source source, SegmentFile file, Extent gap) throws IOException {
        for (long at = gap.start().position(); at < gap.end().position(); ) {
            int wanted = (int) Math.min(COPY_BYTES.get(), gap.end().position() - at);
            Bytes chunk = source.read(at, wanted);
            if (chunk.isEmpty() || chunk.length() > wanted) {
                throw new IOException("the source of " + file.fileName() + " has returned " + chunk.length()
                        + " bytes instead of up to " + wanted);
            }
            files.disk().write(file.fileName(), at, ByteBuffer.wrap(chunk.array(), chunk.offset(), chunk.length()));
            at += chunk.length();
            file.grewTo(at);
        }
        verify(file, gap);
        files.restore(file, gap);
    }

    private void verify(SegmentFile file, Extent gap) throws IOException {
        Extent rest = gap;
        while (rest.bytes() > 0) {
            BatchScan scan = new BatchScan(files.disk(), file, rest);
            BatchQuery chunk = new BatchQuery.ByPosition(rest.start().position(), CHUNK_BYTES);
            Extent run = scan.find(chunk, Long.MAX_VALUE).orElseThrow();
            var _ = scan.load(run);
            rest = new Extent(run.end(), gap.end());
        }
    }
}
