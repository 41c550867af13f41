// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.MMapDirectory;
import org.apache.lucene.store.NoLockFactory;
import org.apache.lucene.store.ReadOnceHint;
import org.apache.lucene.util.IOUtils;

/**
 * A folder of memory-mapped Lucene files that returns only the bytes that were written.
 *
 * <p>Lucene has one checksum per file, which a query never checks. Opening a file here verifies that checksum, and
 * computes one for each block in the same pass. {@link VerifyingInput} checks a block whenever it reads it, with
 * the one exception of {@link VectorsInput}. The files keep Lucene's format.
 */
final class VerifyingDirectory extends FilterDirectory {
    /** A random read copies and checks a whole block, and each block's checksum takes four bytes of heap. */
    static final int BLOCK_BYTES = 1 << 10;

    /** Checking this many takes about a microsecond. */
    private static final int SPOT_CHECK_BLOCKS = 8;

    private final Path folder;
    private volatile boolean isDamaged;

    VerifyingDirectory(Path folder) throws IOException {
        // The node locks its whole data folder, and opens each index once.
        super(new MMapDirectory(folder, NoLockFactory.INSTANCE));
        this.folder = folder;
    }

    /** Whether a read has failed its check. Lucene wraps the exception in several ways, so callers ask here. */
    boolean isDamaged() {
        return isDamaged;
    }

    @Override
    public IndexInput openInput(String name, IOContext context) throws IOException {
        IndexInput mapped = in.openInput(name, context);
        try {
            return new VerifyingInput(
                    new OpenFile(folder.resolve(name), mapped, context.hints().contains(ReadOnceHint.INSTANCE)));
        } catch (IOException | RuntimeException | InternalError failed) {
            IOUtils.closeWhileHandlingException(mapped);
            throw failed;
        }
    }

    /** A mapped file and the checksums of its blocks, which all of its inputs share. */
    final class OpenFile {
        private final Path path;
        private final IndexInput mapped;
        private final boolean isConfined;
        private final int[] checksums;
        private final AtomicLong spotChecked = new AtomicLong();
        private volatile FileTime verifiedVersion;

        private OpenFile(Path path, IndexInput mapped, boolean isConfined) throws IOException {
            this.path = path;
            this.verifiedVersion = Files.getLastModifiedTime(path);
            this.isConfined = isConfined;
            this.mapped = mapped;
            long length = mapped.length();
            this.checksums = new int[Math.toIntExact(Math.ceilDiv(length, BLOCK_BYTES))];
            if (length < CodecUtil.footerLength()) {
                throw damaged("it is too short");
            }
            // Lucene's checksum is the last eight bytes, and covers all before them.
            long covered = length - Long.BYTES;
            CRC32 whole = new CRC32();
            byte[] block = new byte[BLOCK_BYTES];
            IndexInput source = newSource();
            for (int number = 0; number < checksums.length; number++) {
                long start = (long) number * BLOCK_BYTES;
                int bytes = (int) Math.min(BLOCK_BYTES, length - start);
                checksums[number] = copy(source, start, block, bytes);
                whole.update(block, 0, Math.clamp(covered - start, 0, bytes));
            }
            var _ = copy(source, covered, block, Long.BYTES);
            if (ByteBuffer.wrap(block).getLong() != whole.getValue()) {
                throw damaged("its checksum does not match its content");
            }
        }

        /** An input for one reader. A file that is read once is confined to a thread, and Lucene may not clone it. */
        IndexInput newSource() {
            return isConfined ? mapped : mapped.clone();
        }

        /** The whole file, unchecked. */
        IndexInput mapped() {
            return mapped;
        }

        /**
         * Precedes unchecked reads. It checks the whole file if something has written to it, and otherwise the next few
         * blocks in rotation, because a failing disk leaves no such trace.
         */
        void spotCheck() throws IOException {
            FileTime version;
            try {
                version = Files.getLastModifiedTime(path);
            } catch (NoSuchFileException _) {
                // The mapping outlives the name.
                version = verifiedVersion;
            }
            int count = version.equals(verifiedVersion) ? SPOT_CHECK_BLOCKS : checksums.length;
            long first = spotChecked.getAndAdd(count);
            IndexInput source = newSource();
            byte[] block = new byte[BLOCK_BYTES];
            for (int i = 0; i < count; i++) {
                var _ = read(source, (first + i) % checksums.length * BLOCK_BYTES, block);
            }
            verifiedVersion = version;
        }

        /** Copies and checks the block that starts at an offset; returns its length. */
        int read(IndexInput source, long start, byte[] block) throws IOException {
            int bytes = (int) Math.min(BLOCK_BYTES, mapped.length() - start);
            if (copy(source, start, block, bytes) != checksums[(int) (start / BLOCK_BYTES)]) {
                throw damaged("the block at offset " + start + " has changed");
            }
            return bytes;
        }

        /** Returns the checksum of the copy, because the mapped bytes can change between a check and their use. */
        private int copy(IndexInput source, long start, byte[] block, int bytes) throws IOException {
            try {
                source.seek(start);
                source.readBytes(block, 0, bytes);
                CRC32C checksum = new CRC32C();
                checksum.update(block, 0, bytes);
                return (int) checksum.getValue();
            } catch (InternalError fault) {
                // The JVM's form of SIGBUS: the file was truncated, or the disk cannot read the page.
                throw damaged("offset " + start + " cannot be read: " + fault.getMessage());
            }
        }

        private CorruptIndexException damaged(String how) {
            isDamaged = true;
            return new CorruptIndexException(how, mapped);
        }
    }
}
