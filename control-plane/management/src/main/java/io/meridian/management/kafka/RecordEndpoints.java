// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.kafka;

import static io.meridian.management.kafka.TopicAccess.BASE;
import static io.meridian.management.kafka.TopicAccess.named;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.kafka.manage.ManagedRecords;
import io.meridian.kafka.manage.ManagedRecords.Position;
import io.meridian.kafka.produce.NewRecord;
import io.meridian.kafka.produce.Produced;
import io.meridian.kafka.record.TopicRecord;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.json.Doc;
import io.meridian.metadata.AccessToken;
import io.netty.handler.codec.http.HttpMethod;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a partition's records page by page, and produces one. The id is a {@code topic_id}. Keys, values and headers
 * are base64, and long ones are truncated.
 *
 * <p>A page has room for at least one record, but may be empty in a long gap from compaction or aborted transactions;
 * continue with the next one. An offset outside a partition stands for its nearest end.
 */
public record RecordEndpoints(TopicAccess access) {
    private static final String PATH = BASE + "topic/{id}/records";
    private static final String IDEMPOTENCY_KEY = "Idempotency-Key";
    private static final int RECORDS_DEFAULT = 50;
    /**
     * Limit (management): Page of records | {RECORDS_MAX} records, {ManagedRecords.FETCH_BYTES_MAX} of stored records
     * or {ManagedRecords.PAGE_BYTES_MAX} of JSON, but at least one record | The next page continues
     */
    private static final int RECORDS_MAX = 500;

    private static final int VALUE_BYTES_DEFAULT = 4 << 10;
    /**
     * Limit (management): Record in a page | {KEY_BYTES_MAX} of its key; {VALUE_BYTES_DEFAULT} of its value, or up to
     * {ManagedRecords.PAGE_BYTES_MAX} with {@code value_bytes}; {HEADERS_MAX} headers, with {HEADER_BYTES_MAX} of each
     * name and value | Truncated; {@code value_from} selects another part of the value
     */
    private static final int KEY_BYTES_MAX = 4 << 10;

    private static final int HEADERS_MAX = 64;
    private static final int HEADER_BYTES_MAX = 1 << 10;

    record KafkaRecordPage(
            @Doc("Oldest first.") List<KafkaRecord> records,

            @Doc("Where this page starts; the 'before' of the previous page.")
            String fromOffset,

            @Doc("Where this page ends; the 'offset' of the next page.")
            String nextOffset,

            @Doc("The partition's first offset.") String startOffset,

            @Doc("The partition's end, or the first offset of an open transaction.")
            String endOffset) {}

    record KafkaRecord(
            int partition,
            String offset,
            @Doc("Unix time in milliseconds.") long timestamp,

            @Doc("The first 4 KiB; absent if there is no key.") @Nullable
            String key,

            int keySize,

            @Doc("The part that 'value_from' and 'value_bytes' select; absent for a tombstone.") @Nullable
            String value,

            int valueSize,

            @Doc("The first 64, with the first 1 KiB of each name and value.")
            List<KafkaHeader> headers,

            @Doc("Whether 'headers' lacks anything.") boolean headersTruncated) {
        private int chars() {
            return lengthOf(key)
                    + lengthOf(value)
                    + headers.stream()
                            .mapToInt(
                                    header -> KafkaHeader.OVERHEAD_CHARS + header.key.length() + lengthOf(header.value))
                            .sum();
        }
    }

    record KafkaHeader(String key, @Nullable String value) {
        private static final int OVERHEAD_CHARS = 24;
    }

    record ProduceKafkaRecord(
            @Doc("By default chosen by the key, as Java's producer does.") @Nullable
            Integer partition,

            @Nullable String key,
            @Doc("Absent for a tombstone.") @Nullable String value,
            @Nullable List<KafkaHeader> headers) {}

    record ProducedKafkaRecord(int partition, String offset) {}

    public List<Endpoint> all() {
        return List.of(
                named("readKafkaRecords", "Reads a page of a partition's committed records; by default the newest.")
                        .at(HttpMethod.GET, PATH)
                        .query("partition", "The default is 0.")
                        .query("offset", "Reads from this offset on.")
                        .query("timestamp", "Reads from this Unix time in milliseconds on.")
                        .query("before", "Reads the last records before this offset.")
                        .query("limit", "From 1 to " + RECORDS_MAX + "; the default is " + RECORDS_DEFAULT + ".")
                        .query("value_from", "Skips this many bytes of each value.")
                        .query("value_bytes", "The most to return of each value: up to 256 KiB, by default 4 KiB.")
                        .returns(KafkaRecordPage.class, this::read),
                named("produceKafkaRecord", "Appends one record to a topic that exists.")
                        .at(HttpMethod.POST, PATH)
                        .header(IDEMPOTENCY_KEY, "For an hour, a request with the same key and body appends nothing.")
                        .takesLargeBody()
                        .returns(ProduceKafkaRecord.class, ProducedKafkaRecord.class, this::produce));
    }

    private KafkaRecordPage read(ApiCall call) {
        TopicId id = TopicId.inPathOf(call);
        int partition = call.count("partition", 0);
        int valueFrom = call.count("value_from", 0);
        int valueBytes = call.count("value_bytes", VALUE_BYTES_DEFAULT, 0, ManagedRecords.PAGE_BYTES_MAX);
        ManagedRecords.Query<KafkaRecord> query = new ManagedRecords.Query<>(
                id.name(),
                partition,
                positionOf(call),
                call.count("limit", RECORDS_DEFAULT, 1, RECORDS_MAX),
                record -> viewOf(partition, record, valueFrom, valueBytes),
                KafkaRecord::chars);
        ManagedRecords.Page<KafkaRecord> page =
                access.read(call, id.database(), request -> request.records().read(query));
        return new KafkaRecordPage(
                page.items(),
                Long.toString(page.fromOffset()),
                Long.toString(page.nextOffset()),
                Long.toString(page.startOffset()),
                Long.toString(page.endOffset()));
    }

    private static Position positionOf(ApiCall call) {
        List<Position> given = Stream.<Optional<Position>>of(
                        number(call, "offset").map(Position.From::new),
                        number(call, "timestamp").map(Position.Since::new),
                        number(call, "before").map(Position.Before::new))
                .flatMap(Optional::stream)
                .toList();
        if (given.size() > 1) {
            throw ApiErrors.invalid("give only one of 'offset', 'timestamp' and 'before'");
        }
        return given.isEmpty() ? new Position.Before(Long.MAX_VALUE) : given.getFirst();
    }

    private static Optional<Long> number(ApiCall call, String name) {
        return call.query(name).map(text -> Offsets.parse(name, text));
    }

    private static KafkaRecord viewOf(int partition, TopicRecord record, int valueFrom, int valueBytes) {
        Bytes key = record.key();
        Bytes value = record.value();
        List<BatchBuilder.Header> headers = record.headers();
        return new KafkaRecord(
                partition,
                Long.toString(record.offset()),
                record.timestamp(),
                key == null ? null : encode(key, 0, KEY_BYTES_MAX),
                sizeOf(key),
                value == null ? null : encode(value, valueFrom, valueBytes),
                sizeOf(value),
                headers.stream().limit(HEADERS_MAX).map(RecordEndpoints::viewOf).toList(),
                headers.size() > HEADERS_MAX
                        || headers.stream()
                                .anyMatch(each ->
                                        Math.max(each.name().length(), sizeOf(each.value())) > HEADER_BYTES_MAX));
    }

    private static KafkaHeader viewOf(BatchBuilder.Header header) {
        Bytes value = header.value();
        return new KafkaHeader(
                encode(header.name(), 0, HEADER_BYTES_MAX), value == null ? null : encode(value, 0, HEADER_BYTES_MAX));
    }

    private ProducedKafkaRecord produce(ApiCall call, ProduceKafkaRecord body) {
        TopicId id = TopicId.inPathOf(call);
        List<KafkaHeader> headers = Objects.requireNonNullElse(body.headers(), List.of());
        NewRecord record = new NewRecord(
                id.name(),
                Offsets.optional(body.partition()),
                OptionalLong.empty(),
                body.key() == null ? null : decode("key", body.key()),
                body.value() == null ? null : decode("value", body.value()),
                headers.stream()
                        .map(header -> new BatchBuilder.Header(
                                decode("headers[].key", header.key),
                                header.value == null ? null : decode("headers[].value", header.value)))
                        .toList());
        Optional<String> requestId = call.header(IDEMPOTENCY_KEY)
                .map(key -> String.join(
                        "\n",
                        call.principal().actor(),
                        id.name(),
                        key,
                        new String(call.request().body(), StandardCharsets.UTF_8)))
                .map(request -> AccessToken.of(request).sha256());
        Produced produced =
                access.write(call, id.database(), request -> request.records().produce(record, requestId));
        return new ProducedKafkaRecord(produced.partition(), Long.toString(produced.offset()));
    }

    private static String encode(Bytes bytes, int from, int count) {
        int start = Math.min(from, bytes.length());
        return Base64.getEncoder()
                .encodeToString(bytes.slice(start, Math.min(start + count, bytes.length()))
                        .toArray());
    }

    private static Bytes decode(String field, String text) {
        try {
            return Bytes.of(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException _) {
            throw ApiErrors.invalid("'" + field + "' must be base64");
        }
    }

    private static int sizeOf(@Nullable Bytes bytes) {
        return bytes == null ? 0 : bytes.length();
    }

    private static int lengthOf(@Nullable String text) {
        return text == null ? 0 : text.length();
    }
}
