// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.record;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchHeader;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.LongSummaryStatistics;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.CompressionType;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyError;

/**
 * Bounds the memory for Snappy. A block is decompressed as a whole, a batch may be one block, and snappy-java allocates
 * whatever length a block declares.
 */
final class SnappyBlocks {
    /** Starts snappy-java's framing, which Java clients use. librdkafka sends one bare block. */
    private static final Bytes MAGIC = Bytes.of(new byte[] {(byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0});

    private static final int HEADER_BYTES = 16;

    /** Snappy's densest element copies 64 bytes, and takes 3. */
    private static final int RATIO_MAX = 22;

    private static final int LENGTH_BYTES_MAX = 5;

    /**
     * Limit (topics): Snappy blocks that are decompressed at once | One per process above {SHARED_BLOCK_BYTES_MAX},
     * outside the heap | The others wait
     */
    private static final int SHARED_BLOCK_BYTES_MAX = 2 << 20;

    private static final Semaphore LARGE_BLOCK = new Semaphore(1, true);

    private SnappyBlocks() {}

    /** Also checks the declared lengths. */
    static boolean hasLargeBlock(Bytes compressed) {
        return lengthsOf(compressed).getMax() > SHARED_BLOCK_BYTES_MAX;
    }

    /** The length that a batch's blocks declare; 0 for another codec. */
    static long expandedBytesOf(Bytes batch) {
        return Batches.codecOf(batch) == CompressionType.SNAPPY
                ? lengthsOf(batch.slice(BatchHeader.BYTES, batch.length())).getSum()
                : 0;
    }

    /** Waits until no other stream from this method is open. */
    static InputStream expandOffHeap(Bytes compressed) {
        long length = lengthsOf(compressed).getSum();
        if (length > RecordCursor.EXPANDED_BYTES_MAX) {
            throw RecordCursor.expandsTooFar();
        }
        Expanded expanded = new Expanded();
        try {
            expanded.fill(compressed, length);
            return expanded;
        } catch (RuntimeException | Error failed) {
            expanded.close();
            throw failed;
        }
    }

    private static LongSummaryStatistics lengthsOf(Bytes compressed) {
        LongSummaryStatistics lengths = new LongSummaryStatistics();
        forEachBlock(compressed, block -> lengths.accept(declaredLength(block)));
        return lengths;
    }

    private static void forEachBlock(Bytes compressed, Consumer<Bytes> action) {
        if (compressed.length() < HEADER_BYTES
                || !compressed.slice(0, MAGIC.length()).equals(MAGIC)) {
            action.accept(compressed);
            return;
        }
        ByteBuffer frames = Batches.bufferOf(compressed).position(HEADER_BYTES);
        while (frames.hasRemaining()) {
            int length = frames.remaining() < Integer.BYTES ? -1 : frames.getInt();
            if (length < 0 || length > frames.remaining()) {
                throw Codecs.malformed();
            }
            action.accept(compressed.slice(frames.position(), frames.position() + length));
            frames.position(frames.position() + length);
        }
    }

    private static long declaredLength(Bytes block) {
        long declared = 0;
        int at = 0;
        do {
            if (at == block.length() || at == LENGTH_BYTES_MAX) {
                throw Codecs.malformed();
            }
            declared |= (block.at(at) & 0x7FL) << (7 * at);
        } while (block.at(at++) < 0);
        if (declared > (long) RATIO_MAX * block.length()) {
            throw Codecs.malformed();
        }
        if (declared > RecordCursor.EXPANDED_BYTES_MAX) {
            throw RecordCursor.expandsTooFar();
        }
        return declared;
    }

    /** Holds the permit and the native memory until it is closed. */
    private static final class Expanded extends InputStream {
        private final Arena arena = Arena.ofShared();
        private ByteBuffer bytes = ByteBuffer.allocate(0);

        Expanded() {
            LARGE_BLOCK.acquireUninterruptibly();
        }

        void fill(Bytes compressed, long length) {
            ByteBuffer input = arena.allocate(compressed.length()).asByteBuffer();
            bytes = arena.allocate(length).asByteBuffer();
            forEachBlock(compressed, block -> {
                input.clear().put(Batches.bufferOf(block)).flip();
                try {
                    ByteBuffer output = bytes.slice(bytes.position(), (int) declaredLength(block));
                    bytes.position(bytes.position() + Snappy.uncompress(input, output));
                } catch (IOException _) {
                    throw Codecs.malformed();
                } catch (SnappyError | LinkageError unloadable) {
                    throw Codecs.unsupported(CompressionType.SNAPPY, unloadable);
                }
            });
            bytes.flip();
        }

        @Override
        public int read() {
            return bytes.hasRemaining() ? bytes.get() & 0xFF : -1;
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            int count = Math.min(length, bytes.remaining());
            bytes.get(into, offset, count);
            return count == 0 && length > 0 ? -1 : count;
        }

        @Override
        public void close() {
            if (arena.scope().isAlive()) {
                arena.close();
                LARGE_BLOCK.release();
            }
        }
    }
}
