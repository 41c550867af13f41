// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.Operator;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Runs the clients that manage and use databases, and keeps what they observed. For use by one thread. */
public final class TenantWorkload {
    private static final int OWNERS = 4;
    private static final int DATA_CLIENTS = 6;
    private static final Duration OWNER_PAUSE = Duration.ofMillis(900);
    private static final Duration DATA_PAUSE = Duration.ofMillis(200);
    private static final Duration SLEEP_PAUSE = Duration.ofMillis(1_500);

    private final ProcessCluster cluster;
    private final Random random;
    private final Operator operator;
    private final ManagementClient api;
    private final EventLog events;
    private final SleepDriver sleeps;
    private final Consumer<String> log;
    private final Tenants tenants = new Tenants();
    private final List<Thread> threads = new ArrayList<>();
    private final List<String> problems = new CopyOnWriteArrayList<>();
    private volatile boolean isRunning;

    /** Takes a cluster that has not been started, and configures its management API. */
    public TenantWorkload(ProcessCluster cluster, long seed, Consumer<String> log) throws IOException {
        this.cluster = cluster;
        this.random = new Random(seed);
        this.log = log;
        this.operator = new Operator(cluster, log);
        this.api = new ManagementClient(cluster.addConsoles(ManagementClient.SETTINGS));
        this.events = new EventLog(cluster);
        this.sleeps = new SleepDriver(cluster, operator, events);
    }

    /** Starts the clients. They can be started again after {@link #stop}. */
    public void start() {
        isRunning = true;
        for (int i = 0; i < OWNERS + DATA_CLIENTS; i++) {
            Random own = new Random(random.nextLong());
            DataClient data = new DataClient(cluster, tenants, events, own);
            if (i < OWNERS) {
                repeat(new OwnerClient(cluster, api, tenants, events, data, own)::step, OWNER_PAUSE, own, data::close);
            } else {
                repeat(data::step, DATA_PAUSE, own, data::close);
            }
        }
        Random own = new Random(random.nextLong());
        repeat(() -> sleeps.step(own), SLEEP_PAUSE, own, () -> {});
    }

    private void repeat(Runnable step, Duration pauseMax, Random own, Runnable close) {
        threads.add(Thread.ofPlatform().daemon().name("tenant-client").start(() -> {
            try {
                while (isRunning) {
                    step.run();
                    LockSupport.parkNanos(own.nextLong(pauseMax.toNanos()));
                }
            } catch (RuntimeException failed) {
                problems.add(failed + " at " + List.of(failed.getStackTrace()));
            } finally {
                close.run();
            }
        }));
    }

    /** Stops the clients, and waits for their last requests. */
    public void stop() throws InterruptedException {
        isRunning = false;
        for (Thread thread : threads) {
            thread.join();
        }
        threads.clear();
    }

    /** Waits until the clients have some databases with data; false on a timeout. */
    public boolean awaitDatabases(int count, Duration timeout) {
        return Await.holdsWithin(timeout, () -> tenants.matching(Tenant::isLive).size() >= count);
    }

    public Auditor newAuditor() {
        return new Auditor(cluster, api, operator, tenants, events, new Random(random.nextLong()), log);
    }

    public RegionOutage newOutage() {
        return new RegionOutage(cluster, operator, tenants, events, new Random(random.nextLong()), log);
    }

    /** Saves the history in a folder, and checks it. */
    public Map<String, Verdict> check(List<Audit> audits, Loss loss, Path folder) throws IOException {
        cluster.layout().nodes().forEach(sleeps::count);
        events.write(folder.resolve("tenants.jsonl"));
        List<Event> history = events.events();
        Map<String, Verdict> verdicts =
                TenantChecks.of(history, audits, loss, cluster.layout().nodes());
        verdicts.put("coverage", TenantChecks.coverage(history, tenants.moves(), sleeps.wakes()));
        verdicts.put("harness", Verdict.of(problems, "no client failed"));
        return verdicts;
    }
}
