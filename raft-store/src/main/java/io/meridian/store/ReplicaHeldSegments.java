// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader;
import io.meridian.store.backup.HeldSegments;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.files.FileErrors;
import io.meridian.store.segment.SegmentFolder;
import java.io.IOException;

/** Reads a replica's segments for a backup as a consumer would, so that other nodes provide the missing ones. */
final class ReplicaHeldSegments implements HeldSegments {
    private static final int READ_BYTES = 4 << 20;

    private final String group;
    private final SegmentFolder folder;
    private final SegmentReader reader;
    private final DiskSpace disk;
    private final SegmentFolder.Hold hold;
    private boolean isHeld = true;

    ReplicaHeldSegments(String group, SegmentFolder folder, SegmentReader reader, DiskSpace disk) {
        this.group = group;
        this.folder = folder;
        this.reader = reader;
        this.disk = disk;
        this.hold = folder.hold();
    }

    @Override
    public Bytes read(int database, Segment segment, long fromOffset) throws IOException {
        if (disk.isShort()) {
            // The backup may then lose a segment and fail, but its next attempt resumes.
            close();
        }
        try {
            return reader.read(
                    new SegmentReader.Location(group, database, segment),
                    new SegmentReader.Range(fromOffset, Long.MAX_VALUE, READ_BYTES, true));
        } catch (IOException failed) {
            throw new IOException(
                    "a segment of database " + database + " cannot be read: " + FileErrors.text(failed), failed);
        }
    }

    @Override
    public boolean startsWith(int database, Segment earlier) throws IOException {
        return folder.sharesHistory(database, earlier);
    }

    @Override
    public void close() {
        if (isHeld) {
            isHeld = false;
            hold.close();
        }
    }
}
