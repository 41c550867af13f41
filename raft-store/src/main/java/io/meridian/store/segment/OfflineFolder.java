// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.segment.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Fills the segment folder of a replica that has not started yet, as a restore does. Not thread-safe. */
public final class OfflineFolder implements AutoCloseable {
    private final SegmentFiles files;

    /** @param folder is created with its first file */
    public OfflineFolder(Path folder) {
        // There is no replica to stop: a failed sync is thrown too.
        this.files = new SegmentFiles(new FileSystemDisk(folder, new OpenFiles(1)), new AtomicLong(), _ -> {});
    }

    /** Copies a segment except for its lost ranges, reads it back against its hash and checksums, and syncs it. */
    public void add(int database, Segment segment, List<Extent> lost, SegmentFolder.Source source) throws IOException {
        new GapFiller(files).fill(database, segment, lost, source);
        SegmentFile file = files.acquireOrAdd(new SegmentName(database, segment.id()));
        // Nothing thins the indexes here, so they would grow with the records.
        file.clearIndex();
        file.release();
    }

    /** Records that the files are valid, so that the replica need not verify them again. */
    public void finish() throws IOException {
        files.saveListIfStale();
    }

    @Override
    public void close() {
        files.close();
    }
}
