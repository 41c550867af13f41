// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.step;

import io.meridian.simulation.check.Activities;
import io.meridian.simulation.check.Activities.Effect;
import io.meridian.simulation.check.History;
import io.meridian.simulation.check.LostWrites;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.operator.Admin;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Loses a region, and follows the runbook "A lost region". */
final class FailoverStep {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final int DRY_RUNS_MAX = 10;
    private static final int PARTIAL_RETURN_MILLIS_MAX = 8_000;

    /** A failover waits three seconds for the reports of the lost nodes, and then takes about one more. */
    private static final int EARLY_RETURN_MILLIS_MAX = 4_000;

    /** A fault may still hinder a node this long after its end, for example because the node is starting. */
    private static final long FAULT_AFTERMATH_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Cluster cluster;
    private final Scheduler scheduler;
    private final Admin admin;
    private final History history;
    private final Activities activities;
    private final Faults faults;
    private Optional<Machine> lostNode = Optional.empty();

    FailoverStep(Cluster cluster, Admin admin, History history, Activities activities, Faults faults) {
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        this.admin = admin;
        this.history = history;
        this.activities = activities;
        this.faults = faults;
    }

    /** A node of the region that is lost at the moment. */
    Optional<Machine> lostNode() {
        return lostNode;
    }

    /** @param keepsRunning whether the region must only be cut off, because other steps operate it */
    Effect perform(Attempt attempt, boolean keepsRunning) {
        String lost = attempt.target().region();
        List<String> others = cluster.regions().stream()
                .filter(region -> !region.equals(lost))
                .toList();
        // A region that is cut off knows least, and its operator has the best reason to fail over.
        Optional<String> home =
                others.stream().filter(faults::isIsolated).findFirst().or(() -> attempt.anyOf(others.stream()));
        // "Make sure that only one person fails over."
        if (home.isEmpty() || !scheduler.await(() -> lostNode.isEmpty(), Duration.ofMinutes(2))) {
            return Effect.NONE;
        }
        attempt.activity().beginNow();
        lostNode = Optional.of(attempt.target());

        CompletableFuture<String> returned = new CompletableFuture<>();
        Runnable comeBack = lose(lost, attempt.random().nextInt(keepsRunning ? 1 : 3));
        var _ = returned.thenAccept(when -> {
            cluster.timeline().add("region " + lost + " returns " + when);
            comeBack.run();
        });
        boolean returnsEarly = attempt.random().nextInt(5) == 0;
        boolean hasBegun = failOver(lost, home.get(), () -> {
            if (returnsEarly) {
                var _ = returned.completeOnTimeout(
                        "during its failover",
                        attempt.random().nextInt(EARLY_RETURN_MILLIS_MAX),
                        TimeUnit.MILLISECONDS);
            }
        });
        scheduler.sleep(attempt.step().millis() / 2);
        if (!returned.isDone()
                && cluster.regions().size() > 2
                && attempt.random().nextBoolean()) {
            String last = attempt.anyOf(cluster.regions().stream().filter(region -> !region.equals(lost)))
                    .orElseThrow();
            Runnable reconnect = faults.separate(lost, last);
            returned.complete("without its links to " + last);
            scheduler.sleep(attempt.random().nextInt(PARTIAL_RETURN_MILLIS_MAX));
            cluster.timeline().add("region " + lost + " reaches " + last + " again");
            reconnect.run();
        }
        returned.complete("after the operator has finished");
        lostNode = Optional.empty();
        // Lets a replay that follows find the lost writes.
        var _ = scheduler.await(
                () -> !hasBegun
                        || cluster.machinesOf(lost).stream()
                                .anyMatch(node -> !LostWrites.foldersOf(node).isEmpty()),
                Duration.ofSeconds(4));
        return hasBegun ? Effect.DONE : Effect.NONE;
    }

    private Runnable lose(String region, int how) {
        List<Machine> machines = cluster.machinesOf(region);
        cluster.timeline()
                .add("region " + region + " "
                        + List.of("is cut off", "loses power", "crashes").get(how));
        if (how == 0) {
            return faults.isolate(host -> host.region().equals(region));
        }
        if (how == 1) {
            return faults.cutPower(machines);
        }
        machines.forEach(Machine::hold);
        return () -> machines.forEach(Machine::release);
    }

    private boolean failOver(String lost, String home, Runnable onConfirmation) {
        String command = "failover from=" + lost + " to=" + home;
        for (int attempt = 0; attempt < DRY_RUNS_MAX; attempt++) {
            scheduler.sleep(attempt > 0 ? 1_000 : cluster.isOperatorHasty() ? 0 : 3_000);
            long sinceNanos = scheduler.nowNanos()
                    - FAULT_AFTERMATH_NANOS
                    - faults.healingTime().toNanos();
            Machine node = respondingNodeOf(home).orElse(null);
            Admin.Reply dryRun = node == null ? null : admin.run(node, command + " dry-run", PATIENCE);
            if (node == null || dryRun == null || !dryRun.isDone()) {
                continue;
            }
            if (dryRun.rows().isEmpty()) {
                return false;
            }
            // The operator accepts "RECORDS MAY BE LOST", because the region returns with them.
            if (dryRun.message().contains("THEY ARE LOST")) {
                if (!history.hasFailover() && !isDegraded(lost, sinceNanos)) {
                    throw Invariant.LAST_COPY.violated("only region " + lost + " is lost, and " + dryRun.message());
                }
                // "Wait for the region if you can."
                return false;
            }
            history.beginFailover();
            onConfirmation.run();
            Admin.Reply reply = admin.run(node, command + " accept-loss", PATIENCE);
            if (!reply.isDone() || isDegraded(lost, sinceNanos)) {
                history.degradeFailover();
            }
            return reply.hasBegun();
        }
        return false;
    }

    /** "Choose a new home in which two of three nodes respond, or every node if it has fewer." */
    private Optional<Machine> respondingNodeOf(String region) {
        List<Machine> members =
                cluster.machinesOf(region).stream().filter(cluster::isMember).toList();
        List<Machine> up = members.stream().filter(Machine::isServing).toList();
        return up.stream().findFirst().filter(_ -> 2 * up.size() > members.size());
    }

    /** Whether more than the region has failed. */
    private boolean isDegraded(String lost, long sinceNanos) {
        return faults.hasLostCopy()
                || activities.hasFaultsOutside(lost, sinceNanos)
                || activities.hasHappened(Action.RESTORE_CLUSTER)
                || cluster.machines().stream()
                        .anyMatch(node -> node.hasDiskErrors() && !node.region().equals(lost));
    }
}
