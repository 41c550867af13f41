// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.metrics;

import io.meridian.control.common.ControlException;
import io.meridian.control.usage.ClusterStatistics;
import io.meridian.control.usage.DatabaseUsage;
import io.meridian.control.usage.Period;
import io.meridian.control.usage.Prices;
import io.meridian.http.HttpException;
import io.meridian.http.Response;
import io.meridian.http.Route;
import io.meridian.kafka.api.TopicRights;
import io.meridian.kafka.session.RoutedTopicSession;
import io.meridian.metadata.Database;
import io.meridian.router.Router;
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
import java.util.stream.Collectors;

/** The route of the REST port at which a database's token opens that database's own metrics. Thread-safe. */
public final class TenantMetrics {
    private static final int BURST = 10;

    /** No command's name starts with a hyphen. */
    public static final String PATH = "/-/metrics";

    /**
     * Limit (diagnostics): Scrapes of {@code /-/metrics}, per node | One in {SCRAPE_NANOS} per database, in bursts of
     * {BURST}; {SCRAPES_MAX} at a time | 429; 503
     *
     * <p>Each scrape asks all nodes.
     */
    private static final long SCRAPE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final RateLimiter LIMITER = new RateLimiter(BURST * SCRAPE_NANOS, BURST * SCRAPE_NANOS);

    /** The limit on concurrent scrapes of all databases. */
    private static final int SCRAPES_MAX = 256;

    /** How many consumer groups have a series: those with the highest lag. */
    private static final int GROUPS_MAX = 100;

    private final Router router;
    private final ClusterStatistics statistics;
    private final Optional<Prices> prices;
    private final Executor threads;
    private final Semaphore scrapes = new Semaphore(SCRAPES_MAX);
    // The limiter's state for the recently scraped databases, least recent first. Guarded by its monitor.
    private final LinkedHashMap<Integer, Long> arrivals = new LinkedHashMap<>();

    public TenantMetrics(Router router, ClusterStatistics statistics, Optional<Prices> prices, Executor threads) {
        this.router = router;
        this.statistics = statistics;
        this.prices = prices;
        this.threads = threads;
    }

    /** The REST port checks the token, the allow-list and the endpoint, but requires no signature. */
    public Route route() {
        return Route.authenticated(Route.GET, PATH, 0, head -> {
            Access access = head.principal(Access.class).orElseThrow(TenantMetrics::unauthorized);
            return _ -> scrape(access);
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

    private CompletableFuture<Response> scrape(Access access) {
        if (!admits(access.databaseId(), router.clock().nanos())) {
            throw retryLater(HttpResponseStatus.TOO_MANY_REQUESTS, "a database's metrics can be read once per second");
        }
        if (!scrapes.tryAcquire()) {
            throw retryLater(HttpResponseStatus.SERVICE_UNAVAILABLE, "this node is busy with other scrapes");
        }
        return CompletableFuture.completedFuture(access)
                .thenApplyAsync(this::render, threads)
                .whenComplete((_, _) -> scrapes.release());
    }

    private Response render(Access access) {
        Database database = access.definition();
        ClusterStatistics.Statistics figures = statistics.of(database, Period.MINUTE);
        TenantExposition.Topics topics = new TenantExposition.Topics(
                router.quotas().topicPolicyOf(database.id()).limits().diskBytes(),
                figures.recorded().flatMap(usage -> lagsOf(access, usage)));
        return TenantExposition.of(database, figures, topics, prices);
    }

    /** The lag of the consumer groups that the user may know of; empty if it cannot be read. */
    private Optional<Map<String, Long>> lagsOf(Access access, DatabaseUsage usage) {
        TopicRights rights = RoutedTopicSession.rightsOf(access, router);
        try {
            return Optional.of(statistics.consumerGroups(access.definition(), usage).stream()
                    .filter(group -> rights.mayMonitorGroup(group.name()))
                    .map(group -> Map.entry(group.name(), group.lag()))
                    .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                    .limit(GROUPS_MAX)
                    .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
        } catch (ControlException _) {
            // The page says that it is incomplete.
            return Optional.empty();
        }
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
