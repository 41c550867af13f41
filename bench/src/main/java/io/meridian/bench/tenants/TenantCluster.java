// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import io.meridian.bench.client.Http;
import io.meridian.bench.client.RespClient;
import io.meridian.bench.load.Workers;
import io.meridian.bench.system.MeridianRegion;
import io.meridian.bench.system.MeridianRegion.Node;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** One region whose databases are created through the management API. Not thread-safe. */
final class TenantCluster implements AutoCloseable {
    /** The keys in a small database, which together are just large enough for it to sleep. */
    static final int SMALL_KEYS = 8;

    private static final int CREATORS = 16;
    private static final int RESTARTS_MAX = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration SNAPSHOT_POLL = Duration.ofMillis(100);
    private static final String ASLEEP = "meridian_sleep_databases";
    private static final String SLEEPS = "meridian_sleep_transitions_total";
    private static final String SNAPSHOTS = "meridian_group_snapshots_saved_total";

    private final MeridianRegion region;
    private final ManagementApi api = new ManagementApi();
    private final List<Tenant> tenants = new ArrayList<>();
    private final boolean isProfiled;

    private TenantCluster(MeridianRegion region, boolean isProfiled) {
        this.region = region;
        this.isProfiled = isProfiled;
    }

    /**
     * Starts the nodes, without any created database.
     *
     * @param name the subfolder for their data and logs
     * @param javaOpts JVM options in addition to those of the setup
     */
    static TenantCluster start(Setup setup, String name, int voters, String javaOpts)
            throws IOException, InterruptedException {
        return new TenantCluster(
                MeridianRegion.startManaged(
                        voters,
                        ManagementApi.SETTING,
                        setup.workspace().launcher(),
                        setup.workspace().folder().resolve(name),
                        (javaOpts + " " + setup.workspace().javaOpts()).strip()),
                setup.workspace().isProfiled());
    }

    MeridianRegion region() {
        return region;
    }

    ManagementApi api() {
        return api;
    }

    /** The first node; in a cluster of one, the only one. */
    Node node() {
        return region.voters().getFirst();
    }

    /** The databases from {@link #growTo}. */
    List<Tenant> tenants() {
        return Collections.unmodifiableList(tenants);
    }

    /** Creates empty databases until there are this many. */
    void growTo(int size) throws IOException, InterruptedException {
        Tenant[] created = new Tenant[size - tenants.size()];
        Node leader = region.leader();
        Workers.run(CREATORS, created.length, number -> created[number] = api.create(leader));
        tenants.addAll(List.of(created));
    }

    /** Creates databases until there are this many, and writes {@link #SMALL_KEYS} values of 1 KiB to each new one. */
    void growWithDataTo(int size) throws IOException, InterruptedException {
        int first = tenants.size();
        growTo(size);
        Node leader = region.leader();
        Workers.run(CREATORS, size - first, number -> {
            try (RespClient client = tenants.get(first + number).connect(leader)) {
                client.callAll(
                        SMALL_KEYS,
                        key -> List.of("SET", "key:" + key, Values.of(first + number, key, Values.BYTES_MAX)));
            }
        });
    }

    /** Puts all databases to sleep on every node, and waits for the snapshots that record this. */
    void sleepAll() throws IOException, InterruptedException {
        region.awaitAll();
        for (Node node : region.voters()) {
            String before = metrics(node);
            Http.runToCompletion(node.adminPort(), "sleep?all");
            if (sum(metrics(node), SLEEPS, "") > sum(before, SLEEPS, "")) {
                Await.retry("a snapshot on " + node.name(), TIMEOUT, () -> {
                    region.requireAlive();
                    Thread.sleep(SNAPSHOT_POLL); // reading the metrics takes the node's time
                    return snapshots(metrics(node)) > snapshots(before);
                });
            }
        }
    }

    private static double snapshots(String metrics) {
        return sum(metrics, SNAPSHOTS, "\"" + MeridianRegion.HOME + "/0\"");
    }

    /** Puts all databases of a single node to sleep, and restarts it until it starts with all of them asleep. */
    void restartAsleep() throws IOException, InterruptedException {
        // The snapshot that sleepAll saw may have begun before the last database was asleep.
        for (int restart = 0; restart < RESTARTS_MAX; restart++) {
            sleepAll();
            long asleep = sleeping();
            stop();
            launch();
            if (sleeping() == asleep) {
                return;
            }
        }
        throw new IOException("databases that were asleep before a restart are awake after it");
    }

    /** The number of sleeping databases on the first node. */
    long sleeping() throws IOException {
        return Math.round(sum(metrics(node()), ASLEEP, ""));
    }

    /** Stops a single node gracefully. */
    void stop() throws InterruptedException {
        region.stop(node());
    }

    /** Starts a single node again, and returns once it is ready and its newest database counts its keys. */
    void launch() throws IOException, InterruptedException {
        region.launch(node());
        region.awaitReady(node());
        Await.retry("the newest database to answer", TIMEOUT, () -> {
            region.requireAlive();
            try (RespClient client = tenants.getLast().connect(node())) {
                return !client.call("DBSIZE").orElseThrow().equals("0");
            }
        });
    }

    static String metrics(Node node) throws IOException {
        return Http.get(node.adminPort(), "metrics");
    }

    /** Sums a metric's series whose labels contain the text; throws IllegalStateException if there is none. */
    static double sum(String metrics, String name, String label) {
        return metrics.lines()
                .filter(line -> (line.startsWith(name + " ") || line.startsWith(name + "{")) && line.contains(label))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .reduce(Double::sum)
                .orElseThrow(() -> new IllegalStateException("the node reports no metric " + name));
    }

    @Override
    public void close() {
        try (api;
                region) {
            if (isProfiled) {
                region.stop();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
