// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.cluster.ClusterLayout;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.Fault;
import io.meridian.chaos.fault.FaultTable;
import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.queue.QueueWorkload;
import io.meridian.chaos.tenants.ManagementClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A run in which a database's queue delivers messages through graceful operations, faults, moves and a restore.
 *
 * <p>Writes {@code queue.jsonl} and {@code report.txt} to its folder.
 */
record QueueScenario(ProcessCluster cluster, long seed, Consumer<String> log) {
    /** Two groups, between which the database moves. */
    static final ClusterLayout LAYOUT = ClusterLayout.of(3, 0).withSecondGroup();

    private static final List<String> FAULT_PREFIXES = List.of("kill", "pause", "cut", "hand over");

    /** Takes a cluster of {@link #LAYOUT} that has not been started. The caller closes it. */
    QueueScenario {
        log = new TimedLog(log);
    }

    List<Fault> faults() {
        return FaultTable.of(cluster).stream()
                .filter(fault -> FAULT_PREFIXES.stream().anyMatch(fault.name()::startsWith))
                .toList();
    }

    Report run(List<Fault> faults, Duration faultDuration, Path out) throws IOException, InterruptedException {
        ManagementClient api = QueueWorkload.configure(cluster, out);
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        Nodes nodes = new Nodes(cluster);
        cluster.start();
        Verdict start = nodes.awaitReady();
        verdicts.put("start", start);
        if (!start.isBroken()) {
            try (QueueWorkload workload = new QueueWorkload(cluster, api, Map.of(), seed, log)) {
                workload.hostWorkflows(Distribution.root(), out);
                try {
                    workload.operateGracefully();
                    verdicts.put("faults", workload.injectFaults(faults, faultDuration));
                    workload.backUpAndRestore();
                    verdicts.putAll(workload.check());
                } finally {
                    verdicts.put("harness", workload.finish(out.resolve("queue.jsonl")));
                }
            } catch (RecoveryException broken) {
                verdicts.put("healing", new Verdict.Broken(String.valueOf(broken.getMessage())));
            }
        }
        verdicts.put("processes", nodes.checkNoUnexpectedExit());
        Report report = new Report(verdicts);
        Files.writeString(out.resolve("report.txt"), "seed " + seed + "\n" + report.describe());
        return report;
    }
}
