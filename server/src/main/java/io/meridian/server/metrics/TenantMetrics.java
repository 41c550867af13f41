// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.metrics;

import io.meridian.control.usage.ClusterStatistics;
import io.meridian.control.usage.Period;
import io.meridian.control.usage.Prices;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.http.HttpException;
import io.meridian.http.Request;
import io.meridian.http.Response;
import io.meridian.http.Route;
import io.meridian.metadata.Database;
import io.meridian.router.Router;
import io.meridian.router.audit.AuditEvent;
import io.meridian.router.budget.RateLimiter;
import io.meridian.router.common.Access;
import io.meridian.router.common.ClientOrigin;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.session.Login;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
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

    private static final String AUDITED_AS = "metrics";

    /** Each scrape asks all nodes, so a database gets one per second on each node, in bursts of up to ten. */
    private static final long SCRAPE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final RateLimiter LIMITER = new RateLimiter(10 * SCRAPE_NANOS, 10 * SCRAPE_NANOS);

    /** The limit on concurrent scrapes of all databases. */
    private static final int SCRAPES_MAX = 256;

    /** Paces the tries of a login whose database the node is still looking up. */
    private static final Executor AFTER_PAUSE = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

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

    public Route route() {
        return Route.authenticated(Route.GET, PATH, 0, head -> {
            long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Login.LOOKUP_MILLIS_MAX);
            CompletableFuture<Database> opened =
                    login(tokenOf(head), ClientOrigin.at(head.peer().remote()), deadlineNanos);
            return _ -> opened.thenCompose(this::scrape);
        });
    }

    /** Throws for a wrong token. The future is pending only while the node looks up the token's database. */
    private CompletableFuture<Database> login(Bytes token, ClientOrigin origin, long deadlineNanos) {
        Optional<Access> opened;
        try {
            opened = router.credentials().open(token);
        } catch (CommandException undecided) {
            if (undecided.reply().equals(RouterErrors.LOOKUP_PENDING) && System.nanoTime() - deadlineNanos < 0) {
                return CompletableFuture.completedFuture(token)
                        .thenComposeAsync(again -> login(again, origin, deadlineNanos), AFTER_PAUSE);
            }
            throw retryLater(
                    HttpResponseStatus.SERVICE_UNAVAILABLE, undecided.reply().line());
        }
        Access access = opened.orElseThrow(() -> denied(AuditEvent.deniedLogin("", origin.addressText(), AUDITED_AS)));
        Optional<ClientOrigin.Refusal> refusal =
                origin.refusal(access.database(), access.definition().access());
        if (refusal.isPresent()) {
            throw denied(origin.denied(access, AUDITED_AS, refusal.get()));
        }
        return CompletableFuture.completedFuture(access.definition());
    }

    /** The bearer token, or the password of basic authentication; empty if there is none. */
    private static Bytes tokenOf(Request request) {
        String[] words =
                request.headers().get(HttpHeaderNames.AUTHORIZATION, "").strip().split(" +", 2);
        if (words.length == 2 && words[0].equalsIgnoreCase("Bearer")) {
            return Bytes.of(words[1]);
        }
        if (words.length == 2 && words[0].equalsIgnoreCase("Basic")) {
            try {
                String login = new String(Base64.getDecoder().decode(words[1]), StandardCharsets.UTF_8);
                return Bytes.of(login.substring(login.indexOf(':') + 1));
            } catch (IllegalArgumentException _) {
                // Not Base64, which is answered like a wrong token.
                return Bytes.EMPTY;
            }
        }
        return Bytes.EMPTY;
    }

    private HttpException denied(AuditEvent event) {
        router.counters().audit().record(event);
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
