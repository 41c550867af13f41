// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.http.HttpException;
import io.meridian.http.Request;
import io.meridian.http.Response;
import io.meridian.kafka.produce.NewRecord;
import io.meridian.kafka.produce.Produced;
import io.meridian.kafka.produce.RecordProducer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The endpoints that produce. A request appends all its records or none, because the SDK repeats every failure. */
record ProduceEndpoints(RecordProducer producer) {
    /** The headers of HTTP itself and of proxies. A webhook stores all others. */
    private static final Set<String> HTTP_HEADERS = Set.of(
            "accept",
            "accept-charset",
            "accept-encoding",
            "accept-language",
            "authorization",
            "cache-control",
            "connection",
            "content-length",
            "content-type",
            "cookie",
            "date",
            "expect",
            "forwarded",
            "host",
            "http2-settings",
            "keep-alive",
            "origin",
            "pragma",
            "proxy-authorization",
            "proxy-connection",
            "referer",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade",
            RecordEncoding.HEADER,
            "user-agent",
            "via",
            "x-real-ip");

    private static final String PROXY_PREFIX = "x-forwarded-";

    Response produce(RestCall call) {
        return produceBody(call, item -> item.text("topic"));
    }

    Response produceToTopic(RestCall call) {
        String topic = call.request().pathParameter("topic");
        return produceBody(call, item -> {
            if (!item.optionalText("topic").orElse(topic).equals(topic)) {
                throw HttpException.badRequest("a record names another topic than the path");
            }
            return topic;
        });
    }

    private Response produceBody(RestCall call, Function<JsonInput, String> topicOf) {
        List<Produced> produced = produce(call, recordsOf(call, topicOf));
        return RestJson.ok(out -> RestJson.writeObjects(out, produced, ProduceEndpoints::writeFields));
    }

    private static List<NewRecord> recordsOf(RestCall call, Function<JsonInput, String> topicOf) {
        RecordEncoding encoding = call.encoding();
        JsonInput body = call.body();
        if (body.isAbsent()) {
            throw HttpException.badRequest("expected a record, or an array of records");
        }
        return body.items().stream()
                .map(item -> recordOf(topicOf.apply(item), item, encoding))
                .toList();
    }

    private static NewRecord recordOf(String topic, JsonInput item, RecordEncoding encoding) {
        if (!item.has("value")) {
            throw HttpException.badRequest("a record needs a 'value', which is null for a tombstone");
        }
        return new NewRecord(
                topic,
                item.optionalNumber("partition", Integer.MAX_VALUE)
                        .map(number -> OptionalInt.of(number.intValue()))
                        .orElse(OptionalInt.empty()),
                item.optionalNumber("timestamp", Long.MAX_VALUE)
                        .map(OptionalLong::of)
                        .orElse(OptionalLong.empty()),
                item.optionalText("key").map(encoding::decode).orElse(null),
                item.optionalText("value").map(encoding::decode).orElse(null),
                item.get("headers").items().stream()
                        .map(header -> new BatchBuilder.Header(
                                RecordEncoding.TEXT.decode(keyOf(header)),
                                header.optionalText("value")
                                        .map(encoding::decode)
                                        .orElse(null)))
                        .toList());
    }

    private static String keyOf(JsonInput header) {
        return header.optionalText("key")
                .orElseThrow(() -> HttpException.badRequest("'headers' must be an array of {key, value}"));
    }

    Response produceFromPath(RestCall call) {
        Request request = call.request();
        return produceOne(
                call,
                request.pathParameter("topic"),
                call.encoding().decode(request.pathParameter("value")),
                List.of());
    }

    Response webhook(RestCall call) {
        Request request = call.request();
        String topic =
                call.query("topic").orElseThrow(() -> HttpException.badRequest("expected the parameter 'topic'"));
        // A proxy may have copied the URL, or a sender the password, into a header.
        List<String> secrets = Stream.concat(
                        RestLogin.of(request).map(login -> login.password().toString()).stream(),
                        RestLogin.parameter(request.rawQuery(), RestLogin.PASSWORD_PARAMETER).stream())
                .toList();
        List<BatchBuilder.Header> headers = request.headers().entries().stream()
                .filter(header -> !isOfHttp(Casing.lower(header.getKey()))
                        && secrets.stream().noneMatch(header.getValue()::contains))
                .map(header -> new BatchBuilder.Header(bytesOf(header.getKey()), bytesOf(header.getValue())))
                .toList();
        return produceOne(call, topic, Bytes.of(request.body()), headers);
    }

    private static boolean isOfHttp(String header) {
        return HTTP_HEADERS.contains(header) || header.startsWith(PROXY_PREFIX);
    }

    /** A header's text has one character per byte. */
    private static Bytes bytesOf(String header) {
        return Bytes.of(header.getBytes(StandardCharsets.ISO_8859_1));
    }

    private Response produceOne(RestCall call, String topic, Bytes value, List<BatchBuilder.Header> headers) {
        Bytes key = call.query("key").map(call.encoding()::decode).orElse(null);
        Produced produced = produce(
                        call,
                        List.of(new NewRecord(topic, OptionalInt.empty(), OptionalLong.empty(), key, value, headers)))
                .getFirst();
        return RestJson.ok(out -> {
            out.writeStartObject();
            writeFields(out, produced);
            out.writeEndObject();
        });
    }

    private List<Produced> produce(RestCall call, List<NewRecord> records) {
        call.session().exemptReads();
        return producer.produce(call.admin(), records, call::mayWait);
    }

    private static void writeFields(JsonGenerator out, Produced record) throws IOException {
        RestJson.writeOffset(out, record.topic(), record.partition(), record.offset());
        out.writeNumberField("timestamp", record.timestamp());
    }
}
