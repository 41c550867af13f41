// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.gateway;

import io.meridian.http.Authorization;
import io.meridian.http.Request;
import io.meridian.queue.common.QueueToken;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds a request's token, and removes it. The query takes precedence, because a third party that publishes through a
 * URL may send an {@code Authorization} header of its own.
 */
final class RequestToken {
    private static final String PARAMETER = QueueToken.PARAMETER + "=";

    private RequestToken() {}

    /** Empty text if there is none. */
    static String of(Request request) {
        return inQuery(request.rawQuery())
                .or(() -> Authorization.parse(request.headers().get(HttpHeaderNames.AUTHORIZATION, ""))
                        .filter(header -> header.user().isEmpty())
                        .map(Authorization::secret))
                .orElse("");
    }

    private static Optional<String> inQuery(String query) {
        if (!query.contains(PARAMETER)) {
            return Optional.empty();
        }
        return Arrays.stream(query.split("&"))
                .filter(parameter -> parameter.startsWith(PARAMETER))
                .findFirst()
                .map(parameter -> decoded(parameter.substring(PARAMETER.length())));
    }

    private static String decoded(String value) {
        try {
            // People paste base64 into a URL without escaping its plus signs.
            return QueryStringDecoder.decodeComponent(value.replace("+", "%2B"));
        } catch (IllegalArgumentException _) {
            return "";
        }
    }

    /**
     * The request as an endpoint may see it, which may store or forward any part of it.
     *
     * @param hasCredential false for a webhook, whose headers and query all belong to its sender
     */
    static Request without(Request request, Map<String, String> rawParameters, boolean hasCredential) {
        HttpHeaders headers = request.headers();
        String query = request.rawQuery();
        Optional<String> inQuery = hasCredential ? inQuery(query) : Optional.empty();
        if (inQuery.isPresent()) {
            query = Arrays.stream(query.split("&", -1))
                    .filter(parameter -> !parameter.startsWith(PARAMETER))
                    .collect(Collectors.joining("&"));
        }
        String header = headers.get(HttpHeaderNames.AUTHORIZATION, "");
        if (hasCredential && inQuery.map(token -> hasToken(header, token)).orElse(true)) {
            headers.remove(HttpHeaderNames.AUTHORIZATION);
        }
        return new Request(request.method(), request.rawPath(), query, headers, rawParameters, request.peer())
                .withBody(request.body());
    }

    /** Whether an Authorization header has the token, in either of its forms. */
    private static boolean hasToken(String header, String token) {
        String password = QueueToken.unwrap(token);
        return header.contains(token)
                || header.contains(password)
                || Authorization.parse(header)
                        .filter(given -> QueueToken.unwrap(given.secret()).equals(password))
                        .isPresent();
    }
}
