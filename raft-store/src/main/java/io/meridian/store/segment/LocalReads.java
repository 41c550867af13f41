// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchHeader;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/** Answers queries from the valid ranges of a folder's files. Damage that it finds becomes missing. Thread-safe. */
final class LocalReads {
    /** Verified batches, and their position in the file. */
    record Run(long position, Bytes batches) {
        /** The base offset of the first batch, if there is one. */
        OptionalLong baseOffset() {
            return batches.isEmpty()
                    ? OptionalLong.empty()
                    : OptionalLong.of(BatchHeader.of(batches).baseOffset());
        }

        /** Up to this many bytes from a position of the file. */
        Bytes bytesAt(long at, int bytesMax) {
            int from = (int) (at - position);
            return batches.slice(from, from + Math.min(bytesMax, batches.length() - from));
        }
    }

    private final SegmentFiles files;

    LocalReads(SegmentFiles files) {
        this.files = files;
    }

    /**
     * Reads the run of a query among the batches that end within a length. The run stops early at a missing range.
     *
     * @return empty if it would start in a missing range
     */
    Optional<Run> read(SegmentName name, long length, BatchQuery query) throws IOException {
        SegmentFile file = files.acquire(name);
        if (file == null) {
            return Optional.empty();
        }
        try {
            while (true) {
                try {
                    return read(file, length, query);
                } catch (DamageException damage) {
                    // The batches before the damage may still answer the query.
                    files.locateDamage(file, damage);
                }
            }
        } finally {
            file.release();
        }
    }

    private Optional<Run> read(SegmentFile file, long length, BatchQuery query) throws IOException {
        for (Extent extent : file.valid().all()) {
            if (!query.skipsAllBefore(extent.start())) {
                return Optional.empty();
            }
            if (!query.skipsAllBefore(extent.end())) {
                BatchScan scan = new BatchScan(files.disk(), file, extent);
                Extent run = scan.find(query, length).orElse(null);
                if (run != null) {
                    Bytes batches = scan.load(run);
                    file.readUpTo(run.end());
                    return Optional.of(new Run(run.start().position(), batches));
                }
            }
            if (extent.end().position() >= length) {
                return Optional.of(new Run(length, Bytes.EMPTY));
            }
        }
        return Optional.empty();
    }
}
