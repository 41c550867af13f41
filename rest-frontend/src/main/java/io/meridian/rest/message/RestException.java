// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.message;

import io.meridian.engine.Reply;
import io.netty.handler.codec.http.HttpResponseStatus;

/** Rejects a request before any of its commands has run. */
public final class RestException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient HttpResponseStatus status;
    private final String line;

    public RestException(HttpResponseStatus status, String line) {
        super(line, null, false, false);
        this.status = status;
        this.line = line;
    }

    /** An error with its usual status. */
    public static RestException of(Reply.Failure failure) {
        return new RestException(RestErrors.statusOf(failure), failure.line());
    }

    public static RestException badRequest(String line) {
        return new RestException(HttpResponseStatus.BAD_REQUEST, line);
    }

    public HttpResponseStatus status() {
        return status;
    }

    public String line() {
        return line;
    }
}
