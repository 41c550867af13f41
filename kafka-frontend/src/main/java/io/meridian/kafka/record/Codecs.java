// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.record;

import io.meridian.engine.Bytes;
import java.io.InputStream;
import java.nio.ByteBuffer;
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

    private Codecs() {}

    static InputStream decompress(CompressionType codec, Bytes compressed) {
        if (codec == CompressionType.SNAPPY) {
            checkSnappy(compressed);
        }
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
    private static void checkSnappy(Bytes compressed) {
        if (compressed.length() < SNAPPY_HEADER_BYTES
                || !compressed.slice(0, SNAPPY_MAGIC.length()).equals(SNAPPY_MAGIC)) {
            checkSnappyBlock(compressed);
            return;
        }
        ByteBuffer frames = Batches.bufferOf(compressed).position(SNAPPY_HEADER_BYTES);
        while (frames.hasRemaining()) {
            int length = frames.remaining() < Integer.BYTES ? -1 : frames.getInt();
            if (length < 0 || length > frames.remaining()) {
                throw malformed();
            }
            checkSnappyBlock(compressed.slice(frames.position(), frames.position() + length));
            frames.position(frames.position() + length);
        }
    }

    private static void checkSnappyBlock(Bytes block) {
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
    }
}
