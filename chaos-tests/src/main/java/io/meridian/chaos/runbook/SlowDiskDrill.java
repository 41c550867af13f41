// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.runbook;

import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.workload.Appenders;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The leader's disk is throttled, and for a while a follower's too. Then the next leader's disk hangs. */
final class SlowDiskDrill implements Drill {
    private static final int WRITES_PER_SECOND = 5;
    private static final double SLOW_SECONDS = 0.1;
    private static final int SAMPLES = 5;
    /** Twice the time that a node needs to report a hanging disk. */
    private static final Duration STALL = Duration.ofSeconds(9);

    private final String syncs;
    private final String commits;
    private final String slowFinding;
    private final Runbook.Command transferLeader;
    private final String hangs;
    private final String hanging;
    private final String hangFinding;
    private final String works;

    SlowDiskDrill(Runbook runbook) {
        syncs = runbook.quote("meridian_disk_wal_fsync_duration_seconds");
        commits = runbook.quote("meridian_group_commit_seconds");
        slowFinding = runbook.quote("disk-slow");
        transferLeader = runbook.command("bin/meridian admin transfer-leader", "/etc/meridian/us-east-1.yaml");
        hangs = runbook.quote("the disk of … hangs");
        hanging = runbook.quote("meridian_disk_hanging");
        hangFinding = runbook.quote("disk-hangs");
        works = runbook.quote("the disk of … works again");
    }

    @Override
    public void prepare(Deployment deployment) {
        deployment.devices();
    }

    @Override
    public void run(Deployment deployment, Appenders clients) throws IOException {
        Symptoms symptoms = deployment.symptoms();

        String slow = deployment.leader();
        String other = deployment.followers().getFirst();
        try (Closeable _ = throttle(deployment, slow)) {
            symptoms.awaitFinding(other, slowFinding, slow);
            awaitMean(symptoms, slow, syncs, true);
            awaitMean(symptoms, other, syncs, false);
            awaitMean(symptoms, slow, commits, false);
            try (Closeable _ = throttle(deployment, other)) {
                awaitMean(symptoms, slow, commits, true);
            }

            deployment.shell(transferLeader.line(
                    deployment.cluster().configurationFile(slow).getFileName()));

            symptoms.await("another node leads", () -> !deployment.leader().equals(slow));
            awaitMean(symptoms, deployment.leader(), commits, false);
        }
        symptoms.awaitNoFinding(slow, slowFinding);
        hang(deployment, clients, deployment.leader());
    }

    private static Closeable throttle(Deployment deployment, String node) throws IOException {
        return deployment
                .devices()
                .throttle(node, deployment.cluster().process(node), WRITES_PER_SECOND)
                .orElseThrow(() -> new UnsupportedException("a slow disk: no control group can limit writes"));
    }

    private void hang(Deployment deployment, Appenders clients, String node) {
        Symptoms symptoms = deployment.symptoms();
        List<String> others = deployment.followers();
        CompletableFuture<Void> stall =
                CompletableFuture.runAsync(() -> deployment.devices().stall(node, STALL), Thread::startVirtualThread);
        try {
            symptoms.awaitLog(node, hangs);
            symptoms.awaitMetric(node, hanging, "is 1", value -> value == 1);
            deployment.awaitWrites(clients, others);
        } finally {
            stall.join();
        }
        symptoms.awaitLog(node, works);
        symptoms.awaitMetric(node, hanging, "is 0", value -> value == 0);
        symptoms.awaitFinding(node, hangFinding, node);
        if (deployment.leader().equals(node)) {
            throw new RecoveryException(node + " still leads after its disk hung");
        }
    }

    /** Waits until the mean of a histogram's new samples is slow, or fast. */
    private static void awaitMean(Symptoms symptoms, String node, String histogram, boolean isSlow) {
        double countBefore = symptoms.findMetric(node, histogram + "_count");
        double sumBefore = symptoms.findMetric(node, histogram + "_sum");
        symptoms.await(histogram + " of " + node + (isSlow ? " is high" : " is low"), () -> {
            double count = symptoms.metric(node, histogram + "_count") - countBefore;
            double mean = symptoms.observe((symptoms.metric(node, histogram + "_sum") - sumBefore) / count);
            return count >= SAMPLES && (isSlow ? mean > SLOW_SECONDS : mean < SLOW_SECONDS);
        });
    }
}
