// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.control.usage.ActivityRecorder;
import io.meridian.control.usage.BudgetThrottle;
import io.meridian.control.usage.ClusterStatistics;
import io.meridian.control.usage.FinalUsages;
import io.meridian.control.usage.Prices;
import io.meridian.control.usage.Statements;
import io.meridian.control.usage.UsageReader;
import io.meridian.http.Routes;
import io.meridian.router.Router;
import io.meridian.server.config.BillingSettings;
import io.meridian.server.metrics.TenantMetrics;
import io.meridian.store.Store;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the components for usage, billing and statistics. */
public final class UsageParts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UsageParts.class);

    /**
     * Limit (diagnostics): Usage: [time series](../guides/usage.md#statistics) of databases, per node |
     * 1/{SERIES_HEAP_DIVISOR} of the heap, or the running intervals if they take more: about 100 bytes per database
     * that was active in them | The oldest intervals are dropped
     */
    private static final long SERIES_HEAP_DIVISOR = 64;

    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("usage").factory());
    private final Optional<Prices> prices;
    private final UsageReader reader;
    private final ActivityRecorder activity;
    private final Statements statements;
    private final ClusterStatistics statistics;
    private final Optional<BudgetThrottle> budgets;
    private final Routes restRoutes;

    UsageParts(BillingSettings billing, long heapBytes, Store store, Router router, CatalogParts catalog) {
        LongSupplier clock = () -> TimeUnit.MICROSECONDS.toMillis(router.host().epochMicros());
        this.prices = billing.prices();
        this.reader = new UsageReader(catalog.groups(), clock);
        this.activity = new ActivityRecorder(router, store, clock, heapBytes / SERIES_HEAP_DIVISOR, this::inBackground);
        FinalUsages finals = new FinalUsages(
                catalog.records(), catalog.databases().records(), reader, activity, FinalUsages.RECORDS_MAX);
        this.statements =
                new Statements(catalog.records(), catalog.databases(), router.catalog(), reader, finals, prices);
        this.statistics = new ClusterStatistics(reader, activity);
        this.budgets = prices.map(list -> new BudgetThrottle(
                router, reader, activity, list, billing.throttledCommandsPerSecond(), this::inBackground));
        this.restRoutes = Routes.of(new TenantMetrics(router, statistics, prices, threads).route());
        router.nodeRequests().onUsage(activity::answer);
        catalog.databases().beforeDrop(finals::save);
    }

    private void inBackground(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException _) {
            LOG.debug("skipped a usage task, because the node is stopping");
        }
    }

    /** Call about once a second. Does not block. */
    void tick() {
        activity.tick();
        budgets.ifPresent(BudgetThrottle::tick);
    }

    Routes restRoutes() {
        return restRoutes;
    }

    public Optional<Prices> prices() {
        return prices;
    }

    public UsageReader reader() {
        return reader;
    }

    public Statements statements() {
        return statements;
    }

    public ClusterStatistics statistics() {
        return statistics;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
