// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import io.meridian.chaos.check.Progress;
import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.cluster.ClusterLayout;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.Injection;
import io.meridian.chaos.fault.Operator;
import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.fault.RegionFault;
import io.meridian.chaos.fault.Roles;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Recorder;
import io.meridian.chaos.queue.QueueWorkload;
import io.meridian.chaos.queue.check.Incident;
import io.meridian.chaos.tenants.ManagementClient;
import io.meridian.chaos.topics.KafkaClients;
import io.meridian.chaos.topics.TopicWorkload;
import io.meridian.chaos.workload.ClusterConnector;
import io.meridian.chaos.workload.Workload;
import io.meridian.testkit.Await;
import io.meridian.testkit.Latency;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A run in which databases survive the outages of whole regions, with no operator and no allowance for lost writes.
 *
 * <p>Writes {@code history.jsonl}, {@code queue.jsonl}, {@code topic.jsonl} and {@code report.txt} to its folder.
 */
final class SurvivalScenario {
    private static final Latency FAR = new Latency(Duration.ofMillis(20), Duration.ofMillis(10));

    /** Outlasts the session of a lost group member, which takes 45 s with KIP-848. */
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final Duration POLL = Duration.ofMillis(250);

    /** The log names the stalled clients once only this many are left. */
    private static final int LOGGED_MAX = 4;

    /** At their full rates the three workloads saturate two cores. */
    private static final int SLOWDOWN = 4;

    private final ProcessCluster cluster;
    private final ClusterLayout layout;
    private final long seed;
    private final Path out;
    private final Consumer<String> log;
    private final Nodes nodes;
    private final Operator operator;
    private final Recorder recorder = new Recorder(System::nanoTime, ChaosScenario.OPERATIONS_MAX);
    private final List<Injection> injected = new ArrayList<>();
    private final Map<String, Verdict> verdicts = new LinkedHashMap<>();

    /** Takes a cluster of three regions that has not been started. The caller closes it. */
    SurvivalScenario(ProcessCluster cluster, long seed, Path out, Consumer<String> log) {
        this.cluster = cluster;
        this.layout = cluster.layout();
        this.seed = seed;
        this.out = out;
        this.log = new TimedLog(log);
        this.nodes = new Nodes(cluster);
        this.operator = new Operator(cluster, this.log);
    }

    Report run(Duration duration) throws IOException, InterruptedException {
        ManagementClient api = QueueWorkload.configure(cluster, out);
        KafkaClients kafka = new KafkaClients(cluster);
        cluster.editConfigurations(yaml -> yaml.replace("    users:", "    survive: region\n    users:"));
        // On a busy machine the queue's database would use up its time credits.
        cluster.editConfigurations(
                yaml -> yaml.replace("management:", "management:\n  plans: {payg: {time-per-minute: 0s}}"));
        cluster.useRealClocks();
        cluster.start();
        Verdict start = nodes.awaitReady();
        verdicts.put("start", start);
        if (!start.isBroken()) {
            try {
                runClients(api, kafka, duration);
            } catch (RecoveryException stuck) {
                verdicts.put("progress", new Verdict.Broken(String.valueOf(stuck.getMessage())));
            }
        }
        verdicts.put("processes", nodes.checkNoUnexpectedExit());
        Report report = new Report(verdicts);
        Files.writeString(out.resolve("report.txt"), "seed " + seed + "\n" + report.describe());
        return report;
    }

    private void runClients(ManagementClient api, KafkaClients kafka, Duration duration)
            throws IOException, InterruptedException {
        // The queue's database is created afterwards, so that it joins this group.
        String group = await("the database and the metadata survive a region", this::spreadGroup);
        log.accept("the database is in group " + group);
        Workload redis = new Workload(
                new ClusterConnector(cluster),
                recorder,
                Workload.Settings.standard(seed).slowedDown(SLOWDOWN));
        try (QueueWorkload queue = new QueueWorkload(cluster, api, Map.of("survive", "region"), seed, log);
                TopicWorkload topic = new TopicWorkload(kafka, "topic", seed, out, log)) {
            try {
                queue.hostWorkflows(Distribution.root(), out);
                queue.slowDown(SLOWDOWN);
                topic.slowDown(SLOWDOWN);
                topic.start();
                queue.start();
                redis.start();
                cluster.infrastructure().network().setLatency(layout.crossRegionRoutes(), FAR);
                injectOutages(group, duration, queue, topic);
                redis.stop();
                verdicts.putAll(topic.finish());
                queue.drainAndCheck().forEach((check, verdict) -> verdicts.put("queue " + check, verdict));
            } finally {
                redis.stop();
                verdicts.put("queue clients", queue.finish(out.resolve("queue.jsonl")));
            }
        } finally {
            verdicts.putAll(Checks.ofFinished(redis, recorder, out, log));
        }
        verdicts.put(
                "coverage",
                Coverage.check(duration, List.of(), recorder.operations(), redis.restOperations(), injected));
    }

    /** The configured database's group, once it and the metadata group have voters in every region. */
    private Optional<String> spreadGroup() {
        String node = layout.nodes().getFirst();
        Operator.Response databases = operator.send(node, "databases");
        List<String> groups =
                databases.rows().findValuesAsText("group").stream().distinct().toList();
        Operator.Response members = operator.send(node, "topology");
        boolean isSettled = groups.size() == 1 && !(databases.message() + members.message()).contains("in progress");
        return groups.stream()
                .findFirst()
                .filter(group -> isSettled
                        && isSpread(members.voters(group))
                        && isSpread(members.voters(Collections.min(layout.groups()))));
    }

    private boolean isSpread(List<String> voters) {
        return voters.stream()
                .map(layout::regionOf)
                .toList()
                .containsAll(layout.regions().keySet());
    }

    /** Injects each fault into the leader's region, and then more until the duration has elapsed, some elsewhere. */
    private void injectOutages(String group, Duration duration, QueueWorkload queue, TopicWorkload topic) {
        Random random = new Random(seed);
        List<RegionFault> faults = new ArrayList<>(List.of(RegionFault.values()));
        Collections.shuffle(faults, random);
        List<String> regions = List.copyOf(layout.regions().keySet());
        verdicts.put("peace", awaitProgress(regions, queue, topic));
        long deadline = System.nanoTime() + duration.toNanos();
        for (int round = 0; round < faults.size() || System.nanoTime() - deadline < 0; round++) {
            String leader = await("all nodes know the leader", () -> Roles.agreedLeaderOf(cluster, group));
            String region = round < faults.size() || random.nextBoolean()
                    ? layout.regionOf(leader)
                    : regions.get(random.nextInt(regions.size()));
            RegionFault fault = faults.get(round % faults.size());
            String name = "outage %d, %s of %s while %s leads".formatted(round, fault, region, leader);
            log.accept(name);
            injected.add(new Injection(fault.toString(), region));
            long startMillis = System.currentTimeMillis();
            Runnable heal = fault.inject(cluster, region);
            try {
                verdicts.put(
                        name,
                        awaitProgress(
                                regions.stream()
                                        .filter(other -> !other.equals(region))
                                        .toList(),
                                queue,
                                topic));
            } finally {
                heal.run();
            }
            log.accept(region + " comes back");
            awaitWrites(regions);
            queue.recordFault(fault == RegionFault.KILL ? Incident.Type.KILL : Incident.Type.CUT, name, startMillis);
        }
    }

    /** Waits until every kind of client has completed new work in these regions. */
    private Verdict awaitProgress(List<String> regions, QueueWorkload queue, TopicWorkload topic) {
        long startMillis = System.currentTimeMillis();
        awaitWrites(regions);
        // Counting from here excludes the replies and messages that were in flight when a fault began.
        long sinceMillis = System.currentTimeMillis();
        long sinceNanos = System.nanoTime();
        List<String> slowest = awaitNone(() -> {
            List<Operation> history = recorder.operations();
            List<String> stalled = new ArrayList<>(queue.stalledSince(sinceMillis));
            stalled.addAll(topic.stalledSince(sinceNanos, regions));
            Stream.of(Progress.values()).forEach(kind -> stalled.addAll(kind.stalled(history, sinceNanos, regions)));
            return stalled;
        });
        String summary = "writes succeeded in %s after %d ms, and all kinds of clients after %d ms, last %s"
                .formatted(regions, sinceMillis - startMillis, System.currentTimeMillis() - startMillis, slowest);
        log.accept(summary);
        return new Verdict.Holds(summary);
    }

    private void awaitWrites(List<String> regions) {
        long sinceNanos = System.nanoTime();
        var _ = awaitNone(() -> Progress.WRITE.stalled(recorder.operations(), sinceNanos, regions));
    }

    /** Waits until no client is stalled, and returns the last ones that were. */
    private List<String> awaitNone(Supplier<List<String>> stalled) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        List<String> last = List.of();
        for (List<String> now = stalled.get(); !now.isEmpty(); now = stalled.get()) {
            if (System.nanoTime() - deadline > 0) {
                throw new RecoveryException(
                        "no progress within %s: %s; the outages were %s".formatted(TIMEOUT, now, injected));
            }
            if (now.size() <= LOGGED_MAX && !now.equals(last)) {
                log.accept("    waiting for " + now);
            }
            last = now;
            LockSupport.parkNanos(POLL.toNanos());
        }
        return last;
    }

    private static String await(String what, Supplier<Optional<String>> query) {
        List<String> found = new ArrayList<>();
        if (!Await.holdsWithin(TIMEOUT, POLL, () -> query.get().map(found::add).isPresent())) {
            throw new RecoveryException("timed out after " + TIMEOUT + ": " + what);
        }
        return found.getFirst();
    }
}
