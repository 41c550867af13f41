// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpObject;
import java.util.List;
import java.util.Map;

/**
 * Serves one request of a {@linkplain Route#mounted mounted route} in place of the {@link HttpListener}: it reads the
 * body, writes the response, and enforces its own limits and timeouts.
 */
@FunctionalInterface
public interface Takeover {
    /**
     * Starts to serve the request, on the connection's event loop. Auto-read is off.
     *
     * @throws HttpException to reject the request, before it has touched the loan
     */
    void start(Loan loan);

    /**
     * A connection that is lent for one request.
     *
     * @param input handlers that are added directly after it receive decoded parts, and write raw bytes
     * @param received the head and any later parts that were already read; the borrower releases them
     * @param headers what the response must carry besides its own
     * @param onEnd to be run exactly once, after the added handlers are removed: when the response is sent, or the
     *     connection has closed
     */
    record Loan(ChannelHandlerContext input, List<HttpObject> received, Map<String, String> headers, Runnable onEnd) {
        /** The same loan, with an action that runs first when it ends. */
        public Loan whenEnded(Runnable action) {
            return new Loan(input, received, headers, () -> {
                action.run();
                onEnd.run();
            });
        }
    }
}
