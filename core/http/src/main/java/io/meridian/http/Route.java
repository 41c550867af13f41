// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

import io.netty.handler.codec.http.HttpMethod;
import java.util.Set;

/**
 * Maps methods and a path pattern to a handler.
 *
 * <p>In a pattern, {@code {name}} matches one non-empty segment, and a final {@code {name...}} matches the rest of the
 * path, which may be empty or contain slashes. All other text must equal the path as the client sent it, before
 * percent-decoding.
 */
public final class Route {
    /** GET and HEAD. The server omits the body of a response to HEAD. */
    public static final Set<HttpMethod> GET = Set.of(HttpMethod.GET, HttpMethod.HEAD);

    public static final Set<HttpMethod> POST = Set.of(HttpMethod.POST);
    /** Stands for every method. */
    public static final Set<HttpMethod> ANY = Set.of();

    private final Set<HttpMethod> methods;
    private final PathPattern pattern;
    private final int bodyBytesMax;
    private final Authenticator authenticator;
    private final Kind kind;

    private enum Kind {
        ANONYMOUS,
        AUTHENTICATED,
        MOUNTED
    }

    private Route(Set<HttpMethod> methods, String pattern, int bodyBytesMax, Authenticator authenticator, Kind kind) {
        if (bodyBytesMax < 0) {
            throw new IllegalArgumentException("negative body limit for " + pattern);
        }
        this.methods = Set.copyOf(methods);
        this.pattern = new PathPattern(pattern);
        this.bodyBytesMax = bodyBytesMax;
        this.authenticator = authenticator;
        this.kind = kind;
    }

    /** A route that anyone may call, and that takes no request body. */
    public static Route anonymous(Set<HttpMethod> methods, String pattern, Handler handler) {
        return anonymous(methods, pattern, 0, handler);
    }

    /** A route that buffers a body for anyone, so keep the limit small. A longer body gets status 413. */
    public static Route anonymous(Set<HttpMethod> methods, String pattern, int bodyBytesMax, Handler handler) {
        return new Route(methods, pattern, bodyBytesMax, _ -> handler, Kind.ANONYMOUS);
    }

    /** A route that reads a body only after the authenticator has accepted the head. A longer body gets status 413. */
    public static Route authenticated(
            Set<HttpMethod> methods, String pattern, int bodyBytesMax, Authenticator authenticator) {
        return new Route(methods, pattern, bodyBytesMax, authenticator, Kind.AUTHENTICATED);
    }

    /**
     * A route of an {@link HttpListener} whose handler runs before any body is read. The handler returns {@link
     * Response#takenOver}, or else an error, after which the connection closes.
     */
    public static Route mounted(Set<HttpMethod> methods, String pattern, Authenticator authenticator) {
        return new Route(methods, pattern, 0, authenticator, Kind.MOUNTED);
    }

    public int bodyBytesMax() {
        return bodyBytesMax;
    }

    public boolean isAuthenticated() {
        return kind != Kind.ANONYMOUS;
    }

    boolean isMounted() {
        return kind == Kind.MOUNTED;
    }

    Authenticator authenticator() {
        return authenticator;
    }

    boolean allows(HttpMethod method) {
        return methods.isEmpty() || methods.contains(method);
    }

    Set<HttpMethod> methods() {
        return methods;
    }

    PathPattern pattern() {
        return pattern;
    }

    @Override
    public String toString() {
        return pattern.toString();
    }
}
