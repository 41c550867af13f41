// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.snapshot;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.google.protobuf.ByteString;
import io.meridian.engine.Threshold;
import io.meridian.store.peer.FileFetcher.Range;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * A partly received snapshot: a sparse file, written chunk by chunk in any order.
 *
 * <p>It outlives the transfer that created it, so that the next transfer requests only the missing chunks. One thread
 * at a time.
 */
public final class PartialSnapshot {
    static final Threshold CHUNK_BYTES = new Threshold("snapshot chunk bytes", 1 << 20, 4 << 10);

    private static final int CHECKSUM_BUFFER_BYTES = 1 << 18;

    /** The sender's metadata for the snapshot and its main file. Equal metadata implies equal content. */
    public record Description(SnapshotMeta meta, LocalFileMeta file) {
        /** Describes a file by its length and checksum. */
        public static LocalFileMeta ofFile(long bytes, CRC32C checksum) {
            return LocalFileMeta.newBuilder()
                    .setUserMeta(ByteString.copyFromUtf8(Long.toString(bytes)))
                    .setChecksum(hex(checksum))
                    .build();
        }

        /** Describes a file of a sleeping database or of cold values, which has its own checksums, by its length. */
        public static LocalFileMeta ofLinked(long bytes) {
            return LocalFileMeta.newBuilder()
                    .setUserMeta(ByteString.copyFromUtf8(Long.toString(bytes)))
                    .build();
        }

        /** The file's length. */
        long bytes() throws IOException {
            return bytesOf(file);
        }

        static long bytesOf(LocalFileMeta file) throws IOException {
            try {
                return Long.parseLong(file.getUserMeta().toStringUtf8());
            } catch (NumberFormatException missing) {
                throw new IOException("the snapshot's metadata does not include its length", missing);
            }
        }
    }

    private final Description description;
    private final Path path;
    private final long bytes;
    private final int chunks;
    private final BitSet arrived = new BitSet();

    /** Creates a new, empty file, replacing any existing one. */
    PartialSnapshot(Description description, Path path) throws IOException {
        this.description = description;
        this.path = path;
        this.bytes = description.bytes();
        this.chunks = Math.toIntExact((bytes + CHUNK_BYTES.get() - 1) / CHUNK_BYTES.get());
        Files.deleteIfExists(path);
        Files.createFile(path);
    }

    Description description() {
        return description;
    }

    /** The index of the snapshot's last entry. */
    long index() {
        return description.meta().getLastIncludedIndex();
    }

    Path path() {
        return path;
    }

    long bytes() {
        return bytes;
    }

    /** The chunks that have not arrived. */
    List<Range> missing() {
        return IntStream.range(0, chunks)
                .filter(chunk -> !arrived.get(chunk))
                .mapToLong(chunk -> (long) chunk * CHUNK_BYTES.get())
                .mapToObj(offset -> new Range(SnapshotFiles.FILE, offset, Math.min(CHUNK_BYTES.get(), bytes - offset)))
                .toList();
    }

    /** The number of bytes received. */
    long arrivedBytes() {
        return bytes - missing().stream().mapToLong(Range::length).sum();
    }

    FileChannel open() throws IOException {
        return FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    /** Writes one of the {@link #missing} chunks. */
    void write(FileChannel file, long offset, ByteBuffer content) throws IOException {
        assert offset % CHUNK_BYTES.get() == 0 : "not the start of a chunk";
        assert content.remaining() == Math.min(CHUNK_BYTES.get(), bytes - offset) : "not a whole chunk";
        for (long at = offset; content.hasRemaining(); ) {
            at += file.write(content, at);
        }
        arrived.set((int) (offset / CHUNK_BYTES.get()));
    }

    /** Whether the content matches the sender's metadata. The file must be complete. */
    boolean isIntact(FileChannel file) throws IOException {
        assert arrived.cardinality() == chunks : "chunks are missing";
        CRC32C checksum = new CRC32C();
        ByteBuffer buffer = ByteBuffer.allocateDirect(CHECKSUM_BUFFER_BYTES);
        long at = 0;
        for (int read = file.read(buffer, at); read >= 0; read = file.read(buffer, at)) {
            at += read;
            checksum.update(buffer.flip());
            buffer.clear();
        }
        return at == bytes && hex(checksum).equals(description.file().getChecksum());
    }

    private static String hex(CRC32C checksum) {
        return HexFormat.of().toHexDigits((int) checksum.getValue());
    }
}
