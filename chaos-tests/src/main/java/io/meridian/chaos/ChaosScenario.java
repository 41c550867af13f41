// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.cluster.Cluster;
import io.meridian.chaos.edge.Edges;
import io.meridian.chaos.fault.AdminWorkload;
import io.meridian.chaos.fault.Fault;
import io.meridian.chaos.fault.FaultScheduler;
import io.meridian.chaos.fault.FaultTable;
import io.meridian.chaos.fault.Injection;
import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.fault.Roles;
import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Recorder;
import io.meridian.chaos.topics.KafkaClients;
import io.meridian.chaos.topics.TopicWorkload;
import io.meridian.chaos.workload.ClusterConnector;
import io.meridian.chaos.workload.Workload;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * One chaos run: starts a cluster, runs the workload without and then with faults, heals, and checks the history.
 *
 * <p>Writes {@code history.jsonl}, {@code report.txt} and, with a topic, {@code topic.jsonl} to its folder.
 */
public final class ChaosScenario {

    /**
     * The parameters of a run.
     *
     * @param faultDuration how long faults are injected
     * @param out the folder for the history and the report
     * @param faults the faults to draw from, see {@link FaultTable}
     * @param awaited the faults that must be injected at least once; the run is extended by a few minutes at most
     * @param hasLateVoter whether to bootstrap as in {@link LateVoter}, which needs three voters and mounted disks
     */
    public record Settings(
            Duration faultDuration,
            long seed,
            Path out,
            List<Fault> faults,
            List<Fault> awaited,
            boolean hasLateVoter) {}

    private static final boolean CI = "true".equals(System.getenv("CI"));
    private static final Duration BASELINE_DURATION = Duration.ofSeconds(3);
    private static final int BASELINE_ATTEMPTS = 10;
    private static final int OVERLOAD_PER_PROCESSOR = 2;

    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);

    /** Enough for an hour at the usual rate; takes about a gigabyte. */
    static final int OPERATIONS_MAX = 3_000_000;

    private static final int OPERATIONS_AFTER_HEALING = 200;

    private final Cluster cluster;
    private final Nodes nodes;
    private final Optional<AdminWorkload> changes;
    private final Optional<KafkaClients> kafka;
    private final Optional<Edges> edges;
    private final Settings settings;
    private final Consumer<String> log;
    private final Recorder recorder = new Recorder(System::nanoTime, OPERATIONS_MAX);
    private final Map<String, Verdict> verdicts = new LinkedHashMap<>();

    /** Takes a cluster that has not been started. The caller closes it. */
    public ChaosScenario(Cluster cluster, Settings settings, Consumer<String> log) {
        this(cluster, settings, Optional.empty(), Optional.empty(), Optional.empty(), log);
    }

    /** Also runs any of admin operations, the clients of a topic and edge nodes, for as long as faults are injected. */
    ChaosScenario(
            Cluster cluster,
            Settings settings,
            Optional<AdminWorkload> changes,
            Optional<KafkaClients> kafka,
            Optional<Edges> edges,
            Consumer<String> log) {
        this.cluster = cluster;
        this.nodes = new Nodes(cluster);
        this.changes = changes;
        this.kafka = kafka;
        this.edges = edges;
        this.settings = settings;
        this.log = new TimedLog(log);
    }

    /** Runs the scenario. Blocks somewhat longer than the configured duration. */
    public Report run() throws IOException, InterruptedException {
        Files.createDirectories(settings.out());
        missingFeatures().forEach(what -> log("this machine cannot provide " + what));
        if (CI) {
            verdicts.put("machine", checkTools());
        }
        if (startCluster()) {
            runWorkload();
        }
        verdicts.put("processes", nodes.checkNoUnexpectedExit());
        Report report = new Report(verdicts);
        Files.writeString(settings.out().resolve("report.txt"), "seed " + settings.seed() + "\n" + report.describe());
        return report;
    }

    /** Starts the nodes, and returns whether all became ready. */
    private boolean startCluster() {
        if (settings.hasLateVoter() && cluster.layout().voters().size() == LateVoter.VOTERS) {
            cluster.infrastructure().disks().ifPresent(disks -> {
                log("one voter starts late, after another has lost its disk");
                verdicts.put("first start", LateVoter.run(cluster, disks));
            });
        }
        if (verdicts.get("first start") instanceof Verdict.Broken) {
            return false;
        }
        List<String> down = cluster.layout().nodes().stream()
                .filter(node -> cluster.state(node) == Cluster.State.DOWN)
                .toList();
        log("starting " + down);
        down.forEach(cluster::start);
        Verdict start = nodes.awaitReady();
        verdicts.put("start", start);
        if (!start.isBroken()) {
            edges.ifPresent(all -> verdicts.put("edge start", all.start()));
        }
        return !start.isBroken() && !(verdicts.get("edge start") instanceof Verdict.Broken);
    }

    /** Whether the run needs a next version: not with an operator or edges, nor if it awaits only other faults. */
    private boolean mayUpgrade() {
        return changes.isEmpty()
                && edges.isEmpty()
                && (settings.awaited().isEmpty() || settings.awaited().stream().anyMatch(Fault::isOnce));
    }

    private List<String> missingFeatures() {
        return cluster.infrastructure().missing(mayUpgrade());
    }

    /** With CI=true, no fault may be skipped for lack of a tool that could be installed or built. */
    private Verdict checkTools() {
        List<String> missing = cluster.infrastructure().missingTools(mayUpgrade());
        return missing.isEmpty()
                ? new Verdict.Holds("all tools for fault injection are available")
                : new Verdict.Broken("this machine cannot provide " + String.join("; nor ", missing));
    }

    private void runWorkload() throws IOException, InterruptedException {
        Workload workload =
                new Workload(new ClusterConnector(cluster), recorder, Workload.Settings.standard(settings.seed()));
        Roles roles = changes.map(AdminWorkload::roles).orElseGet(() -> Roles.of(cluster));
        FaultScheduler faults = new FaultScheduler(
                cluster, roles, settings.faults(), FaultScheduler.Settings.standard(settings.seed()), this::log);
        CountDownLatch never = new CountDownLatch(1);
        Optional<TopicWorkload> topics =
                kafka.map(clients -> new TopicWorkload(clients, "topic", settings.seed(), settings.out(), log));
        try (TopicWorkload _ = topics.orElse(null)) {
            workload.start();
            log("running without faults");
            verdicts.put("peace", checkBaseline());
            topics.ifPresent(TopicWorkload::start);
            changes.ifPresent(operator -> operator.start(log));
            faults.run(settings.faultDuration(), faultsToAwait(), never);
            changes.ifPresent(operator -> verdicts.put(operator.name(), operator.finish()));
            if (!settings.awaited().isEmpty()) {
                verdicts.put("awaited faults", Coverage.checkAwaited(settings.awaited(), faults.injected()));
            }
            log("healed");
            long healed = System.nanoTime();
            int before = recorder.acknowledged();
            boolean recovered = Await.holdsWithin(
                    RECOVERY_TIMEOUT,
                    () -> recorder.acknowledged() - before >= OPERATIONS_AFTER_HEALING || recorder.isFull());
            verdicts.put(
                    "recovery",
                    recovered
                            ? new Verdict.Holds("clients resumed %d ms after the last fault"
                                    .formatted((System.nanoTime() - healed) / 1_000_000))
                            : new Verdict.Broken("only %d operations succeeded within %s of healing"
                                    .formatted(recorder.acknowledged() - before, RECOVERY_TIMEOUT)));
            Duration available = Coverage.availableTime(settings.faultDuration(), faults.injected());
            if (available.compareTo(Coverage.LEADER_KILL_REQUIRED_AFTER) < 0) {
                // On a busy machine, a run this short may not have seen every kind of operation yet.
                var _ = Await.holdsWithin(
                        RECOVERY_TIMEOUT,
                        () -> !Coverage.check(
                                        settings.faultDuration(),
                                        settings.faults(),
                                        recorder.operations(),
                                        workload.restOperations(),
                                        faults.injected())
                                .isBroken());
            }
            if (topics.isPresent()) {
                // Leaves the processors to the topic's final reads.
                workload.stop();
                verdicts.putAll(topics.get().finish());
            }
        } catch (RecoveryException stuck) {
            verdicts.put("progress", new Verdict.Broken(String.valueOf(stuck.getMessage())));
        } finally {
            workload.stop();
        }
        List<String> notHealed = faults.recoveryFailures();
        verdicts.put(
                "healing",
                notHealed.isEmpty()
                        ? new Verdict.Holds("the cluster recovered from every fault")
                        : new Verdict.Broken(String.join("\n", notHealed)));
        finish(workload, faults.injected());
    }

    private void finish(Workload workload, List<Injection> injected) throws IOException {
        nodes.awaitReachable();
        edges.ifPresent(all -> verdicts.putAll(all.checkAtRest(recorder.operations())));
        changes.ifPresent(operator -> verdicts.putAll(operator.checkAtRest()));
        verdicts.put("digests", nodes.checkDigests());
        verdicts.putAll(Checks.ofFinished(workload, recorder, settings.out(), log));
        verdicts.put(
                "coverage",
                Coverage.check(
                        settings.faultDuration(),
                        settings.faults(),
                        recorder.operations(),
                        workload.restOperations(),
                        injected));
    }

    /** Includes the leader kill if the coverage check requires it: a membership change can defer it for a whole run. */
    private List<Fault> faultsToAwait() {
        List<Fault> awaited = new ArrayList<>(settings.awaited());
        if (settings.faultDuration().compareTo(Coverage.LEADER_KILL_REQUIRED_AFTER) >= 0) {
            awaited.add(FaultTable.FIRST);
        }
        return awaited;
    }

    /**
     * Checks that no operation fails for some seconds before the first fault. Timeouts mean that the machine is busy or
     * the JVMs are still warming up, so the check is then repeated, a limited number of times.
     */
    private Verdict checkBaseline() {
        for (int tries = 1; ; tries++) {
            long startNanos = System.nanoTime();
            Await.holdsWithin(
                    BASELINE_DURATION, () -> !cluster.unexpectedExits().isEmpty());
            List<Operation> operations = completedOperations().stream()
                    .filter(operation -> operation.returnNanos() - startNanos >= 0)
                    .toList();
            List<Operation> failed = operations.stream()
                    .filter(operation -> !operation.isOk() && !isExpectedFailure(operation))
                    .toList();
            boolean isBusy = operations.isEmpty() || areDueToTimeouts(failed, isOverloaded());
            if (isBusy && tries < BASELINE_ATTEMPTS) {
                log("the machine is busy: " + failed.size() + " of " + operations.size() + " operations timed out");
                continue;
            }
            if (operations.isEmpty()) {
                return new Verdict.Broken("no operation completed before the first fault");
            }
            return failed.isEmpty()
                    ? new Verdict.Holds(operations.size() + " operations without an error")
                    : new Verdict.Broken("%d of %d operations failed without any fault; the first was %s at %s"
                            .formatted(
                                    failed.size(),
                                    operations.size(),
                                    failed.getFirst().describe(),
                                    failed.getFirst().place()));
        }
    }

    /** Whether timeouts explain all these failures. A timeout also fails its client's other pipelined operations. */
    static boolean areDueToTimeouts(List<Operation> failed, boolean isOverloaded) {
        Set<Integer> slowClients = failed.stream()
                .filter(ChaosScenario::isTimeout)
                .map(Operation::process)
                .collect(Collectors.toSet());
        // While clients time out or threads queue for the processors, a node may also give up waiting for the leader.
        // Otherwise that means a lost leader.
        return !failed.isEmpty()
                && (isOverloaded || !slowClients.isEmpty())
                && failed.stream()
                        .allMatch(operation -> slowClients.contains(operation.process())
                                || operation.describe().contains("answered in time"));
    }

    private static boolean isOverloaded() {
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        return system.getSystemLoadAverage() > OVERLOAD_PER_PROCESSOR * system.getAvailableProcessors();
    }

    /** Whether the operation merely timed out, at the client or at the node that forwarded it. */
    static boolean isTimeout(Operation operation) {
        String description = operation.describe();
        return operation.isUnknown()
                && (description.contains("timed out") || description.contains("no answer from the leader"));
    }

    /** Whether the failure is normal without faults: a watched key changed, or a blocked consumer disconnected. */
    private static boolean isExpectedFailure(Operation operation) {
        return operation.describe().endsWith("aborted")
                || (operation.isUnknown() && operation.call() instanceof Call.Pop);
    }

    private List<Operation> completedOperations() {
        return recorder.operations().stream()
                .filter(operation -> !operation.describe().endsWith("still running"))
                .toList();
    }

    private void log(String text) {
        log.accept(text);
    }
}
