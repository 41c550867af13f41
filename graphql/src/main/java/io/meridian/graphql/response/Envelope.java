// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.response;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.meridian.rest.events.EventStream;
import io.meridian.rest.message.RestResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** How a GraphQL result is sent: as JSON, or as events of the graphql-sse protocol in its distinct connections mode. */
public enum Envelope {
    JSON(RestResponse.JSON, "", ""),
    /** A result that others may follow. */
    EVENT(EventStream.TYPE, "event: next\ndata: ", "\n\n"),
    /** The only or last result of a stream. */
    LAST_EVENT(EventStream.TYPE, "event: next\ndata: ", "\n\nevent: complete\ndata:\n\n");

    /** The engine limits how deeply a reply is nested. */
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamWriteConstraints(StreamWriteConstraints.builder()
                    .maxNestingDepth(Integer.MAX_VALUE)
                    .build())
            .build();

    private final String contentType;
    private final String prefix;
    private final String suffix;

    /** Writes the members of a result: {@code data}, {@code errors} or both. */
    interface Members {
        void write(JsonGenerator json) throws IOException;
    }

    Envelope(String contentType, String prefix, String suffix) {
        this.contentType = contentType;
        this.prefix = prefix;
        this.suffix = suffix;
    }

    /** The envelope for a single result: an event only if the client accepts events and no JSON. */
    public static Envelope acceptedBy(HttpHeaders headers) {
        String accepted = headers.get(HttpHeaderNames.ACCEPT, "");
        return accepted.contains(EventStream.TYPE) && !accepted.contains("json") ? LAST_EVENT : JSON;
    }

    String contentType() {
        return contentType;
    }

    byte[] wrap(Members members) {
        ByteArrayBuilder out = new ByteArrayBuilder();
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            out.write(prefix.getBytes(StandardCharsets.US_ASCII));
            json.writeStartObject();
            members.write(json);
            json.writeEndObject();
            json.flush();
            out.write(suffix.getBytes(StandardCharsets.US_ASCII));
            return out.toByteArray();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
