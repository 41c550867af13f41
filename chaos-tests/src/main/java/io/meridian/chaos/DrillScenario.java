// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.cluster.Builds.Build;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.runbook.Deployment;
import io.meridian.chaos.runbook.Drill;
import io.meridian.chaos.workload.Appenders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import redis.clients.jedis.exceptions.JedisException;

/** Runs drills one after another on one cluster, each under its own checked workload. */
final class DrillScenario {
    private final ProcessCluster cluster;
    private final Deployment deployment;
    private final Consumer<String> log;
    private final Map<String, Verdict> verdicts = new LinkedHashMap<>();

    private DrillScenario(ProcessCluster cluster, Deployment deployment, Consumer<String> log) {
        this.cluster = cluster;
        this.deployment = deployment;
        this.log = log;
    }

    /**
     * Creates a cluster, runs the drills, and writes {@code report.txt} to the folder.
     *
     * @param distributions two builds for an upgrade drill, otherwise empty
     */
    static Report run(
            Map<String, Drill> drills,
            Path launcher,
            Map<Build, Path> distributions,
            Path folder,
            Consumer<String> output)
            throws IOException {
        Consumer<String> log = new TimedLog(output);
        try (ProcessCluster cluster =
                new ProcessCluster(Deployment.layout(drills.values()), launcher, distributions, folder)) {
            Report report = new DrillScenario(cluster, new Deployment(cluster, launcher, folder, log), log).run(drills);
            Files.writeString(folder.resolve("report.txt"), report.describe());
            return report;
        }
    }

    private Report run(Map<String, Drill> drills) throws IOException {
        Map<String, Drill> supported = prepare(drills);
        log.accept("starting " + deployment.members());
        deployment.members().forEach(cluster::start);
        Verdict start = nodes().awaitReady();
        verdicts.put("start", start);
        boolean isHealthy = !start.isBroken() && becomesHealthy();
        for (Map.Entry<String, Drill> drill : supported.entrySet()) {
            Verdict verdict = isHealthy
                    ? run(drill.getKey(), drill.getValue())
                    : new Verdict.Undecided("the cluster was unhealthy before the drill");
            log.accept(drill.getKey() + ": " + verdict);
            verdicts.put(drill.getKey(), verdict);
            verdicts.putAll(drill.getValue().furtherVerdicts());
            isHealthy = isHealthy && (verdict instanceof Verdict.Holds || becomesHealthy());
        }
        verdicts.put("processes", nodes().checkNoUnexpectedExit());
        return new Report(verdicts);
    }

    /** Prepares the drills, and returns those that this machine supports. */
    private Map<String, Drill> prepare(Map<String, Drill> drills) throws IOException {
        Map<String, Drill> supported = new LinkedHashMap<>();
        for (Map.Entry<String, Drill> drill : drills.entrySet()) {
            try {
                drill.getValue().prepare(deployment);
                supported.put(drill.getKey(), drill.getValue());
            } catch (Drill.UnsupportedException impossible) {
                verdicts.put(drill.getKey(), new Verdict.Undecided(String.valueOf(impossible.getMessage())));
            }
        }
        return supported;
    }

    private boolean becomesHealthy() {
        try {
            deployment.symptoms().awaitHealthy(deployment.members().getFirst());
            return true;
        } catch (RecoveryException unhealthy) {
            verdicts.put("health", new Verdict.Broken(String.valueOf(unhealthy.getMessage())));
            return false;
        }
    }

    private Verdict run(String name, Drill drill) throws IOException {
        log.accept(name);
        String key = "drill:" + name;
        long startNanos = System.nanoTime();
        deployment.symptoms().skipExistingLogs();
        Appenders clients = new Appenders(cluster, key);
        try {
            try (clients) {
                deployment.awaitWrites(clients, deployment.members());
                drill.run(deployment, clients);
                deployment.symptoms().awaitHealthy(deployment.members().getFirst());
                deployment.awaitWrites(clients, deployment.members());
            }
            Verdict digests = nodes().checkDigests();
            Verdict writeCheck = drill.check(clients, deployment.read(key), startNanos);
            return digests instanceof Verdict.Holds ? writeCheck : Verdict.all("", List.of(digests, writeCheck));
        } catch (RecoveryException | JedisException broken) {
            return new Verdict.Broken(String.valueOf(broken.getMessage()));
        } catch (Drill.UnsupportedException impossible) {
            return new Verdict.Undecided(String.valueOf(impossible.getMessage()));
        }
    }

    private Nodes nodes() {
        return new Nodes(cluster, deployment.members());
    }
}
