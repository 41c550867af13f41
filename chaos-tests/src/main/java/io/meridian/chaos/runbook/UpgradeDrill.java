// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.runbook;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.cluster.Builds;
import io.meridian.chaos.cluster.Builds.Build;
import io.meridian.chaos.cluster.Cluster;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.queue.QueueWorkload;
import io.meridian.chaos.tenants.ManagementClient;
import io.meridian.chaos.topics.KafkaClients;
import io.meridian.chaos.topics.TopicWorkload;
import io.meridian.chaos.workload.Appenders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Upgrades with the feature level pinned as the manual advises, rolls back, and upgrades again so that the level
 * rises. A queue and a topic are in use throughout, if the earlier version has them.
 */
final class UpgradeDrill implements Drill {
    /** Frequent snapshots, so that each version starts from one that the other has written. */
    private static final String RAFT = "raft: {snapshot-interval: 5s";

    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(2);

    /** At their full rates the three workloads saturate two cores, and a node then needs over a minute to start. */
    private static final int SLOWDOWN = 5;

    private record Services(ManagementClient api, KafkaClients kafka) {}

    private final Path root;
    private final long seed;
    private final Map<String, Verdict> verdicts = new LinkedHashMap<>();
    private @Nullable Services services;

    UpgradeDrill(Path root, long seed) {
        this.root = root;
        this.seed = seed;
    }

    @Override
    public boolean needsAnotherRegion() {
        return true;
    }

    @Override
    public boolean allowsSpareNode() {
        return false;
    }

    @Override
    public void prepare(Deployment deployment) throws IOException {
        ProcessCluster cluster = deployment.cluster();
        deployment.configure(RAFT + "}");
        Map<String, String> plain = new HashMap<>();
        for (String node : deployment.members()) {
            plain.put(node, Files.readString(cluster.configurationFile(node)));
        }
        Services both = new Services(QueueWorkload.configure(cluster, deployment.folder()), new KafkaClients(cluster));
        Cluster.Exit check = cluster.run(deployment.members().getFirst(), COMMAND_TIMEOUT, "config", "check");
        if (check.status() == 0) {
            services = both;
            return;
        }
        deployment.log(
                "leaving out the queue and topics, whose settings the earlier version rejects: " + check.output());
        for (String node : deployment.members()) {
            deployment.configure(node, yaml -> plain.getOrDefault(node, yaml));
        }
    }

    @Override
    public void run(Deployment deployment, Appenders clients) throws IOException {
        if (services == null) {
            upgrade(deployment, clients, deployment::restart);
            return;
        }
        Path out = deployment.folder();
        try (QueueWorkload queue =
                        new QueueWorkload(deployment.cluster(), services.api(), Map.of(), seed, deployment::log);
                TopicWorkload topic = new TopicWorkload(services.kafka(), "topic", seed, out, deployment::log)) {
            try {
                queue.hostWorkflows(root, out);
                clients.slowDown(SLOWDOWN);
                topic.slowDown(SLOWDOWN);
                queue.slowDown(SLOWDOWN);
                topic.start();
                queue.start();
                upgrade(deployment, clients, node -> {
                    queue.whileRestarting(node, () -> deployment.restart(node));
                    topic.awaitProducers(deployment.cluster().layout().regions().keySet());
                });
                queue.drainAndCheck().forEach((check, verdict) -> verdicts.put("queue " + check, verdict));
                verdicts.putAll(topic.finish());
            } finally {
                verdicts.put("queue clients", queue.finish(out.resolve("queue.jsonl")));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RecoveryException("the upgrade was interrupted");
        }
    }

    @Override
    public Map<String, Verdict> furtherVerdicts() {
        return verdicts;
    }

    private void upgrade(Deployment deployment, Appenders clients, Consumer<String> restart) throws IOException {
        Symptoms symptoms = deployment.symptoms();
        long before = Math.round(symptoms.findMetric(deployment.leader(), "meridian_group_level"));
        configureRaft(deployment, ", level-max: " + before);
        install(Build.NEXT, "is upgraded", deployment, clients, restart);
        awaitLevel(deployment, before);
        long highest = symptoms.find(
                "the new version's feature level is known",
                () -> symptoms.request(deployment.leader(), "upgrade")
                        .rows()
                        .valueStream()
                        .map(row -> row.path("knows").asLong())
                        .max(Long::compare));
        install(Build.THIS, "is rolled back", deployment, clients, restart);

        configureRaft(deployment, "");
        install(Build.NEXT, "is upgraded without raft.level-max", deployment, clients, restart);
        awaitLevel(deployment, highest);
        // One more restart reads a snapshot and a log of the new level.
        restart.accept(deployment.leader());
        verdicts.put(
                "feature level",
                new Verdict.Holds("stayed at %d until the rollback, and then reached %d".formatted(before, highest)));
    }

    /** Each node reads this at its next start. */
    private static void configureRaft(Deployment deployment, String more) throws IOException {
        for (String node : deployment.members()) {
            deployment.configure(node, yaml -> yaml.replaceFirst("(?m)^raft: .*$", RAFT + more + "}"));
        }
    }

    private static void install(
            Build build, String what, Deployment deployment, Appenders clients, Consumer<String> restart) {
        Builds builds = deployment.cluster().infrastructure().builds().orElseThrow();
        for (String node : deployment.members()) {
            deployment.log(node + " " + what);
            builds.install(node, build);
            restart.accept(node);
            deployment.awaitWrites(clients, deployment.members());
        }
    }

    private static void awaitLevel(Deployment deployment, long level) {
        Symptoms symptoms = deployment.symptoms();
        for (String node : deployment.members()) {
            symptoms.await(
                    "all groups on " + node + " are at feature level " + level,
                    () -> symptoms.observe(levels(symptoms, node)).equals(List.of((double) level)));
        }
    }

    private static List<Double> levels(Symptoms symptoms, String node) {
        return symptoms.get(node, "/metrics").stream()
                .flatMap(response -> response.body().lines())
                .filter(line -> line.startsWith("meridian_group_level{"))
                .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
                .distinct()
                .toList();
    }
}
