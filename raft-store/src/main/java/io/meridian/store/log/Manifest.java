// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Says what of a log's files counts. It is replaced as a whole, so each cut of the log happens in one step.
 * Unlike a replica's other small files it is written through {@link LogDisk}, where tests can take the power away.
 *
 * <p>The file: a CRC32C of all that follows, the format, the number of segments (four bytes each), the first index, and
 * the three numbers of each segment (eight bytes each); then zeros to the end of a block.
 *
 * @param firstIndex of the first entry that the log has, or would have; the first segment may begin earlier
 * @param segments in their order, without gaps
 */
record Manifest(long firstIndex, List<Listed> segments) {
    static final String NAME = "segments";

    /** Stands for the last index of a segment that is appended to: it has as many entries as are whole. */
    static final long OPEN = -1;

    private static final String NEXT_NAME = NAME + ".tmp";
    private static final int FORMAT = 1;
    private static final int HEAD_BYTES = 3 * Integer.BYTES + Long.BYTES;
    private static final int LISTED_BYTES = 3 * Long.BYTES;

    /** @param lastIndex its file may hold later entries, which were cut off */
    record Listed(long firstIndex, long lastIndex, long salt) {}

    static Manifest read(LogDisk disk) throws IOException {
        byte[] bytes = new byte[(int) Math.min(disk.size(NAME), 1 << 26)];
        disk.read(NAME, 0, bytes, bytes.length);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (bytes.length < HEAD_BYTES || in.getInt() != checksum(in)) {
            throw new IOException(disk.path(NAME) + " is damaged: its checksum is not that of its content");
        }
        int format = in.getInt();
        if (format != FORMAT) {
            throw new IOException(disk.path(NAME) + " has format " + format + ", this version knows " + FORMAT
                    + ": was it written by a newer version?");
        }
        int count = in.getInt();
        long firstIndex = in.getLong();
        List<Listed> segments = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            segments.add(new Listed(in.getLong(), in.getLong(), in.getLong()));
        }
        return new Manifest(firstIndex, segments);
    }

    /** Takes the place of the last one for good. The names of its segments must be durable. */
    void write(LogDisk disk) throws IOException {
        ByteBuffer out = LogDisk.allocate(LogDisk.wholeBlocks(HEAD_BYTES + segments.size() * LISTED_BYTES));
        out.putInt(0).putInt(FORMAT).putInt(segments.size()).putLong(firstIndex);
        for (Listed segment : segments) {
            out.putLong(segment.firstIndex).putLong(segment.lastIndex).putLong(segment.salt);
        }
        out.putInt(0, checksum(out));
        try (LogDisk.Output file = disk.create(NEXT_NAME)) {
            file.write(out.clear(), 0);
        }
        disk.rename(NEXT_NAME, NAME);
        disk.syncNames();
    }

    private static int checksum(ByteBuffer file) {
        CRC32C sum = new CRC32C();
        sum.update(file.slice(Integer.BYTES, file.limit() - Integer.BYTES));
        return (int) sum.getValue();
    }
}
