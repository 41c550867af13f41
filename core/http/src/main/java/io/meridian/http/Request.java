// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An HTTP request that matched a route. It stays valid after the handler returns, and may be read on any thread. */
public final class Request {
    private static final byte[] NO_BODY = new byte[0];

    private final HttpMethod method;
    private final String path;
    private final String query;
    private final HttpHeaders headers;
    private final Map<String, String> rawPathParameters;
    private final Peer peer;
    private final Optional<?> principal;
    private final byte[] body;

    /** Creates a request without a body. The path, the query and the parameters are still percent-encoded. */
    public Request(
            HttpMethod method,
            String path,
            String query,
            HttpHeaders headers,
            Map<String, String> rawPathParameters,
            Peer peer) {
        this(method, path, query, headers, rawPathParameters, peer, Optional.empty(), NO_BODY);
    }

    private Request(
            HttpMethod method,
            String path,
            String query,
            HttpHeaders headers,
            Map<String, String> rawPathParameters,
            Peer peer,
            Optional<?> principal,
            byte[] body) {
        this.method = method;
        this.path = path;
        this.query = query;
        this.headers = headers;
        this.rawPathParameters = rawPathParameters;
        this.peer = peer;
        this.principal = principal;
        this.body = body;
    }

    /** The same request with a body, which is not copied. */
    public Request withBody(byte[] bytes) {
        return new Request(method, path, query, headers, rawPathParameters, peer, principal, bytes);
    }

    /** The same request from a caller whom the listener itself has authenticated, or has failed to. */
    public Request withPrincipal(Optional<?> caller) {
        return new Request(method, path, query, headers, rawPathParameters, peer, caller, body);
    }

    /** The caller, if the listener has authenticated it. */
    public <T> Optional<T> principal(Class<T> type) {
        return principal.map(type::cast);
    }

    public HttpMethod method() {
        return method;
    }

    /** The path as the client sent it. */
    public String rawPath() {
        return path;
    }

    /** The query as the client sent it, without the question mark. */
    public String rawQuery() {
        return query;
    }

    public HttpHeaders headers() {
        return headers;
    }

    public Peer peer() {
        return peer;
    }

    public byte[] body() {
        return body;
    }

    /** A parameter of the route's path pattern, as the client sent it. */
    public String rawPathParameter(String name) {
        String value = rawPathParameters.get(name);
        if (value == null) {
            throw new IllegalArgumentException("the route has no path parameter '" + name + "'");
        }
        return value;
    }

    /**
     * A parameter of the route's path pattern, percent-decoded as UTF-8.
     *
     * @throws HttpException with status 400 if an escape is malformed
     */
    public String pathParameter(String name) {
        // The decoder would turn a plus sign into a space, which is right only in a query.
        String encoded = rawPathParameter(name).replace("+", "%2B");
        try {
            return QueryStringDecoder.decodeComponent(encoded);
        } catch (IllegalArgumentException malformed) {
            throw HttpException.badRequest(String.valueOf(malformed.getMessage()));
        }
    }

    /**
     * Decodes the query's parameters.
     *
     * @throws HttpException with status 400 if an escape is malformed
     */
    public Map<String, List<String>> queryParameters() {
        try {
            return new QueryStringDecoder(path + "?" + query).parameters();
        } catch (IllegalArgumentException malformed) {
            throw HttpException.badRequest(String.valueOf(malformed.getMessage()));
        }
    }
}
