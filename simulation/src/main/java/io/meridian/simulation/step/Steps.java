// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.step;

import io.meridian.metadata.Topology;
import io.meridian.metadata.VoterSpread;
import io.meridian.proto.MoveRecord;
import io.meridian.simulation.check.Activities;
import io.meridian.simulation.check.Activities.Effect;
import io.meridian.simulation.check.History;
import io.meridian.simulation.check.ReplicaWatch;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.cluster.Signals;
import io.meridian.simulation.operator.Admin;
import io.meridian.simulation.operator.Owner;
import io.meridian.simulation.operator.People;
import io.meridian.simulation.operator.Replays;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.plan.Pair;
import io.meridian.simulation.plan.Plan;
import io.meridian.simulation.plan.Shape;
import io.meridian.simulation.plan.Step;
import io.meridian.simulation.plan.Target;
import io.meridian.simulation.plan.Trigger;
import io.meridian.simulation.runtime.Scheduler;
import io.meridian.simulation.workload.Filler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Starts each step of a plan at its trigger, on a thread of its own. */
public final class Steps {
    /** Ends the timeline's line about a trigger that was not reached. */
    public static final String MISSED = " has not fired in time, so its step begins without it";

    private static final Duration TRIGGER_TIMEOUT = Duration.ofSeconds(6);
    private static final int TRIGGER_ROUNDS_MAX = 4;
    private static final int BURST_LEAD_MILLIS_MAX = 13;
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(30);

    /** An operator repeats a command that gets no answer, or is refused because another change is in progress. */
    private static final int ATTEMPTS_MAX = 4;

    private static final long RETRY_MILLIS = 800;

    private final Plan plan;
    private final Cluster cluster;
    private final Scheduler scheduler;
    private final Admin admin;
    private final Owner owner;
    private final People people;
    private final History history;
    private final ReplicaWatch replicas;
    private final Signals signals;
    private final List<Database> databases;
    private final Activities activities;

    private final Faults faults;
    private final TopologySteps topology;
    private final FailoverStep failover;
    private final ClusterBackupSteps backups;
    private final DatabaseSteps managed;
    private final ExportStep exports;
    private final Replays replays;
    private final List<Trigger> fired = new ArrayList<>();
    private int running;

    /** What the steps of a scenario work with. */
    public record Parts(
            Cluster cluster,
            Admin admin,
            Owner owner,
            People people,
            History history,
            ReplicaWatch replicas,
            Signals signals,
            List<Database> databases) {}

    public Steps(Plan plan, Parts parts) {
        this.plan = plan;
        this.cluster = parts.cluster();
        this.scheduler = cluster.scheduler();
        this.admin = parts.admin();
        this.owner = parts.owner();
        this.people = parts.people();
        this.history = parts.history();
        this.replicas = parts.replicas();
        this.signals = parts.signals();
        this.databases = parts.databases();
        this.activities = history.activities();
        // A restore needs all machines.
        this.faults = new Faults(cluster, plan.leavesNodeBroken() && !plan.has(Action.RESTORE_CLUSTER));
        this.topology = new TopologySteps(cluster, parts.admin(), signals, activities);
        this.failover = new FailoverStep(cluster, parts.admin(), parts.history(), activities, faults);
        this.backups = new ClusterBackupSteps(cluster, parts.admin(), parts.history(), activities, replicas);
        this.managed = new DatabaseSteps(cluster, parts.admin(), owner, parts.history(), plan.shape());
        this.exports = new ExportStep(cluster, admin, parts.history());
        this.replays = new Replays(cluster, parts.admin());
    }

    public List<Pair> overlaps() {
        return activities.overlaps();
    }

    /** The states that steps have waited for, and that were reached. */
    public List<Trigger> fired() {
        return List.copyOf(fired);
    }

    /** Creates the managed database that the scenario starts with. */
    public void prepare() {
        Map<String, Object> placement = managed.placement(new SplittableRandom(plan.placement()));
        Database database = databases.get(1);
        if (!scheduler.await(
                () -> owner.create(cluster.anyServing(), database, placement).status() == 200,
                Duration.ofSeconds(60))) {
            throw Invariant.LIVENESS.violated("a new cluster cannot create a database");
        }
        // In the other plans, the steps meet the first changes of a new cluster.
        if (plan.shape().spread() != Shape.Spread.NONE
                && plan.placement() % 5 != 0
                && !scheduler.await(
                        () -> cluster.topology()
                                .filter(now -> !now.isChanging() && VoterSpread.isSpread(now.metadataGroup(), now))
                                .isPresent(),
                        Duration.ofSeconds(60))) {
            throw Invariant.LIVENESS.violated("a new cluster does not spread its metadata group");
        }
        if (plan.has(Action.REBALANCE)) {
            // A database that is alone in its group does not move.
            if (!plan.has(Action.CREATE)) {
                var _ = owner.create(cluster.anyServing(), databases.get(2), placement);
            }
            // The rebalancer must not mix these with databases that have other read regions.
            List<String> others = new ArrayList<>(cluster.regions());
            others.removeIf(region -> region.equals(placement.get("primary_region"))
                    || ((List<?>) placement.getOrDefault("read_regions", List.of())).contains(region));
            databases.add(Database.labelled("news"));
            var _ = owner.create(
                    cluster.anyServing(),
                    databases.getLast(),
                    Map.of("primary_region", placement.getOrDefault("primary_region", ""), "read_regions", others));
            topology.pin(database);
            topology.addSpareNodes(database, 1 + Math.floorMod(plan.placement(), 3));
        }
        if (plan.has(Action.REVOKE_USER)) {
            databases.stream().filter(Database::exists).forEach(owner::addUser);
        }
        if (plan.has(Action.REVOKE_PERSON)) {
            people.prepare();
        }
    }

    /** Returns once all steps have finished, and so all faults have ended. */
    public void run() {
        for (Step step : plan.steps()) {
            Optional<String> triggeredAt = await(step.trigger(), step.trigger().occurrence(step.choice()));
            triggeredAt.ifPresent(_ -> fired.add(step.trigger()));
            if (step.delayMillis() > 0) {
                // The step should meet calls in flight.
                int leadMillis = Math.min(step.delayMillis(), Math.floorMod(step.choice(), BURST_LEAD_MILLIS_MAX));
                scheduler.sleep(step.delayMillis() - leadMillis);
                signals.beginBurst();
                scheduler.sleep(leadMillis);
            }
            running++;
            scheduler.spawn(scheduler.harness(), "step", () -> {
                perform(step, triggeredAt);
                signals.beginBurst();
                running--;
            });
            if (step.action().runsAlone()) {
                var _ = await(Trigger.IDLE, 1);
            }
        }
        var _ = await(Trigger.IDLE, 1);
        scheduler.sleep(
                plan.steps().stream().anyMatch(step -> step.action().isFault() || step.action() == Action.FAILOVER)
                        ? faults.healingTime().toMillis()
                        : 0);
    }

    /** Restores each backup of a database that has completed, and lets the caller compare the result. */
    public void restoreBackups(Predicate<Database> isChecked, Consumer<DatabaseBackup> compare) {
        if (plan.has(Action.RESTORE_DATABASE) && isChecked.test(databases.get(1))) {
            managed.requireRoundTrip(databases.get(1));
        }
        managed.restoreAll(isChecked, plan.has(Action.BACKUP_OUTAGE), compare);
    }

    private Optional<String> await(Trigger trigger, int occurrence) {
        if (trigger == Trigger.IDLE && !scheduler.await(() -> running == 0, STEP_TIMEOUT)) {
            throw new IllegalStateException("a step does not end");
        }
        if (trigger == Trigger.IDLE || trigger == Trigger.AT_ONCE) {
            return Optional.empty();
        }
        Optional<String> node = Optional.empty();
        boolean mayFire = true;
        // A move is slow while a node does not respond, and so is a failover.
        for (int round = 0; round < TRIGGER_ROUNDS_MAX && mayFire && node.isEmpty(); round++) {
            mayFire = cluster.topology().flatMap(Topology::move).isPresent();
            node = signals.await(trigger, occurrence, TRIGGER_TIMEOUT);
            mayFire |= cluster.topology().flatMap(Topology::move).isPresent()
                    || failover.lostNode().isPresent();
        }
        cluster.timeline()
                .add("trigger " + trigger
                        + node.map(name -> " fires at " + name).orElse(MISSED));
        return node;
    }

    private void perform(Step step, Optional<String> triggeredAt) {
        Database named = databases.get(step.database());
        Database database = named.exists() || step.action() == Action.CREATE ? named : databases.get(1);
        Action action = step.action();
        boolean isOnce = action.isFault() || action == Action.FAILOVER || action == Action.RESTORE_CLUSTER;
        if (action.hindersNodes() || action == Action.FAILOVER || action == Action.RESTORE_CLUSTER) {
            replicas.allowLongSwitches();
        }
        Effect effect = Effect.NONE;
        for (int i = 0; i < (isOnce ? 1 : ATTEMPTS_MAX) && effect != Effect.DONE; i++) {
            if (i > 0) {
                scheduler.sleep(cluster.isOperatorHasty() ? RETRY_MILLIS / 2 : RETRY_MILLIS);
            }
            SplittableRandom random = new SplittableRandom(step.choice());
            Activities.Activity activity = activities.begin(action, database);
            Machine target = targetOf(step, database, triggeredAt);
            boolean isAimed = step.target() == Target.LOST_REGION
                    || (step.target() == Target.METADATA_LEADER && action == Action.CREATE);
            Machine node = isAimed && target.isServing() ? target : anySurviving();
            effect = perform(new Attempt(step, target, node, database, random, activity));
            activity.end(effect);
            cluster.timeline().add("step " + (plan.steps().indexOf(step) + 1) + ", " + action + ": " + effect);
        }
    }

    /** An operator mostly avoids a region that is lost. */
    private Machine anySurviving() {
        Machine node = cluster.anyServing();
        for (int i = 0; i < 2 && failover.lostNode().map(Machine::region).equals(Optional.of(node.region())); i++) {
            node = cluster.anyServing();
        }
        return node;
    }

    private Machine targetOf(Step step, Database database, Optional<String> triggeredAt) {
        Optional<String> node = switch (step.target()) {
            case TRIGGER -> triggeredAt;
            case DATABASE_LEADER -> leaderOf(database);
            case METADATA_LEADER ->
                cluster.topology()
                        .flatMap(known ->
                                replicas.leaderOf(known.metadataGroup().id().toString()));
            case MOVE_SOURCE -> replicas.lastSource();
            case LOST_REGION -> failover.lostNode().map(Machine::name);
            case BYSTANDER -> bystander(database, step.choice());
            case ANY -> Optional.empty();
        };
        List<Machine> all = cluster.initialMachines();
        return node.map(cluster::machine).orElse(all.get(Math.floorMod(step.choice(), all.size())));
    }

    private Optional<String> leaderOf(Database database) {
        return cluster.mainGroupOf(database.name()).flatMap(replicas::leaderOf);
    }

    private Optional<String> bystander(Database database, int choice) {
        Topology known = cluster.topology().orElse(null);
        if (known == null) {
            return Optional.empty();
        }
        List<Machine> candidates = new ArrayList<>(cluster.initialMachines());
        // In this order, for as long as a candidate remains.
        for (String group : Stream.of(
                        cluster.mainGroupOf(database.name()),
                        known.move().map(MoveRecord::getTarget),
                        Optional.of(known.metadataGroup().id().toString()))
                .flatMap(Optional::stream)
                .toList()) {
            Optional<String> region = replicas.leaderOf(group)
                    .map(leader -> cluster.machine(leader).region());
            Predicate<Machine> isThere = node -> region.equals(Optional.of(node.region()));
            if (!candidates.stream().allMatch(isThere)) {
                candidates.removeIf(isThere);
            }
        }
        return Optional.of(
                candidates.get(Math.floorMod(choice, candidates.size())).name());
    }

    private Effect perform(Attempt attempt) {
        return switch (attempt.step().action()) {
            case MOVE -> topology.move(attempt);
            case PLACE_PREFIX -> topology.placePrefix(attempt);
            case CANCEL_MOVE -> topology.cancelMove(attempt);
            case CHANGE_MEMBERS -> topology.changeMembers(attempt);
            case REPLACE_VOTERS -> topology.replaceVoters(attempt);
            case REBALANCE -> topology.rebalance(attempt);
            case LIMIT_REPLICAS -> topology.limitReplicas(attempt);
            case SWITCHOVER -> topology.switchOver(attempt);
            case CHANGE_SURVIVAL -> managed.changeSurvival(attempt);
            case RELOCATE -> managed.relocate(attempt);
            case FAILOVER ->
                failover.perform(attempt, plan.steps().stream().anyMatch(step -> step.target() == Target.LOST_REGION));
            case REPLAY ->
                replays.replay().stream()
                                .anyMatch(reply -> !reply.rows().isEmpty()
                                        || (reply.hasBegun()
                                                && !reply.response().isAnswered()))
                        ? Effect.DONE
                        : Effect.REFUSED;
            case BACK_UP_CLUSTER -> backups.backUp();
            case RESTORE_CLUSTER -> backups.restore(attempt);
            case BACK_UP_DATABASE -> managed.backUp(attempt);
            case RESTORE_DATABASE -> managed.restore(attempt);
            case EXPORT -> exports.perform(attempt);
            case SLEEP -> managed.sleep(attempt);
            case COMPACT_LOGS -> topology.compactLogs();
            case CREATE -> managed.create(attempt);
            case ROTATE -> managed.rotate(attempt);
            case REVOKE_USER -> managed.revokeUser(attempt);
            case REVOKE_PERSON ->
                DatabaseSteps.effectOf(
                        people.revoke(attempt.node(), attempt.step().choice()));
            case DELETE -> managed.delete(attempt);
            case UPGRADE -> topology.upgrade(attempt);
            case BLACKOUT -> faults.blackOut(attempt);
            case FULL_DISK -> new FullDiskStep(cluster, faults).perform(attempt);
            case MEMORY_PRESSURE ->
                new Filler(cluster, history, databases.getFirst())
                                .fill(Duration.ofMillis(attempt.step().millis()))
                        ? Effect.DONE
                        : Effect.NONE;
            case BROKEN_LINKS -> faults.breakLinks(attempt);
            case PAUSED_LEADER ->
                new PausedLeaderStep(cluster, history, faults)
                        .perform(
                                attempt,
                                leaderOf(attempt.database())
                                        .map(cluster::machine)
                                        .orElse(attempt.target()));
            case CRASH -> faults.crash(attempt);
            case RESTART -> faults.restart(attempt);
            case POWER_LOSS -> faults.losePower(attempt);
            case LOST_DISK -> faults.loseDisk(attempt);
            case MISSING_VOLUME -> new MissingVolumeStep(cluster, faults).perform(attempt);
            case FAILING_CALLS -> new FailingCallsStep(cluster, admin, faults).perform(attempt, replicas.calls());
            case STALLED_REPAIR -> faults.stallRepairs(attempt, replicas);
            case BACKUP_OUTAGE -> faults.failBackupTarget(attempt);
            case COLD_VALUES -> faults.forceValuesCold(attempt);
            case LOST_VALUE -> new LostValueStep(cluster, attempt).perform();
            case DAMAGED_REPLICA -> faults.damageReplicas(attempt);
            case DAMAGED_INDEX -> faults.damageIndexes(attempt);
            case DAMAGED_COLD_FILE -> faults.damageColdFiles(attempt);
            case DAMAGED_SLEEP_FILE -> faults.damageSleepFile(attempt, admin);
            case NODE_PARTITION -> faults.partitionNode(attempt);
            case ONE_WAY_PARTITION -> faults.partitionOneWay(attempt);
            case PARTIAL_PARTITION -> faults.partitionPartly(attempt);
            case REGION_PARTITION -> faults.partitionRegion(attempt);
            case REGION_OUTAGE -> new OutageStep(plan, cluster, admin, activities, faults).perform(attempt);
            case SLOW_LINK -> faults.slowDownLink(attempt);
            case LAGGING_LOG -> faults.holdBackLog(attempt);
            case LAGGING_NODE -> faults.holdBackNode(attempt);
            case LEADER_CHURN ->
                new LeaderChurnStep(cluster, admin, faults)
                        .perform(attempt, () -> leaderOf(attempt.database()).map(cluster::machine));
            case CLOCK_SKEW -> faults.skewClock(attempt);
            case STALL -> faults.stall(attempt);
            case STUTTER -> faults.stutter(attempt);
            case SLOW_SYNC -> faults.slowDownSyncs(attempt);
            case FAILED_SYNC -> faults.failSyncs(attempt);
        };
    }
}
