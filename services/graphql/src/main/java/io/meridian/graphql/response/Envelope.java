// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.response;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.meridian.engine.Casing;
import io.meridian.rest.events.EventStream;
import io.meridian.rest.message.RestResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How a GraphQL result is sent: as JSON, or as events of the graphql-sse protocol in its distinct connections mode. */
public enum Envelope {
    /** For a client that names no JSON type. */
    JSON(RestResponse.JSON, "", ""),
    /** For a client that prefers {@code application/json}, and so reads a document's errors only with status 200. */
    LEGACY_JSON(RestResponse.JSON, "", ""),
    GRAPHQL_JSON("application/graphql-response+json; charset=utf-8", "", ""),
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

    private static final Pattern QUALITY = Pattern.compile(";\\s*q=([01](?:\\.\\d{0,3})?)");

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
        String accepted = Casing.lower(String.join(",", headers.getAll(HttpHeaderNames.ACCEPT)));
        if (!accepted.contains("json")) {
            return accepted.contains(EventStream.TYPE) ? LAST_EVENT : JSON;
        }
        double legacy = quality(accepted, "application/json");
        double graphql = quality(accepted, "application/graphql-response+json");
        if (legacy > graphql) {
            return LEGACY_JSON;
        }
        return graphql > 0 ? GRAPHQL_JSON : JSON;
    }

    /** The weight that an Accept header gives a type by name; 0 if it does not name it. */
    private static double quality(String accepted, String type) {
        for (String range : accepted.split(",", -1)) {
            if (range.split(";", 2)[0].strip().equals(type)) {
                Matcher weight = QUALITY.matcher(range);
                return weight.find() ? Double.parseDouble(weight.group(1)) : 1;
            }
        }
        return 0;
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
