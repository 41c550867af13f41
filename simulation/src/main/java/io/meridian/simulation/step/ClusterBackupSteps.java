// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.step;

import io.meridian.control.backup.BackupReader;
import io.meridian.control.operation.Outcome;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.node.NodeDirectory;
import io.meridian.server.node.StartException;
import io.meridian.simulation.check.Activities;
import io.meridian.simulation.check.Activities.Effect;
import io.meridian.simulation.check.History;
import io.meridian.simulation.check.ReplicaWatch;
import io.meridian.simulation.check.Restore;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.operator.Admin;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.runtime.Scheduler;
import io.meridian.simulation.runtime.ThreadHooks;
import io.meridian.store.backup.RestorePoint;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Backs up all groups, and restores a new cluster on the same machines after all nodes have crashed. */
final class ClusterBackupSteps {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Pattern SUGGESTED_TIME = Pattern.compile("--time (\\d\\S+Z)");
    private static final int ATTEMPTS_MAX = 60;

    /** How far a group's time may be from the true time at which a client sees a write, without a wrong clock. */
    private static final long SLACK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Cluster cluster;
    private final Scheduler scheduler;
    private final Admin admin;
    private final History history;
    private final Activities activities;
    private final ReplicaWatch replicas;
    private Optional<Backup> backup = Optional.empty();
    private boolean isRestoring;

    private record Backup(String cluster, long requestedNanos, long doneNanos) {}

    ClusterBackupSteps(Cluster cluster, Admin admin, History history, Activities activities, ReplicaWatch replicas) {
        this.replicas = replicas;
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        this.admin = admin;
        this.history = history;
        this.activities = activities;
    }

    Effect backUp() {
        String name = cluster.name();
        long requestedNanos = scheduler.nowNanos();
        Admin.Reply reply = admin.run(cluster.anyServing(), "backup", PATIENCE);
        if (reply.isDone() && name.equals(cluster.name())) {
            backup = Optional.of(new Backup(name, requestedNanos, scheduler.nowNanos()));
        }
        return reply.effect();
    }

    Effect restore(Attempt attempt) {
        Backup base =
                backup.filter(made -> made.cluster().equals(cluster.name())).orElse(null);
        if (base == null || isRestoring) {
            return Effect.NONE;
        }
        isRestoring = true;
        long lostNanos = scheduler.nowNanos();
        List<Machine> old =
                cluster.machines().stream().filter(Machine::isEnabled).toList();
        cluster.timeline().add("all nodes crash, and the operator restores the cluster");
        old.forEach(Machine::disable);
        cluster.rename(true);

        Optional<Instant> time =
                attempt.random().nextBoolean() ? Optional.of(pointSince(base, lostNanos, attempt)) : Optional.empty();
        Outcome rehearsal = rehearse(base, time);
        Matcher suggested = SUGGESTED_TIME.matcher(rehearsal.text());
        if (rehearsal.state() != Outcome.State.DONE && suggested.find()) {
            time = Optional.of(Instant.parse(suggested.group(1)));
            rehearsal = rehearse(base, time);
        }
        if (rehearsal.state() == Outcome.State.DONE) {
            replace(base, time, lostNanos, attempt);
        } else {
            cluster.timeline().add("the operator starts the old cluster again");
            cluster.rename(false);
            old.forEach(Machine::enable);
        }
        isRestoring = false;
        return rehearsal.state() == Outcome.State.DONE ? Effect.DONE : Effect.NONE;
    }

    private static long nanosOf(Instant time) {
        return Duration.between(ThreadHooks.START, time).toNanos();
    }

    /** Mostly just after a step of a move, if there was one. */
    private Instant pointSince(Backup base, long lostNanos, Attempt attempt) {
        long ago = (long) (Math.pow(attempt.random().nextDouble(), 2) * (lostNanos - base.doneNanos()));
        long nanos = attempt.anyOf(
                        replicas.moveStepsNanos().stream().filter(step -> step > base.doneNanos() && step < lostNanos))
                .filter(_ -> attempt.random().nextInt(4) != 0)
                .orElse(lostNanos - ago);
        return timeOf(nanos);
    }

    private static Instant timeOf(long nanos) {
        return ThreadHooks.START.plusMillis(TimeUnit.NANOSECONDS.toMillis(nanos) + 1);
    }

    /** Makes a dry run in each region, and returns the first that is refused, or else the last. */
    private Outcome rehearse(Backup base, Optional<Instant> time) {
        Outcome outcome = Outcome.done("");
        for (int i = 0; i < cluster.regions().size() && outcome.state() == Outcome.State.DONE; i++) {
            outcome = restoreOn(cluster.machinesOf(cluster.regions().get(i)).getFirst(), base, time, true);
        }
        return outcome;
    }

    private void replace(Backup base, Optional<Instant> time, long lostNanos, Attempt attempt) {
        OptionalLong point =
                time.stream().mapToLong(ClusterBackupSteps::nanosOf).findFirst();
        Map<String, Instant> otherTimes = new HashMap<>();
        Machine first = cluster.machinesOf(attempt.target().region()).getFirst();
        Instant other = pointSince(base, Math.max(base.doneNanos(), lostNanos - SLACK_NANOS / 2), attempt);
        boolean endsBeforeSwitch = cluster.tuning().isRarely("an archive that ends before a switch", 2);
        if (endsBeforeSwitch) {
            other = replicas.lastArrivalNanos()
                    .filter(nanos -> nanos > base.doneNanos())
                    .map(ClusterBackupSteps::timeOf)
                    .orElse(other);
        }
        // As if that region's archive ended early.
        if ((attempt.random().nextBoolean() || endsBeforeSwitch)
                && restoreOn(first, base, Optional.of(other), true).state() == Outcome.State.DONE) {
            otherTimes.put(first.region(), other);
        }
        boolean isUneven = !otherTimes.isEmpty() || history.hasFailover();
        long earliest = Math.min(point.orElse(Long.MAX_VALUE), otherTimes.isEmpty() ? Long.MAX_VALUE : nanosOf(other));
        boolean isPointUnknown = earliest != Long.MAX_VALUE && activities.hasHappened(Action.CLOCK_SKEW);
        // The old disks have the only copies of lost writes.
        long keepsUntil = Math.min(Math.min(base.requestedNanos(), earliest - SLACK_NANOS), history.intactUntilNanos());
        Restore restore = new Restore(
                _ -> true,
                isPointUnknown ? 0 : keepsUntil,
                isUneven || isPointUnknown ? lostNanos : point.orElse(lostNanos) + SLACK_NANOS,
                lostNanos);
        if (isUneven) {
            restore.markUneven();
        }
        history.addClusterRestore(restore);
        cluster.machines().forEach(machine -> machine.disk().wipe());
        for (Machine machine : cluster.initialMachines()) {
            Outcome outcome = restoreOn(
                    machine,
                    base,
                    Optional.ofNullable(otherTimes.get(machine.region())).or(() -> time),
                    false);
            if (outcome.state() != Outcome.State.DONE) {
                throw Invariant.RESTORES.violated("the dry run has passed, but " + machine + " says " + outcome.text());
            }
        }
        restore.applied(scheduler.nowNanos());
        restore.setCertain(true);
        if (attempt.random().nextInt(3) != 0) {
            String late = attempt.anyOf(cluster.regions().stream().filter(region -> !region.equals(first.region())))
                    .orElse(first.region());
            cluster.timeline().add("the operator starts region " + late + " later");
            cluster.initialMachines().stream()
                    .filter(node -> !node.region().equals(late))
                    .forEach(Machine::enable);
            scheduler.sleep(attempt.step().millis());
        }
        var _ = cluster.start();
    }

    /** "You can repeat an interrupted restore." */
    private Outcome restoreOn(Machine machine, Backup base, Optional<Instant> time, boolean isDryRun) {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            cluster.timeline()
                    .add("admin restore" + time.map(at -> " time=" + at).orElse("") + (isDryRun ? " dry-run" : "")
                            + ", on " + machine);
            int errors = cluster.backupTarget().errors();
            Optional<Outcome> outcome = machine.run(config -> restore(config, base.cluster(), time, isDryRun));
            cluster.timeline()
                    .add("admin restore returns " + outcome.map(Outcome::text).orElse("nothing"));
            boolean hadErrors =
                    machine.hasDiskErrors() || cluster.backupTarget().errors() > errors;
            if (outcome.isPresent() && (outcome.get().state() == Outcome.State.DONE || !hadErrors)) {
                return outcome.get();
            }
            scheduler.sleep(1_000);
        }
        return Outcome.refused("it is interrupted each time");
    }

    /** What the command line does. A dry run gets an empty directory, as if the old one had been moved away. */
    private static Outcome restore(NodeConfig config, String from, Optional<Instant> time, boolean isDryRun) {
        BackupReader.Selection selection = new BackupReader.Selection(
                time.map(RestorePoint::ofTime).orElse(RestorePoint.NEWEST), Optional.empty(), Optional.empty());
        Supplier<Outcome> command = () -> BackupReader.with(
                config.control(),
                config.backup(),
                Optional.of(from),
                (_, _, _) -> {},
                reader ->
                        reader.restore(selection, config.data().resolve(isDryRun ? "empty/store" : "store"), isDryRun),
                NodeClock.ofSystem());
        if (isDryRun) {
            return command.get();
        }
        try (NodeDirectory _ = NodeDirectory.open(config)) {
            return command.get();
        } catch (StartException | IOException failed) {
            return Outcome.refused(String.valueOf(failed.getMessage()));
        }
    }
}
