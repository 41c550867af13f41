// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.rest;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.meridian.http.Response;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** Writes the bodies of responses. */
final class RestJson {
    static final Response DONE = Response.json(HttpResponseStatus.OK, "{\"result\":\"Success\",\"status\":200}");

    private static final JsonFactory JSON = new JsonFactory();

    /** Writes a value. */
    @FunctionalInterface
    interface Writer {
        void write(JsonGenerator out) throws IOException;
    }

    /** Writes the fields of an object. */
    @FunctionalInterface
    interface Fields<T> {
        void write(JsonGenerator out, T item) throws IOException;
    }

    private RestJson() {}

    static Response ok(Writer body) {
        return response(HttpResponseStatus.OK, body);
    }

    private static Response response(HttpResponseStatus status, Writer body) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = JSON.createGenerator(bytes)) {
            body.write(out);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        // A GET may produce or consume, so no cache may answer it.
        return Response.of(status, Response.JSON, bytes.toByteArray()).withHeader("cache-control", "no-store");
    }

    static Response error(HttpResponseStatus status, String message) {
        return response(status, out -> {
            out.writeStartObject();
            out.writeStringField("error", message);
            out.writeNumberField("status", status.code());
            out.writeEndObject();
        });
    }

    static <T> void writeObjects(JsonGenerator out, Collection<T> items, Fields<T> fields) throws IOException {
        out.writeStartArray();
        for (T item : items) {
            out.writeStartObject();
            fields.write(out, item);
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    static void writeOffset(JsonGenerator out, String topic, int partition, long offset) throws IOException {
        out.writeStringField("topic", topic);
        out.writeNumberField("partition", partition);
        out.writeNumberField("offset", offset);
    }

    /** An offset for each partition. */
    static Response offsets(List<TopicPartition> partitions, IntToLongFunction offsetAt) {
        return ok(out -> writeObjects(
                out,
                IntStream.range(0, partitions.size()).boxed().toList(),
                (_, i) -> writeOffset(
                        out, partitions.get(i).topic(), partitions.get(i).partition(), offsetAt.applyAsLong(i))));
    }
}
