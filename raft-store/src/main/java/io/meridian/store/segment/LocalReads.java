// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.Bytes;
import java.io.IOException;
import java.util.Optional;

/** Answers queries from the valid ranges of a folder's files. Damage that it finds becomes missing. Thread-safe. */
final class LocalReads {
    /** Verified batches, and their position in the file. */
    record Run(long position, Bytes batches) {}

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
