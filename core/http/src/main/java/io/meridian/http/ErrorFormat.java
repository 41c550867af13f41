// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.CompletionException;
import org.slf4j.LoggerFactory;

/** Renders errors as responses. */
@FunctionalInterface
public interface ErrorFormat {
    /** An object with the single field {@code error}. */
    ErrorFormat JSON = (status, message) -> Response.json(
            status, "{\"error\":\"" + new String(JsonStringEncoder.getInstance().quoteAsString(message)) + "\"}");

    /** One line of plain text. */
    ErrorFormat TEXT = (status, message) -> Response.text(status, message + "\n");

    Response render(HttpResponseStatus status, String message);

    /** Renders an {@link HttpException}. Any other exception is a bug: it is logged, and hidden from the client. */
    default Response render(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof HttpException error) {
            return render(error.status(), String.valueOf(error.getMessage())).withHeaders(error.headers());
        }
        LoggerFactory.getLogger(ErrorFormat.class).error("HTTP handler failed", cause);
        return render(HttpResponseStatus.INTERNAL_SERVER_ERROR, "internal error");
    }
}
