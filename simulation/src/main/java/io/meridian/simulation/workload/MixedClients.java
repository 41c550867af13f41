// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.Checks;
import io.meridian.chaos.check.Expiry;
import io.meridian.chaos.client.Answer;
import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Recorder;
import io.meridian.chaos.history.Result;
import io.meridian.chaos.workload.Usage;
import io.meridian.chaos.workload.Workload;
import io.meridian.simulation.check.History;
import io.meridian.simulation.check.ReplicaWatch;
import io.meridian.simulation.check.WriteCheck;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Edge;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.plan.Clients;
import io.meridian.simulation.plan.Plan;
import io.meridian.simulation.plan.Tuning;
import io.meridian.simulation.runtime.Scheduler;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Runs the clients and the checks of the chaos tests on one database, once for each epoch.
 *
 * <p>An epoch ends when any group continues after a failover, or has its data restored. The next begins once the
 * cluster has settled. It has new keys, and each of its sessions starts with a token that names that failover. Its
 * clients may therefore use any node, also one that has missed the failover.
 */
final class MixedClients {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(3);
    private static final long SETTLING_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** These need the final reads, which an epoch that has ended lacks. */
    private static final Set<String> FINAL_CHECKS = Set.of("exactly once", "queues");

    private final Cluster cluster;
    private final Scheduler scheduler;
    private final History history;
    private final ReplicaWatch replicas;
    private final Database database;
    private final Pace pace;
    private final Optional<Edge> edge;
    private final Expiry.Tolerance tolerance;
    private final List<Epoch> epochs = new ArrayList<>();

    /** @param breaks how many the history had when it began */
    private record Epoch(Workload workload, Recorder recorder, int breaks) {}

    MixedClients(Cluster cluster, History history, ReplicaWatch replicas, Database database, Plan plan, Pace pace) {
        this.pace = pace;
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        this.history = history;
        this.replicas = replicas;
        this.database = database;
        this.edge = plan.clients().contains(Clients.EDGE) ? Optional.of(new Edge(cluster)) : Optional.empty();
        this.tolerance = toleranceOf(plan, cluster);
    }

    /** The exceptions in the consistency guide. */
    private static Expiry.Tolerance toleranceOf(Plan plan, Cluster cluster) {
        Duration any = Duration.ofDays(1);
        long skews = plan.steps().stream()
                .filter(step -> step.action() == Action.CLOCK_SKEW)
                .count();
        if (skews > 1
                || (skews == 1
                        && plan.steps().stream().anyMatch(step -> step.action().hindersNodes()))
                || (skews == 1 && cluster.machines().size() < 3)) {
            return new Expiry.Tolerance(any, any);
        }
        return new Expiry.Tolerance(
                cluster.configuration().evicts() ? any : Duration.ofMillis(400), Duration.ofSeconds(1));
    }

    /** Runs until the condition holds, and returns once all clients have stopped. */
    void run(BooleanSupplier isStopped) {
        List<Thread> stopping = new ArrayList<>();
        while (!isStopped.getAsBoolean()) {
            int breaks = history.breaksNanos().size();
            Optional<String> token = breaks == 0 ? Optional.of("") : tokenOfSettledCluster();
            // Of two failovers that exclude each other, either may still be undone.
            if (token.isPresent() && breaks == history.breaksNanos().size() && history.failovers() <= 1) {
                Workload workload = begin(token.get(), breaks);
                var _ = scheduler.await(
                        () -> isStopped.getAsBoolean() || history.breaksNanos().size() > breaks, Duration.ofDays(1));
                stopping.add(Thread.ofVirtual().start(() -> stop(workload)));
            } else {
                scheduler.sleep(300);
            }
        }
        var _ = scheduler.await(() -> stopping.stream().noneMatch(Thread::isAlive), Duration.ofDays(1));
    }

    private static void stop(Workload workload) {
        try {
            workload.stop();
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }

    private Optional<String> tokenOfSettledCluster() {
        Machine node = cluster.anyServing();
        boolean isSettled = cluster.topology()
                .filter(now -> !now.isChanging() && now.move().isEmpty() && replicas.haveBegunEpochs(now))
                .filter(now -> node.isServing()
                        && node.node().orElseThrow().serving().topology().equals(now))
                .isPresent();
        if (!isSettled || scheduler.nowNanos() - history.breaksNanos().getLast() < SETTLING_NANOS) {
            return Optional.empty();
        }
        try (Session session = new Session(cluster, history, database, node, Level.SESSION, REPLY_TIMEOUT)) {
            return session.isHealthy()
                            && session.call("SET", "probe", "1") instanceof Answer.Value
                            && session.call("MERIDIAN", "TOKEN") instanceof Answer.Value(String token)
                    ? Optional.of(token)
                    : Optional.empty();
        } catch (ConnectException _) {
            return Optional.empty();
        }
    }

    private Workload begin(String token, int breaks) {
        Tuning tuning = cluster.tuning();
        Set<Usage> usages = EnumSet.of(Usage.SINGLE_CALLS);
        Stream.of(Usage.values())
                .filter(usage -> !tuning.isRarely("without " + usage, 3))
                .forEach(usages::add);
        if (tolerance.early().toSeconds() > 0) {
            usages.removeAll(List.of(Usage.LOCKS, Usage.RATE_LIMITS));
        }
        String prefix = "e" + epochs.size() + ":";
        cluster.timeline().add("clients begin to use the keys " + prefix + "* of " + database);
        Recorder recorder = new Recorder(scheduler::nowNanos, 100_000);
        Duration pause = Duration.ofMillis(tuning.oneOf("pause of mixed clients", List.of(200, 100, 400)));
        Workload workload = new Workload(
                new SimulatedConnector(cluster, database, edge, token, pace),
                recorder,
                new Workload.Settings(scheduler.random().nextLong(), 2, pause, REPLY_TIMEOUT, 1, 80, prefix, usages));
        epochs.add(new Epoch(workload, recorder, breaks));
        workload.start();
        return workload;
    }

    /**
     * A node that is learning of a failover may deliver a message, and still answer an eventual read from an old group.
     */
    private static Operation withoutReadOfSubscriber(Operation operation) {
        return operation.call() instanceof Call.Receive
                        && operation.result() instanceof Result.Elements(List<String> parts)
                ? operation.withResult(new Result.Elements(parts.subList(0, 2)))
                : operation;
    }

    /** An edge reports the first group of a session's token, which after a move may be the old one. */
    private boolean hasPosition(Operation operation) {
        return !replicas.hasReusedName()
                && (replicas.moveStepsNanos().isEmpty()
                        || !operation.place().node().equals(Edge.NAME));
    }

    /** Checks each epoch in a cluster that has recovered. */
    void check() {
        List<Long> breaks = history.breaksNanos();
        for (Epoch epoch : epochs) {
            if (!epoch.workload().problems().isEmpty()) {
                throw Invariant.SIMULATOR.violated(
                        String.join("\n", epoch.workload().problems()));
            }
            boolean hasEnded = epoch.breaks() < breaks.size() || !database.exists();
            long endNanos = epoch.breaks() < breaks.size() ? breaks.get(epoch.breaks()) : Long.MAX_VALUE;
            if (!hasEnded) {
                try {
                    var _ = epoch.workload().finalReads();
                } catch (IllegalStateException failed) {
                    throw Invariant.LIVENESS.violated(String.valueOf(failed.getMessage()));
                }
            }
            Stream<Operation> operations = epoch.recorder().operations().stream()
                    .map(operation -> hasPosition(operation) ? operation : operation.withoutPosition())
                    .map(operation -> epoch.breaks() > 0 ? withoutReadOfSubscriber(operation) : operation);
            Checks.of(WriteCheck.before(endNanos, operations), tolerance).forEach((name, verdict) -> {
                if (!hasEnded || !FINAL_CHECKS.contains(name)) {
                    WriteCheck.require(verdict);
                }
            });
        }
    }
}
