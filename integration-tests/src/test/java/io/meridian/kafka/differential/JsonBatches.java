// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Builds record batches from descriptions in JSON, and describes fetched ones. */
final class JsonBatches {
    /** The timestamp of a record, unless its description has others. */
    static final long NOW = System.currentTimeMillis();

    /** The fields of a batch that a description can overwrite. */
    private enum Field {
        BASE_OFFSET(0, 8),
        LENGTH(8, 4),
        LEADER_EPOCH(12, 4),
        MAGIC(16, 1),
        CRC(17, 4),
        ATTRIBUTES(21, 2),
        LAST_OFFSET_DELTA(23, 4),
        MAX_TIMESTAMP(35, 8),
        PRODUCER_ID(43, 8),
        PRODUCER_EPOCH(51, 2),
        SEQUENCE(53, 4),
        COUNT(57, 4),
        FIRST_RECORD_LENGTH(61, 1),
        FIRST_OFFSET_DELTA(64, 1);

        private final int position;
        private final int bytes;

        Field(int position, int bytes) {
            this.position = position;
            this.bytes = bytes;
        }

        void set(byte[] batch, long value) {
            for (int i = 0; i < bytes; i++) {
                batch[position + i] = (byte) (value >> (Byte.SIZE * (bytes - 1 - i)));
            }
        }
    }

    private JsonBatches() {}

    /**
     * Builds a batch, or an array of them. All parts of a description are optional: {@code count} or {@code
     * timestamps}; {@code codec}, {@code valueBytes}, {@code keyless}; {@code producerId}, {@code epoch}, {@code
     * sequence}, {@code transactional}; {@code set}, with values for a {@link Field}; and {@code keepBytes}.
     */
    static MemoryRecords recordsOf(JsonNode description) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        if (description.isArray()) {
            description.forEach(each -> bytes.writeBytes(batchOf(each)));
        } else {
            bytes.writeBytes(batchOf(description));
        }
        return MemoryRecords.readableRecords(ByteBuffer.wrap(bytes.toByteArray()));
    }

    private static byte[] batchOf(JsonNode description) {
        boolean isIdempotent = description.has("producerId");
        int count = description
                .path("count")
                .asInt(Math.max(1, description.path("timestamps").size()));
        byte[] batch = Utils.toArray(MemoryRecords.withRecords(
                        RecordBatch.MAGIC_VALUE_V2,
                        0,
                        Compression.of(description.path("codec").asText("none")).build(),
                        TimestampType.CREATE_TIME,
                        description.path("producerId").asLong(-1),
                        (short) description.path("epoch").asInt(isIdempotent ? 0 : -1),
                        description.path("sequence").asInt(isIdempotent ? 0 : -1),
                        RecordBatch.NO_PARTITION_LEADER_EPOCH,
                        description.path("transactional").asBoolean(),
                        IntStream.range(0, count)
                                .mapToObj(i -> recordOf(description, i))
                                .toArray(SimpleRecord[]::new))
                .buffer());
        JsonNode changes = description.path("set");
        changes.properties()
                .forEach(change -> Field.valueOf(change.getKey().toUpperCase(Locale.ROOT))
                        .set(batch, change.getValue().asLong()));
        if (!changes.has("crc")) {
            CRC32C crc = new CRC32C();
            crc.update(batch, Field.ATTRIBUTES.position, batch.length - Field.ATTRIBUTES.position);
            Field.CRC.set(batch, crc.getValue());
        }
        return Arrays.copyOf(batch, description.path("keepBytes").asInt(batch.length));
    }

    private static SimpleRecord recordOf(JsonNode description, int index) {
        byte[] key = ("key-" + index).getBytes(StandardCharsets.UTF_8);
        return new SimpleRecord(
                description.path("timestamps").path(index).asLong(NOW),
                description.path("keyless").asBoolean() ? null : key,
                new byte[description.path("valueBytes").asInt(10)],
                new Header[] {new RecordHeader("header", key)});
    }

    /** Describes the complete batches. Kafka may append a part of the next one, which clients ignore. */
    static ArrayNode describe(Records records) {
        ArrayNode batches = JsonNodeFactory.instance.arrayNode();
        for (RecordBatch batch : records.batches()) {
            ObjectNode described = batches.addObject()
                    .put("baseOffset", batch.baseOffset())
                    .put("lastOffset", batch.lastOffset())
                    .put("leaderEpoch", batch.partitionLeaderEpoch())
                    .put("isValid", batch.isValid())
                    .put("codec", batch.compressionType().name)
                    .put("timestampType", batch.timestampType().name)
                    .put("producerId", batch.producerId())
                    .put("producerEpoch", batch.producerEpoch())
                    .put("baseSequence", batch.baseSequence())
                    .put("isTransactional", batch.isTransactional())
                    .put("bytes", batch.sizeInBytes());
            boolean hasBrokerTime = batch.isControlBatch() || batch.timestampType() == TimestampType.LOG_APPEND_TIME;
            described.put(hasBrokerTime ? "logAppendTimeMs" : "maxTimestamp", batch.maxTimestamp());
            if (batch.isControlBatch()) {
                described.put(
                        "marker",
                        ControlRecordType.parse(batch.iterator().next().key()).name());
                continue;
            }
            ArrayNode contents = described.putArray("contents");
            batch.forEach(record -> contents.addObject()
                    .put("offset", record.offset())
                    .put(hasBrokerTime ? "logAppendTimeMs" : "timestamp", record.timestamp())
                    .put(
                            "hash",
                            Arrays.asList(record.key(), record.value(), Arrays.asList(record.headers()))
                                    .hashCode()));
        }
        return batches;
    }
}
