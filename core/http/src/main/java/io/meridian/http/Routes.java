// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An immutable routing table. The first route that matches a request's method and path handles it. */
public final class Routes {
    private static final int BUCKETS = 128;

    public static final Routes NONE = of();

    /** A route, with the undecoded values of its path parameters. */
    public record Match(Route route, Map<String, String> rawParameters) {}

    private final List<Route> all;
    /**
     * The candidate routes for each first character of a path after its slash. Every REST command is looked up here, so
     * a miss must be cheap however many routes there are.
     */
    private final Route[][] buckets = new Route[BUCKETS][];

    private Routes(List<Route> all) {
        this.all = all;
        for (int i = 0; i < BUCKETS; i++) {
            int bucket = i;
            buckets[i] =
                    all.stream().filter(route -> isCandidate(route, bucket)).toArray(Route[]::new);
        }
    }

    private static boolean isCandidate(Route route, int bucket) {
        String prefix = route.pattern().prefix();
        return prefix.equals("/") || bucketOf(prefix) == bucket;
    }

    private static int bucketOf(String path) {
        return path.length() < 2 ? 0 : path.charAt(1) & (BUCKETS - 1);
    }

    public static Routes of(Route... routes) {
        return new Routes(List.of(routes));
    }

    /** These routes, followed by the others. */
    public Routes and(Routes others) {
        return new Routes(Stream.concat(all.stream(), others.all.stream()).toList());
    }

    public List<Route> all() {
        return all;
    }

    /** Finds the route for a request, or returns null. */
    public @Nullable Match find(HttpMethod method, String rawPath) {
        for (Route route : buckets[bucketOf(rawPath)]) {
            Map<String, String> parameters = route.pattern().match(rawPath);
            if (parameters != null && route.allows(method)) {
                return new Match(route, parameters);
            }
        }
        return null;
    }

    /**
     * Finds the route for a request.
     *
     * @throws HttpException with status 405 if the path has routes for other methods only, or 404 if it has none
     */
    public Match require(HttpMethod method, String rawPath) {
        Match match = find(method, rawPath);
        if (match != null) {
            return match;
        }
        String allowed = all.stream()
                .filter(route -> route.pattern().match(rawPath) != null)
                .flatMap(route -> route.methods().stream())
                .map(HttpMethod::name)
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
        throw allowed.isEmpty()
                ? new HttpException(HttpResponseStatus.NOT_FOUND, "not found")
                : new HttpException(
                        HttpResponseStatus.METHOD_NOT_ALLOWED,
                        "method not allowed: use " + allowed,
                        Map.of("allow", allowed));
    }
}
