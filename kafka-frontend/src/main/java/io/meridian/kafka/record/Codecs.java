// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.record;

import io.meridian.engine.Bytes;
import java.io.InputStream;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.UnsupportedCompressionTypeException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Opens the decompressors of Kafka's library. */
final class Codecs {
    private Codecs() {}

    /** The caller must close the stream before it opens another. */
    static InputStream decompress(CompressionType codec, Bytes compressed) {
        if (codec == CompressionType.SNAPPY && SnappyBlocks.hasLargeBlock(compressed)) {
            return SnappyBlocks.expandOffHeap(compressed);
        }
        try {
            return Compression.of(codec)
                    .build()
                    .wrapForInput(Batches.bufferOf(compressed), RecordBatch.MAGIC_VALUE_V2, BufferSupplier.NO_CACHING);
        } catch (KafkaException failed) {
            if (failed.getCause() instanceof Error unloadable) {
                throw unsupported(codec, unloadable);
            }
            throw malformed();
        }
    }

    static UnsupportedCompressionTypeException unsupported(CompressionType codec, Error unloadable) {
        return new UnsupportedCompressionTypeException(
                "this node cannot load the native library for " + codec, unloadable);
    }

    /** Has no cause, because a decompressor's message may quote its input. */
    static InvalidRecordException malformed() {
        return new InvalidRecordException("the records cannot be decompressed");
    }
}
