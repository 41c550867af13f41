// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.record;

import io.meridian.engine.Bytes;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.UnsupportedCompressionTypeException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Opens the decompressors of Kafka's library. */
final class Codecs {
    /** Starts snappy-java's framing, which Java clients use. librdkafka sends one bare block. */
    private static final Bytes SNAPPY_MAGIC = Bytes.of(new byte[] {(byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0});

    private static final int SNAPPY_HEADER_BYTES = 16;

    /** Snappy's densest element copies 64 bytes, and takes 3. */
    private static final int SNAPPY_RATIO_MAX = 22;

    private static final int SNAPPY_LENGTH_BYTES_MAX = 5;

    /**
     * Limit (topics): Snappy blocks that are decompressed at once | One per process above {SHARED_BLOCK_BYTES_MAX} |
     * The others wait
     *
     * <p>A block is decompressed as a whole, and a batch may be one block.
     */
    private static final int SHARED_BLOCK_BYTES_MAX = 2 << 20;

    private static final Semaphore LARGE_BLOCK = new Semaphore(1, true);

    private Codecs() {}

    /** The caller must close the stream before it opens another. */
    static InputStream decompress(CompressionType codec, Bytes compressed) {
        if (codec != CompressionType.SNAPPY || largestSnappyBlock(compressed) <= SHARED_BLOCK_BYTES_MAX) {
            return open(codec, compressed);
        }
        LARGE_BLOCK.acquireUninterruptibly();
        try {
            return new FilterInputStream(open(codec, compressed)) {
                @Override
                public void close() throws IOException {
                    InputStream source = in;
                    if (source != null) {
                        // A closed cursor may stay reachable, and must not keep the block alive.
                        in = null;
                        try (source) {
                            LARGE_BLOCK.release();
                        }
                    }
                }
            };
        } catch (RuntimeException | Error failed) {
            LARGE_BLOCK.release();
            throw failed;
        }
    }

    private static InputStream open(CompressionType codec, Bytes compressed) {
        try {
            return Compression.of(codec)
                    .build()
                    .wrapForInput(Batches.bufferOf(compressed), RecordBatch.MAGIC_VALUE_V2, BufferSupplier.NO_CACHING);
        } catch (KafkaException failed) {
            if (failed.getCause() instanceof Error unloadable) {
                throw new UnsupportedCompressionTypeException(
                        "this node cannot load the native library for " + codec, unloadable);
            }
            throw malformed();
        }
    }

    /** Has no cause, because a decompressor's message may quote its input. */
    static InvalidRecordException malformed() {
        return new InvalidRecordException("the records cannot be decompressed");
    }

    /** snappy-java allocates whatever length a block declares, so the lengths are checked first. */
    private static long largestSnappyBlock(Bytes compressed) {
        if (compressed.length() < SNAPPY_HEADER_BYTES
                || !compressed.slice(0, SNAPPY_MAGIC.length()).equals(SNAPPY_MAGIC)) {
            return checkSnappyBlock(compressed);
        }
        long largest = 0;
        ByteBuffer frames = Batches.bufferOf(compressed).position(SNAPPY_HEADER_BYTES);
        while (frames.hasRemaining()) {
            int length = frames.remaining() < Integer.BYTES ? -1 : frames.getInt();
            if (length < 0 || length > frames.remaining()) {
                throw malformed();
            }
            Bytes block = compressed.slice(frames.position(), frames.position() + length);
            largest = Math.max(largest, checkSnappyBlock(block));
            frames.position(frames.position() + length);
        }
        return largest;
    }

    /** Returns the uncompressed length. */
    private static long checkSnappyBlock(Bytes block) {
        long declared = 0;
        int at = 0;
        do {
            if (at == block.length() || at == SNAPPY_LENGTH_BYTES_MAX) {
                throw malformed();
            }
            declared |= (block.at(at) & 0x7FL) << (7 * at);
        } while (block.at(at++) < 0);
        if (declared > (long) SNAPPY_RATIO_MAX * block.length()) {
            throw malformed();
        }
        if (declared > RecordCursor.EXPANDED_BYTES_MAX) {
            throw RecordCursor.expandsTooFar();
        }
        return declared;
    }
}
