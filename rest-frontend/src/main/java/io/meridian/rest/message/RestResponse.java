// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.message;

import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.http.Response;
import io.meridian.router.consistency.LastRead;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A response, independent of the HTTP version.
 *
 * @param contentType empty for a response without a body
 * @param syncToken empty unless this is a successful response to commands
 * @param read how the last read was served; null if the request read nothing
 * @param headers its own, with names in lower case; they replace the default headers of the same name
 */
public record RestResponse(
        HttpResponseStatus status,
        String contentType,
        RestRequest.Body body,
        String syncToken,
        @Nullable LastRead read,
        Map<String, String> headers) {
    public static final String JSON = Response.JSON;
    public static final String OCTETS = "application/octet-stream";

    public RestResponse(
            HttpResponseStatus status,
            String contentType,
            RestRequest.Body body,
            String syncToken,
            @Nullable LastRead read) {
        this(status, contentType, body, syncToken, read, Map.of());
    }

    public static RestResponse of(HttpResponseStatus status, String contentType, byte[] body) {
        return new RestResponse(status, contentType, new RestRequest.Body(Bytes.of(body)), "", null);
    }

    /** Converts the response of a route; of a streamed response, only the head. */
    public static RestResponse of(Response response) {
        Map<String, String> headers = new LinkedHashMap<>();
        response.headers().forEach((name, value) -> headers.put(Casing.lower(name), value));
        return new RestResponse(
                response.status(),
                response.contentType(),
                new RestRequest.Body(Bytes.of(response.body())),
                "",
                null,
                headers);
    }

    /** This response with further headers, whose names are in lower case. */
    public RestResponse withHeaders(Map<String, String> more) {
        Map<String, String> own = new LinkedHashMap<>(headers);
        own.putAll(more);
        return new RestResponse(status, contentType, body, syncToken, read, own);
    }

    public static RestResponse error(HttpResponseStatus status, String line) {
        return of(status, JSON, JsonReplies.error(line));
    }

    public static RestResponse empty(HttpResponseStatus status) {
        return of(status, "", new byte[0]);
    }
}
