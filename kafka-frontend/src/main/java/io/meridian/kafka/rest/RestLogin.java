// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.rest;

import io.meridian.engine.Bytes;
import io.meridian.http.Authorization;
import io.meridian.http.Request;
import io.meridian.http.RequestTarget;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;

/** The user name and password of a request: from HTTP Basic or, for a webhook, from its query. */
record RestLogin(Bytes user, Bytes password) {
    static final String WEBHOOK = "/webhook";
    static final String PASSWORD_PARAMETER = "pass";

    private static final String USER_PARAMETER = "user";
    private static final String BASIC = "Basic ";

    /** With this parameter a request is a Redis command, whatever its Authorization header says. */
    private static final String TOKEN_PARAMETER = "_token";

    /** The first segments of the API's paths. None is the name of a Redis command. */
    private static final Set<String> ROOTS = Set.of(
            "/produce",
            WEBHOOK,
            "/fetch",
            "/offsets",
            "/topics",
            "/consume",
            "/commit",
            "/committed",
            "/delete-consumer",
            "/consumers");

    /** Every request of the port comes here, so a Redis command must cost no allocation. */
    static boolean selects(String path, HttpRequest request) {
        if (path.equals(WEBHOOK)
                && parameter(RequestTarget.query(request.uri()), PASSWORD_PARAMETER)
                        .isPresent()) {
            return true;
        }
        String authorization = request.headers().get(HttpHeaderNames.AUTHORIZATION);
        boolean isBasic = authorization != null && authorization.regionMatches(true, 0, BASIC, 0, BASIC.length());
        if (!isBasic && !isPreflight(request.method(), request.headers())) {
            return false;
        }
        int slash = path.indexOf('/', 1);
        return ROOTS.contains(slash < 0 ? path : path.substring(0, slash))
                && parameter(RequestTarget.query(request.uri()), TOKEN_PARAMETER)
                        .isEmpty();
    }

    static boolean isPreflight(HttpMethod method, HttpHeaders headers) {
        return method.equals(HttpMethod.OPTIONS) && headers.contains(HttpHeaderNames.ACCESS_CONTROL_REQUEST_METHOD);
    }

    /** The query takes precedence, because a webhook's sender may have an Authorization header of its own. */
    static Optional<RestLogin> of(Request request) {
        Optional<String> password = request.rawPath().equals(WEBHOOK)
                ? parameter(request.rawQuery(), PASSWORD_PARAMETER)
                : Optional.empty();
        if (password.isPresent()) {
            return parameter(request.rawQuery(), USER_PARAMETER)
                    .flatMap(RestLogin::decoded)
                    .flatMap(user -> decoded(password.get()).map(secret -> new RestLogin(user, secret)));
        }
        return Authorization.parse(request.headers().get(HttpHeaderNames.AUTHORIZATION, ""))
                .flatMap(basic -> basic.user()
                        .map(user -> new RestLogin(
                                Bytes.of(user.getBytes(StandardCharsets.ISO_8859_1)), Bytes.of(basic.secretBytes()))));
    }

    /** A parameter as it was sent. Netty's decoder would quote a malformed query, with the password, in its error. */
    static Optional<String> parameter(String rawQuery, String name) {
        String prefix = name + "=";
        return Arrays.stream(rawQuery.split("&"))
                .filter(parameter -> parameter.startsWith(prefix))
                .findFirst()
                .map(parameter -> parameter.substring(prefix.length()));
    }

    /** Empty if the value is empty or malformed. */
    private static Optional<Bytes> decoded(String value) {
        try {
            // People paste base64 into a URL without escaping its plus signs.
            return Optional.of(Bytes.of(QueryStringDecoder.decodeComponent(value.replace("+", "%2B"))))
                    .filter(bytes -> !bytes.isEmpty());
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return "RestLogin[hidden]";
    }
}
