// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.meridian.http.Response;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.fetch.FetchOptions;
import io.meridian.kafka.fetch.FetchPosition;
import io.meridian.kafka.fetch.FetchedRecords;
import io.meridian.kafka.fetch.RecordFetcher;
import io.meridian.kafka.instance.InstanceCalls;
import io.meridian.kafka.instance.PartitionOffset;
import io.meridian.kafka.record.TopicRecord;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * The committed records that one response has.
 *
 * @param results one for each position
 */
record RecordPage(List<PartitionOffset> positions, List<FetchedRecords> results) {
    private static final int BYTES_MAX = 1 << 20;
    /**
     * Limit (topics-rest): Response | {RECORDS_MAX} records or {BYTES_MAX} of them, but at least one | The next call
     * continues
     */
    private static final int RECORDS_MAX = 1_000;

    private static final long DEFAULT_WAIT_MILLIS = 1_000;
    /** Limit (topics-rest): Wait for records | {WAIT_MILLIS_MAX} | The next call continues */
    private static final long WAIT_MILLIS_MAX = 60_000;

    static final RecordPage EMPTY = new RecordPage(List.of(), List.of());

    /** How long a request wants to wait for records. */
    static long waitMillisOf(RestCall call, JsonInput body) {
        long wanted = body.optionalNumber("timeout", Long.MAX_VALUE)
                .or(() -> call.query("timeout").map(text -> JsonInput.parseNumber("timeout", text, Long.MAX_VALUE)))
                .orElse(DEFAULT_WAIT_MILLIS);
        return Math.min(wanted, WAIT_MILLIS_MAX);
    }

    /** Reads from the nearest replica. It returns as soon as a partition has an error or its offset can advance. */
    static RecordPage read(RestCall call, List<PartitionOffset> positions, long waitMillis) {
        call.holdMemory(0);
        List<FetchPosition> wanted = positions.stream()
                .map(position -> new FetchPosition(
                        position.topic(), position.partition(), position.offset(), BYTES_MAX, FetchPosition.NO_EPOCH))
                .toList();
        return new RecordPage(
                positions,
                new RecordFetcher(call.session(), call::reserve, call::reserveRecord)
                        .fetch(wanted, new FetchOptions(waitMillis, 1, BYTES_MAX, true), RECORDS_MAX));
    }

    boolean hasRecords() {
        return results.stream().anyMatch(result -> !result.records().isEmpty());
    }

    /** How far each partition has been read. Transaction markers and aborted records count, but are not returned. */
    List<InstanceCalls.Advance> advances() {
        return IntStream.range(0, positions.size())
                .filter(i -> results.get(i).error() == Errors.NONE
                        && results.get(i).nextOffset() > positions.get(i).offset())
                .mapToObj(i -> new InstanceCalls.Advance(
                        positions.get(i),
                        results.get(i).nextOffset(),
                        results.get(i).leaderEpoch()))
                .toList();
    }

    /** Throws the error of the first partition that has one of these. */
    void throwIf(RestCall call, Predicate<Errors> isFatal) {
        for (int i = 0; i < results.size(); i++) {
            FetchedRecords result = results.get(i);
            if (result.error() != Errors.NONE && isFatal.test(result.error())) {
                PartitionOffset at = positions.get(i);
                String topic = at.topic().name();
                if (result.error() == Errors.UNKNOWN_TOPIC_OR_PARTITION) {
                    // Its error says whether the topic or only the partition is missing.
                    call.requirePartitions(List.of(new TopicPartition(topic, at.partition())), _ -> true);
                }
                throw result.error()
                        .exception("partition " + at.partition() + " of topic " + topic + ": " + reasonOf(result));
            }
        }
    }

    /** Kafka's own texts speak of brokers, and would mislead a client of this API. */
    private static String reasonOf(FetchedRecords failed) {
        return switch (failed.error()) {
            case OFFSET_OUT_OF_RANGE -> "the offset must be from " + failed.startOffset() + " to " + failed.endOffset();
            case UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID -> "it did not exist when it was read";
            case TOPIC_AUTHORIZATION_FAILED -> "the user may not consume this topic";
            case CORRUPT_MESSAGE -> "the records at this offset are lost";
            default -> "the records cannot be read now (" + failed.error().name() + ")";
        };
    }

    /** Meters the records, once it is certain that they are returned. */
    void countConsumed(TopicSession session) {
        for (FetchedRecords result : results) {
            session.countConsumed(
                    result.records().size(),
                    result.records().stream().mapToLong(TopicRecord::bytes).sum());
        }
    }

    Response toResponse(RecordEncoding encoding) {
        return RestJson.ok(out -> {
            out.writeStartArray();
            for (int i = 0; i < results.size(); i++) {
                for (TopicRecord record : results.get(i).records()) {
                    write(out, positions.get(i), results.get(i).leaderEpoch(), record, encoding);
                }
            }
            out.writeEndArray();
        });
    }

    private static void write(
            JsonGenerator out, PartitionOffset from, int leaderEpoch, TopicRecord record, RecordEncoding encoding)
            throws IOException {
        out.writeStartObject();
        RestJson.writeOffset(out, from.topic().name(), from.partition(), record.offset());
        if (leaderEpoch > 0) {
            out.writeNumberField(TruncationCheck.FIELD, leaderEpoch);
        }
        out.writeNumberField("timestamp", record.timestamp());
        encoding.write(out, "key", record.key());
        encoding.write(out, "value", record.value());
        out.writeFieldName("headers");
        RestJson.writeObjects(out, record.headers(), (_, header) -> {
            RecordEncoding.TEXT.write(out, "key", header.name());
            encoding.write(out, "value", header.value());
        });
        out.writeEndObject();
    }
}
