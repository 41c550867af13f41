// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Xxh3;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * The file that lists the synced ranges of a folder's segments. It is replaced atomically. It may list too little or be
 * lost: the other ranges are then missing until they have been verified or written again.
 *
 * <pre>
 * file       = format:u8 extent* hash:i64
 * extent     = database:varint id:i64 firstHash:i64 start:checkpoint end:checkpoint
 * checkpoint = position:varint endOffset:i64 maxTimestamp:i64 hash:i64
 * </pre>
 */
final class ExtentList {
    static final String NAME = "extents";

    private static final String NEXT_NAME = NAME + ".tmp";
    private static final int FORMAT = 2;

    /** What the list has about one file; see {@link SegmentFile#firstHash}. */
    record Entry(Extents extents, long firstHash) {
        static final Entry NONE = new Entry(Extents.NONE, 0);
    }

    private ExtentList() {}

    /** Throws CorruptBytesException if the file is damaged or has another format. */
    static Map<SegmentName, Entry> read(SegmentDisk disk) throws IOException {
        long size = disk.size(NAME);
        if (size <= Long.BYTES || size > Integer.MAX_VALUE / 2) {
            throw new CorruptBytesException("it has " + size + " bytes");
        }
        byte[] file = new byte[(int) size];
        disk.read(NAME, 0, file, file.length);
        Bytes content = Bytes.of(file, 0, file.length - Long.BYTES);
        if (new ByteReader(Bytes.of(file, content.length(), Long.BYTES)).i64() != Xxh3.hash(content)) {
            throw new CorruptBytesException("its checksum does not match its content");
        }
        ByteReader in = new ByteReader(content);
        if (in.u8() != FORMAT) {
            throw new CorruptBytesException("it has an unknown format");
        }
        Map<SegmentName, Entry> entries = new HashMap<>();
        while (!in.isAtEnd()) {
            SegmentName name = new SegmentName((int) in.varint(), in.i64());
            long firstHash = in.i64();
            Extent extent = new Extent(readCheckpoint(in), readCheckpoint(in));
            entries.put(
                    name,
                    new Entry(entries.getOrDefault(name, Entry.NONE).extents.plus(extent), firstHash));
        }
        return entries;
    }

    /** Durably replaces the list. This also syncs the names of all files in the folder. */
    static void write(SegmentDisk disk, Collection<SegmentFile> files) throws IOException {
        ByteWriter out = new ByteWriter(1_024);
        out.u8(FORMAT);
        for (SegmentFile file : files) {
            for (Extent extent : file.synced().all()) {
                out.varint(file.name().database());
                out.i64(file.name().id());
                out.i64(file.firstHash());
                writeCheckpoint(out, extent.start());
                writeCheckpoint(out, extent.end());
            }
        }
        out.i64(Xxh3.hash(Bytes.of(out.array(), 0, out.length())));
        disk.delete(NEXT_NAME);
        disk.write(NEXT_NAME, 0, ByteBuffer.wrap(out.array(), 0, out.length()));
        disk.sync(NEXT_NAME);
        disk.rename(NEXT_NAME, NAME);
        disk.syncNames();
    }

    private static Checkpoint readCheckpoint(ByteReader in) {
        return new Checkpoint(in.varint(), in.i64(), in.i64(), in.i64());
    }

    private static void writeCheckpoint(ByteWriter out, Checkpoint checkpoint) {
        out.varint(checkpoint.position());
        out.i64(checkpoint.endOffset());
        out.i64(checkpoint.maxTimestamp());
        out.i64(checkpoint.hash());
    }
}
