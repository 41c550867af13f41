// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentAppend;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Fills the segment folder of a replica that is not running, such as a restored one. Not thread-safe. */
public final class OfflineFolder implements AutoCloseable {
    private final SegmentFiles files;

    /** @param folder is created with its first file */
    public OfflineFolder(Path folder) {
        // There is no replica to stop: a failed sync is thrown too.
        this.files = new SegmentFiles(new FileSystemDisk(folder, new OpenFiles(1)), new AtomicLong(), _ -> {});
    }

    /** Opens a folder that may have files already. */
    public static OfflineFolder open(Path folder) throws IOException {
        OfflineFolder opened = new OfflineFolder(folder);
        opened.files.open();
        return opened;
    }

    /** Writes a batch of the replica's log, unless the folder is known to have it. {@link #finish} syncs it. */
    public void append(SegmentAppend append) throws IOException {
        Checkpoint start = Checkpoint.endOf(append.before());
        Extent batch = new Extent(start, start.after(append.header()));
        SegmentFile file = files.acquireOrAdd(
                new SegmentName(append.database(), append.before().id()));
        try {
            if (!file.valid().covers(batch)) {
                write(file, start.position(), append.header().bytes());
                write(file, start.position() + BatchHeader.BYTES, append.records());
                if (start.position() == 0) {
                    file.firstHash(batch.end().hash());
                }
                file.appended(batch);
            }
        } finally {
            file.release();
        }
    }

    private void write(SegmentFile file, long position, Bytes bytes) throws IOException {
        files.disk().write(file.fileName(), position, ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length()));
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
        files.sync();
    }

    @Override
    public void close() {
        files.close();
    }
}
