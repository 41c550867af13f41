// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.transport;

import io.meridian.rest.message.RestErrors;
import io.meridian.rest.message.RestLimits;
import io.meridian.rest.transport.StrictRequestDecoder.Refused;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.util.List;

/** The errors for requests that are not valid HTTP, in either version. */
public final class RequestRefusals {
    public static final Refused UNSUPPORTED_FRAMING = new Refused(
            HttpResponseStatus.BAD_REQUEST, StrictRequestDecoder.MALFORMED + ": unsupported Transfer-Encoding");

    private RequestRefusals() {}

    /** The error for the cause of a failed decoder result. */
    public static Refused ofMalformed(Throwable cause, RestLimits limits) {
        if (cause instanceof TooLongHttpLineException) {
            return new Refused(
                    HttpResponseStatus.REQUEST_URI_TOO_LONG, RestErrors.lineTooLong(RestLimits.LINE_BYTES_MAX));
        }
        if (cause instanceof TooLongHttpHeaderException) {
            return new Refused(
                    HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
                    RestErrors.headerTooLarge(limits.headerBytesMax()));
        }
        return new Refused(HttpResponseStatus.BAD_REQUEST, StrictRequestDecoder.MALFORMED);
    }

    /**
     * Whether the transfer coding is absent or "chunked", the only one that every recipient must support (RFC 9112
     * §6.1).
     */
    public static boolean hasSupportedFraming(HttpHeaders headers) {
        if (!headers.contains(HttpHeaderNames.TRANSFER_ENCODING)) {
            return true;
        }
        List<String> codings = headers.getAll(HttpHeaderNames.TRANSFER_ENCODING);
        return codings.size() == 1 && codings.getFirst().strip().equalsIgnoreCase("chunked");
    }
}
