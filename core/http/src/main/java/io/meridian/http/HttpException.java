// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;

/** An error to report to the client. The client sees the message, so it must not contain secrets. */
public final class HttpException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient HttpResponseStatus status;
    private final transient Map<String, String> headers;

    public HttpException(HttpResponseStatus status, String message) {
        this(status, message, Map.of());
    }

    public HttpException(HttpResponseStatus status, String message, Map<String, String> headers) {
        super(message, null, false, false);
        this.status = status;
        this.headers = Map.copyOf(headers);
        this.headers.forEach(Response::checkHeader);
    }

    public static HttpException badRequest(String reason) {
        return new HttpException(HttpResponseStatus.BAD_REQUEST, "bad request: " + reason);
    }

    public HttpResponseStatus status() {
        return status;
    }

    public Map<String, String> headers() {
        return headers;
    }
}
