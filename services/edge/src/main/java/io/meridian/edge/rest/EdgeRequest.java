// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import io.meridian.edge.link.Credential;
import io.meridian.rest.message.RestRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The head of a client's request.
 *
 * @param target as in the request line, undecoded
 * @param credential the request's token, which only an origin can verify; null if it has none
 */
record EdgeRequest(
        RestRequest head,
        String target,
        InetSocketAddress client,
        boolean isTls,
        @Nullable Credential credential) {
    HttpHeaders headers() {
        return head.headers();
    }

    List<String> hosts() {
        return headers().getAll(HttpHeaderNames.HOST);
    }
}
