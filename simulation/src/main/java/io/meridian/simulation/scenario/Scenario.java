// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.scenario;

import io.meridian.engine.Threshold;
import io.meridian.metadata.Topology;
import io.meridian.simulation.check.BackupCheck;
import io.meridian.simulation.check.DurabilityWatch;
import io.meridian.simulation.check.History;
import io.meridian.simulation.check.LostWrites;
import io.meridian.simulation.check.MemberWatch;
import io.meridian.simulation.check.RebalancerWatch;
import io.meridian.simulation.check.ReplicaWatch;
import io.meridian.simulation.check.Write;
import io.meridian.simulation.check.WriteCheck;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Signals;
import io.meridian.simulation.cluster.Timeline;
import io.meridian.simulation.cluster.ViolationException;
import io.meridian.simulation.disk.Disks;
import io.meridian.simulation.hooks.Hooks;
import io.meridian.simulation.network.MemorySelectorProvider;
import io.meridian.simulation.network.MemorySocket;
import io.meridian.simulation.network.Network;
import io.meridian.simulation.operator.Admin;
import io.meridian.simulation.operator.IdentityProvider;
import io.meridian.simulation.operator.Owner;
import io.meridian.simulation.operator.People;
import io.meridian.simulation.operator.Recovery;
import io.meridian.simulation.operator.Replays;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.plan.Clients;
import io.meridian.simulation.plan.Plan;
import io.meridian.simulation.plan.Trigger;
import io.meridian.simulation.runtime.Scheduler;
import io.meridian.simulation.runtime.ThreadHooks;
import io.meridian.simulation.step.Steps;
import io.meridian.simulation.workload.Contents;
import io.meridian.simulation.workload.Tenants;
import io.meridian.simulation.workload.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One run of a plan: it starts a cluster, runs the steps under load, lets the operator recover, and checks the result.
 */
final class Scenario {
    private static final Duration DELIVERY_TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern PRODUCT_FRAME = Pattern.compile("at io\\.meridian\\.(?!simulation)");

    private final Plan plan;
    private final Scheduler scheduler;
    private final Timeline timeline;
    private final Signals signals;
    private final Disks disks;
    private final Cluster cluster;
    private final History history;
    private final DurabilityWatch durability;
    private final ReplicaWatch replicas;
    private final List<Database> databases = Database.all();
    private final Owner owner;
    private final People people;
    private final Workload workload;
    private final Steps steps;
    private final MemberWatch members;
    private final RebalancerWatch rebalancer;
    private final Recovery recovery;
    private final Replays replays;
    private final Map<Threshold, Integer> thresholds = new HashMap<>();

    private static final class TimeUpException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private Scenario(Plan plan, Scheduler scheduler, Timeline timeline, Path folder) throws IOException {
        this.signals = new Signals(scheduler);
        Network network = new Network(scheduler, Duration.ofMillis(plan.shape().roundTripMillis()));
        this.plan = plan;
        this.scheduler = scheduler;
        this.timeline = timeline;
        this.disks = new Disks(scheduler, folder, new FileEvents());
        this.cluster = new Cluster(scheduler, network, disks, timeline, plan);
        this.history = new History(scheduler);

        Admin admin = new Admin(cluster);
        this.owner = new Owner(cluster, history, databases);
        this.durability = new DurabilityWatch(cluster, history, owner::mayHaveDeleted);
        this.members = new MemberWatch(plan, cluster, history);
        this.replicas = new ReplicaWatch(plan, cluster, history, signals, durability, members);
        this.rebalancer = new RebalancerWatch(plan, cluster, history);
        this.people = new People(cluster, history);
        this.workload = new Workload(plan, cluster, history, owner, signals);
        this.steps =
                new Steps(plan, new Steps.Parts(cluster, admin, owner, people, history, replicas, signals, databases));
        this.recovery = new Recovery(cluster, admin, owner, history, databases);
        this.replays = new Replays(cluster, admin);
    }

    /** Runs a plan on the calling thread, with its files in a new folder. */
    static Report run(WorkerMain.Request request, Scheduler scheduler, Path folder) throws IOException {
        var _ = scheduler.after(
                TimeUnit.SECONDS.toNanos(request.secondsMax()), () -> scheduler.fail(new TimeUpException()));
        try (Timeline timeline = new Timeline(scheduler)) {
            return new Scenario(request.plan(), scheduler, timeline, folder).run(request.keepsTimeline());
        }
    }

    private Report run(boolean keepsTimeline) throws IOException {
        Thread.setDefaultUncaughtExceptionHandler(this::threadDied);
        Hooks.install(new Hooks.Handlers(
                new ThreadHooks(scheduler),
                disks,
                MemorySelectorProvider.on(cluster.network()),
                () -> new MemorySocket(cluster.network()),
                replicas,
                error -> fail(Invariant.ASSERTIONS.violated(ViolationException.stackTraceOf(error))),
                threshold -> valueOf((Threshold) threshold),
                new IdentityProvider()::answer));
        try (disks) {
            return report(scheduler.run(this::playAndShowHangs), keepsTimeline);
        } finally {
            Hooks.install(null);
            Thread.setDefaultUncaughtExceptionHandler(null);
        }
    }

    private int valueOf(Threshold threshold) {
        return thresholds.computeIfAbsent(threshold, _ -> {
            int value = plan.tuning().valueOf(threshold);
            if (value != threshold.standard()) {
                timeline.add("threshold: " + threshold.name() + " is " + value);
            }
            return value;
        });
    }

    /** Ends the scenario from a node's thread, which must not see the violation. */
    private void fail(ViolationException violation) {
        if (!scheduler.currentProcess().isKilled()) {
            timeline.add(violation.invariant() + " is violated here");
            scheduler.fail(violation);
        }
    }

    private final class FileEvents implements Disks.Listener {

        @Override
        public void reach(String failpoint) {
            if (failpoint.startsWith("create ") && failpoint.endsWith("/recovery")) {
                signals.fire(Trigger.SNAPSHOT_REQUESTED);
            }
            signals.reach(failpoint);
        }

        @Override
        public void backupOpened() {
            signals.fire(Trigger.BACKUP_OPENED);
        }

        @Override
        public void beforeDeletion(Path file) {
            try {
                durability.beforeDeletion(file);
            } catch (ViolationException violation) {
                fail(violation);
            }
        }

        @Override
        public void violated(String evidence) {
            String stack = ViolationException.stackTraceOf(new Throwable())
                    .lines()
                    .filter(PRODUCT_FRAME.asPredicate())
                    .collect(Collectors.joining("\n"));
            fail(Invariant.DURABILITY.violated(evidence + "\n" + stack));
        }
    }

    private void threadDied(Thread thread, Throwable thrown) {
        String process = Hooks.isSimulated() ? scheduler.currentProcess().name() : "";
        if (cluster.machines().stream()
                .anyMatch(machine -> machine.name().equals(process) && machine.hasDiskErrors())) {
            timeline.add("thread " + thread.getName() + " dies of " + thrown);
        } else {
            scheduler.fail(Invariant.NO_CRASH.violated("thread " + thread.getName() + " of " + process + " dies of "
                    + ViolationException.stackTraceOf(thrown)));
        }
    }

    private void playAndShowHangs() {
        try {
            play();
        } catch (ViolationException violation) {
            timeline.add(violation.invariant() + " is violated: " + violation.getMessage());
            if (violation.invariant() == Invariant.LIVENESS) {
                // Idle threads wait in a library.
                scheduler.describeAll().stream()
                        .filter(stack -> PRODUCT_FRAME.matcher(stack).find())
                        .forEach(timeline::add);
            }
            throw violation;
        }
    }

    private void play() {
        timeline.add("settings: " + cluster.configuration().drawnSettings()
                + (cluster.isOperatorHasty() ? "; the operator is hasty" : ""));
        int threadsPerSlow = plan.tuning().oneOf("threads per slow one", List.of(0, 10, 10, 4));
        scheduler.slowDown(
                (node, thread) -> threadsPerSlow > 0 && plan.tuning().isRarely(node + " " + thread, threadsPerSlow));
        scheduler.usePreemptionPoints(plan.tuning().oneOf("sites per preempting one", List.of(0, 2, 4, 8)));
        cluster.network().losePackets(plan.tuning().oneOf("packets per loss", List.of(0, 200, 40)));
        boolean startsAhead = cluster.configuration().startsAhead();
        cluster.machines().forEach(machine -> machine.setClockAhead(Duration.ofHours(startsAhead ? 4 : 0)));
        if (!cluster.start()) {
            throw Invariant.LIVENESS.violated("a new cluster does not become ready");
        }
        if (startsAhead) {
            scheduler.sleep(1_500);
            timeline.add("all clocks are set back to the true time");
            cluster.machines().forEach(machine -> machine.setClockAhead(Duration.ZERO));
            scheduler.sleep(4_000);
        }
        steps.prepare();
        replicas.fallbacks().start();
        workload.start(databases, replicas);
        scheduler.spawn(scheduler.harness(), "topology", this::watchTopology);
        scheduler.sleep(400);
        history.markReplicated();
        scheduler.sleep(600);
        steps.run();
        scheduler.sleep(500);
        replicas.fallbacks().stop();
        workload.stop();

        timeline.add("the steps have ended");
        recovery.awaitHealth();
        if (plan.has(Action.REBALANCE)) {
            rebalancer.requireReplacements();
            recovery.stopRebalancing();
        }
        LostWrites lostWrites = history.hasFailover() ? replay() : LostWrites.NONE;
        members.requireSpread(databases.stream()
                .filter(database -> database.exists() && owner.wantsSurvival(database))
                .toList());
        check(lostWrites);
        timeline.add("the data has been checked");
        if (!history.isUnbroken()) {
            // What a failover or a restore has left behind may show only in the next operation.
            new Tenants(cluster, history, owner, databases, scheduler.random()).createAndUse();
        }
        checkBackups();
        cluster.machines().forEach(machine -> machine.disk().requireRenamesSynced());
    }

    private LostWrites replay() {
        // Before the replay, which repeats a lost revocation.
        owner.requirePromises();
        people.requirePromises();
        Map<Database, List<String>> before = new LinkedHashMap<>();
        checked()
                .forEach(
                        database -> before.put(database, workload.read(database).values()));
        before.forEach((database, values) -> new WriteCheck(history, database, values).requireConfirmedWrites());
        long replayNanos = scheduler.nowNanos();
        LostWrites lostWrites = replays.replayAll();
        recovery.awaitHealth();
        before.keySet().retainAll(checked());
        before.forEach((database, values) -> new WriteCheck(
                        history, database, workload.read(database).values())
                .requireHeldBack(values, replayNanos));
        return lostWrites;
    }

    /** The cluster remembers which nodes have been irreplaceable. */
    private void watchTopology() {
        while (!scheduler.harness().isKilled()) {
            Optional<Topology> now = cluster.topology();
            databases.stream()
                    .filter(database -> database.exists()
                            && now.filter(known -> isSpared(database, known)).isEmpty())
                    .forEach(history::exposeToFailovers);
            now.ifPresent(known -> rebalancer.requirePlacements(known, databases));
            scheduler.sleep(50);
        }
    }

    /** Whether a database survives a region, so that the failover of other groups must not affect it. */
    private boolean isSpared(Database database, Topology now) {
        return !plan.has(Action.PLACE_PREFIX)
                && now.move().isEmpty()
                && now.metadataEpoch() == 0
                && cluster.groupOf(database)
                        .filter(group -> group.survivesRegion()
                                && group.lineage().getEpoch().getNumber() == 0)
                        .isPresent();
    }

    /** The databases whose data must still be there. */
    private List<Database> checked() {
        boolean mayUndoDeletions = history.hasFailover() || history.clusterRestores() > 0;
        return databases.stream()
                .filter(database -> database.exists() && !(mayUndoDeletions && owner.mayHaveDeleted(database)))
                .toList();
    }

    private void checkBackups() {
        boolean isContinuous = plan.shape().retainsLog()
                && history.isUnbroken()
                && Stream.of(Action.CLOCK_SKEW, Action.LOST_DISK, Action.DAMAGED_REPLICA, Action.MISSING_VOLUME)
                        .noneMatch(plan::has);
        new BackupCheck(cluster, isContinuous, !replicas.moveStepsNanos().isEmpty()).requireAll();
        steps.restoreBackups(checked()::contains, backup -> {
            Database database = backup.database();
            // Reading a topic adds a record to it.
            long readNanos = scheduler.nowNanos();
            new WriteCheck(history, database, workload.read(database).values())
                    .requireBackedUp(backup.requestedNanos(), backup.doneNanos(), readNanos);
            workload.checkAtEachNode(database);
        });
    }

    private void check(LostWrites lostWrites) {
        owner.requirePromises();
        people.requirePromises();
        replicas.requireOneOwner(cluster.topology().stream()
                .flatMap(topology -> topology.groups().stream())
                .map(group -> group.id().toString())
                .collect(Collectors.toSet()));
        for (Database database : checked()) {
            Contents contents = workload.read(database);
            Supplier<WriteCheck> current = () -> new WriteCheck(
                    history,
                    database,
                    Stream.concat(contents.values().stream(), workload.settledMessages(database).stream())
                            .toList());
            long deadline = scheduler.nowNanos() + DELIVERY_TIMEOUT.toNanos();
            while (scheduler.nowNanos() < deadline && awaitsMessages(current.get(), lostWrites)) {
                scheduler.sleep(500);
            }
            WriteCheck check = current.get();
            check.requireAll(lostWrites);
            check.requireConsistency(contents.reads());
            workload.check(database, contents.values());
        }
        workload.checkEpochs();
        // A failover may forget a new database, but not its writes.
        databases.stream()
                .filter(owner::hasDisappeared)
                .forEach(database ->
                        new WriteCheck(history, database, workload.settledMessages(database)).requireAll(lostWrites));
        recovery.verify();
    }

    private static boolean awaitsMessages(WriteCheck check, LostWrites lostWrites) {
        List<Write> missing = check.lost(lostWrites);
        return missing.isEmpty()
                ? check.lacksMessageOfTransaction()
                : missing.stream().allMatch(write -> write.kind() == Clients.QUEUE);
    }

    private Report report(Optional<Throwable> failure, boolean keepsTimeline) {
        Optional<ViolationException> violation = failure.filter(thrown -> !(thrown instanceof TimeUpException))
                .map(thrown -> thrown instanceof ViolationException known
                        ? known
                        : Invariant.SIMULATOR.violated(ViolationException.stackTraceOf(thrown)));
        return new Report(
                violation.map(ViolationException::invariant).orElse(null),
                violation.map(found -> String.valueOf(found.getMessage())).orElse(""),
                scheduler.hash(),
                scheduler.nowNanos() / 1e9,
                scheduler.steps(),
                history.acknowledgedWrites(),
                steps.overlaps(),
                steps.fired(),
                keepsTimeline || violation.isPresent() ? timeline.lines() : List.of());
    }
}
