// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;

/** Checks the valid ranges of a folder's files. Damage that it finds becomes missing. Thread-safe. */
record FileChecks(SegmentFiles files) {
    private static final int CHUNK_BYTES = 1 << 20;

    /** Whether a file's hash chain has a checkpoint, within a valid range or at one of its ends. */
    boolean passesThrough(SegmentName name, Checkpoint wanted) throws IOException {
        SegmentFile file = files.acquire(name);
        if (file == null) {
            return false;
        }
        try {
            for (Extent extent : file.valid().all()) {
                if (extent.start().matches(wanted) || extent.end().matches(wanted)) {
                    return true;
                }
                if (extent.start().isBefore(wanted) && wanted.isBefore(extent.end())) {
                    return new BatchScan(files.disk(), file, extent)
                            .find(new BatchQuery.ByPosition(wanted.position(), 1), Long.MAX_VALUE)
                            .filter(batch -> batch.start().matches(wanted))
                            .isPresent();
                }
            }
        } catch (DamageException damage) {
            files.locateDamage(file, damage);
        } finally {
            file.release();
        }
        return false;
    }

    /** See {@link SegmentFolder#verify}. */
    void verify(SegmentName name, SegmentFolder.Pace pace) throws IOException {
        SegmentFile file = files.acquire(name);
        if (file == null) {
            return;
        }
        try {
            checkExistence(file);
            // Batches that are appended meanwhile are left out, so that the check ends.
            long size = file.size();
            for (long at = 0; at < size; ) {
                at = verifyChunk(file, at, pace);
            }
        } finally {
            file.release();
        }
    }

    /** Reads alone would not notice a deleted file while it is still open. */
    private void checkExistence(SegmentFile file) throws IOException {
        Extents valid = file.valid();
        try {
            var _ = files.disk().size(file.fileName());
        } catch (NoSuchFileException _) {
            if (!valid.all().isEmpty()) {
                files.disk().delete(file.fileName()); // closes it
                file.valid()
                        .all()
                        .forEach(lost -> files.reportDamage(file, new DamageException(lost, "the file is gone")));
            }
        }
    }

    /** Verifies the first valid batches at or after a position, and returns where to continue. */
    private long verifyChunk(SegmentFile file, long from, SegmentFolder.Pace pace) throws IOException {
        Optional<Extent> extent = file.valid().all().stream()
                .filter(valid -> valid.end().position() > from)
                .findFirst();
        if (extent.isEmpty()) {
            return Long.MAX_VALUE;
        }
        try {
            BatchScan scan = new BatchScan(files.disk(), file, extent.get());
            Extent run = scan.find(new BatchQuery.ByPosition(from, CHUNK_BYTES), Long.MAX_VALUE)
                    .orElseThrow();
            pace.passed(scan.load(run).length());
            return run.end().position();
        } catch (DamageException damage) {
            files.locateDamage(file, damage);
            return from;
        }
    }
}
