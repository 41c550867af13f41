// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.metrics;

import io.meridian.control.usage.ClusterStatistics;
import io.meridian.control.usage.Period;
import io.meridian.control.usage.Prices;
import io.meridian.http.HttpException;
import io.meridian.http.Response;
import io.meridian.http.Route;
import io.meridian.metadata.Database;
import io.meridian.router.budget.RateLimiter;
import io.meridian.router.common.Access;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The route of the REST port at which a database's token opens that database's own metrics. Thread-safe. */
public final class TenantMetrics {
    /** No command's name starts with a hyphen. */
    public static final String PATH = "/-/metrics";

    /** Each scrape asks all nodes, so a database gets one per second on each node, in bursts of up to ten. */
    private static final long SCRAPE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final RateLimiter LIMITER = new RateLimiter(10 * SCRAPE_NANOS, 10 * SCRAPE_NANOS);

    /** The limit on concurrent scrapes of all databases. */
    private static final int SCRAPES_MAX = 256;

    private final ClusterStatistics statistics;
    private final Optional<Prices> prices;
    private final Executor threads;
    private final Semaphore scrapes = new Semaphore(SCRAPES_MAX);
    // The limiter's state for the recently scraped databases, least recent first. Guarded by its monitor.
    private final LinkedHashMap<Integer, Long> arrivals = new LinkedHashMap<>();

    public TenantMetrics(ClusterStatistics statistics, Optional<Prices> prices, Executor threads) {
        this.statistics = statistics;
        this.prices = prices;
        this.threads = threads;
    }

    /** The REST port checks the token, the allow-list and the endpoint, but requires no signature. */
    public Route route() {
        return Route.authenticated(Route.GET, PATH, 0, head -> {
            Database database = head.principal(Access.class)
                    .orElseThrow(TenantMetrics::unauthorized)
                    .definition();
            return _ -> scrape(database);
        });
    }

    private static HttpException unauthorized() {
        return new HttpException(
                HttpResponseStatus.UNAUTHORIZED,
                "send a token of the database, as a bearer token or as the password of basic authentication",
                Map.of("www-authenticate", "Basic realm=\"metrics\""));
    }

    private static HttpException retryLater(HttpResponseStatus status, String message) {
        return new HttpException(status, message, Map.of("retry-after", "1"));
    }

    private CompletableFuture<Response> scrape(Database database) {
        if (!admits(database.id(), System.nanoTime())) {
            throw retryLater(HttpResponseStatus.TOO_MANY_REQUESTS, "a database's metrics can be read once per second");
        }
        if (!scrapes.tryAcquire()) {
            throw retryLater(HttpResponseStatus.SERVICE_UNAVAILABLE, "this node is busy with other scrapes");
        }
        return CompletableFuture.completedFuture(database)
                .thenApplyAsync(own -> TenantExposition.of(own, statistics.of(own, Period.MINUTE), prices), threads)
                .whenComplete((_, _) -> scrapes.release());
    }

    private boolean admits(int database, long nowNanos) {
        synchronized (arrivals) {
            while (!arrivals.isEmpty() && arrivals.firstEntry().getValue() - nowNanos <= 0) {
                arrivals.pollFirstEntry();
            }
            long next = LIMITER.charge(arrivals.getOrDefault(database, nowNanos), nowNanos, SCRAPE_NANOS);
            if (LIMITER.isOverdrawn(next, nowNanos)) {
                return false;
            }
            arrivals.putLast(database, next);
            return true;
        }
    }
}
