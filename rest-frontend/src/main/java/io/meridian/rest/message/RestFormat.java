// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.message;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;

/**
 * The formats that a client asked for.
 *
 * @param base64 whether JSON strings are base64-encoded
 * @param resp2 whether the body is RESP2 instead of JSON; never combined with base64
 * @param base64Request whether the arguments in a JSON request are base64-encoded, and events are to be as well
 */
public record RestFormat(boolean base64, boolean resp2, boolean base64Request) {
    public static final RestFormat JSON = new RestFormat(false, false, false);

    public static final AsciiString ENCODING = AsciiString.cached("upstash-encoding");
    public static final AsciiString RESPONSE_FORMAT = AsciiString.cached("upstash-response-format");
    public static final AsciiString REQUEST_ENCODING = AsciiString.cached("meridian-request-encoding");

    /** Reads the format from a request's headers. */
    public static RestFormat of(String path, HttpHeaders headers) throws RestException {
        boolean base64 = "base64".equalsIgnoreCase(headers.get(ENCODING));
        String format = headers.get(RESPONSE_FORMAT);
        String requestEncoding = headers.get(REQUEST_ENCODING);
        boolean base64Request = requestEncoding != null;
        if (base64Request && !"base64".equalsIgnoreCase(requestEncoding)) {
            throw RestException.badRequest("ERR invalid Meridian-Request-Encoding: expected base64");
        }
        if (format == null || format.equals("json") || (path.equals(RestPaths.TRANSACTION) && !base64Request)) {
            return new RestFormat(base64, false, base64Request);
        }
        if (!format.equals("resp2")) {
            throw RestException.badRequest("ERR invalid Upstash-Response-Format: expected json or resp2");
        }
        if (base64) {
            throw RestException.badRequest(
                    "ERR Upstash-Response-Format resp2 cannot be combined with Upstash-Encoding " + "base64");
        }
        return new RestFormat(false, true, base64Request);
    }

    /** This format as it applies to a transaction, whose response is JSON for clients of Upstash. */
    public RestFormat ofTransaction() {
        return resp2 && !base64Request ? JSON : this;
    }

    /** The format for an error response. Falls back to JSON if the format headers are invalid. */
    public static RestFormat ofRefused(String path, HttpHeaders headers) {
        try {
            return of(path, headers);
        } catch (RestException invalid) {
            return JSON;
        }
    }
}
