// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.step;

import io.meridian.metadata.Group;
import io.meridian.metadata.Topology;
import io.meridian.metadata.VoteBalancer;
import io.meridian.metadata.VoterSpread;
import io.meridian.simulation.check.Activities;
import io.meridian.simulation.check.Activities.Effect;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.cluster.Signals;
import io.meridian.simulation.operator.Admin;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.plan.Trigger;
import io.meridian.store.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The operator's moves and changes of members. */
final class TopologySteps {
    /** After this, the operator interrupts the command, and the change continues by itself. */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    /** Enough for a few steps of the rebalancer. */
    private static final long REBALANCING_MILLIS = 10_000;

    private static final List<List<String>> PREFIXES = List.of(
            List.of(Database.PREFIX), List.of(Database.OTHER_PREFIX), List.of(Database.PREFIX, Database.OTHER_PREFIX));

    private final Cluster cluster;
    private final Admin admin;
    private final Signals signals;
    private final Activities activities;

    TopologySteps(Cluster cluster, Admin admin, Signals signals, Activities activities) {
        this.cluster = cluster;
        this.admin = admin;
        this.signals = signals;
        this.activities = activities;
    }

    private Effect run(Attempt attempt, String command) {
        return admin.run(attempt.node(), command, cluster.isOperatorHasty() ? Duration.ofSeconds(1) : PATIENCE)
                .effect();
    }

    private Stream<Group> groups() {
        return cluster.topology().stream().flatMap(topology -> topology.groups().stream());
    }

    /** Another group than the database's main one, and not one that was added for a placement. */
    private Optional<String> destination(Attempt attempt) {
        return cluster.groupOf(attempt.database()).flatMap(main -> {
            List<Group> others = groups().filter(group ->
                            !group.tenancy().getIsOnDemand() && !group.id().equals(main.id()))
                    .toList();
            // Moves between regions have the most states. The saved plans keep their destinations.
            Stream<Group> preferred = others.stream()
                    .filter(group -> !group.isOnlyForMetadata() && !group.home().equals(main.home()))
                    .filter(_ ->
                            !cluster.tuning().isStandard() && attempt.step().choice() % 4 != 0);
            return attempt.anyOf(preferred)
                    .or(() -> attempt.anyOf(others.stream()))
                    .map(group -> group.id().toString());
        });
    }

    private Optional<String> moveCommand(Attempt attempt) {
        return destination(attempt)
                .map(to -> "move-database name=" + attempt.database().name() + " to=" + to);
    }

    Effect move(Attempt attempt) {
        return moveCommand(attempt).map(command -> run(attempt, command)).orElse(Effect.NONE);
    }

    /** Places one prefix, or both in the same group. */
    Effect placePrefix(Attempt attempt) {
        List<String> prefixes = cluster.tuning().isStandard()
                ? List.of(Database.PREFIX)
                : PREFIXES.get(Math.floorMod(attempt.step().choice(), PREFIXES.size()));
        Effect effect = Effect.NONE;
        for (String to : destination(attempt).stream().toList()) {
            for (String prefix : prefixes) {
                Effect placed = run(
                        attempt, "place-prefix name=" + attempt.database().name() + " prefix=" + prefix + " to=" + to);
                effect = effect == Effect.DONE ? effect : placed;
            }
        }
        return effect;
    }

    Effect cancelMove(Attempt attempt) {
        if (cluster.topology().flatMap(Topology::move).isEmpty()) {
            Effect begun = moveCommand(attempt)
                    .map(command ->
                            admin.run(attempt.node(), command, Duration.ZERO).effect())
                    .orElse(Effect.NONE);
            if (begun != Effect.DONE) {
                return begun;
            }
            var _ = signals.await(
                    attempt.oneOf(List.of(Trigger.KEYS_ARRIVING, Trigger.SOURCE_LEFT)), 1, Duration.ofSeconds(2));
        }
        return run(attempt, "cancel-move");
    }

    Effect switchOver(Attempt attempt) {
        Optional<String> main = cluster.mainGroupOf(attempt.database().name());
        boolean isOfDatabase = attempt.random().nextBoolean();
        return attempt.anyOf(groups().filter(group ->
                        !isOfDatabase || main.equals(Optional.of(group.id().toString()))))
                .flatMap(group -> attempt.anyOf(cluster.regions().stream()
                                .filter(region -> !region.equals(group.home().name())))
                        .map(region -> run(attempt, "switchover group=" + group.id() + " to=" + region)))
                .orElse(Effect.NONE);
    }

    /** Restarts each node in turn with a configuration that allows the newest feature level. */
    Effect upgrade(Attempt attempt) {
        List<Machine> machines = new ArrayList<>(cluster.initialMachines());
        Collections.shuffle(machines, attempt.random());
        for (Machine machine : machines) {
            cluster.timeline().add("the operator upgrades " + machine);
            machine.shutDownAndHold();
            // The operator may still roll back, so a node that is down must hold the level too.
            cluster.scheduler().sleep(attempt.oneOf(List.of(0, 2_000)));
            cluster.configuration().upgrade(machine);
            machine.release();
            if (!cluster.isOperatorHasty()) {
                var _ = cluster.scheduler().await(machine::isServing, Duration.ofSeconds(3));
            }
            cluster.scheduler().sleep(attempt.random().nextInt(1_500));
        }
        return Effect.DONE;
    }

    /** Adds nodes that a database's home does not need, up to as many as it has. */
    void addSpareNodes(Database database, int countMax) {
        String region = cluster.groupOf(database)
                .map(group -> group.home().name())
                .orElse(cluster.regions().getFirst());
        int size = cluster.machinesOf(region).size();
        if (size < VoteBalancer.DEFAULT_VOTERS) {
            require("limit-replicas count=" + size + " region=" + region);
        }
        for (Machine node : cluster.machinesOf(region)) {
            if (cluster.tuning().isRarely("pinned " + node, 4)) {
                require("rebalance pin=" + node);
            }
        }
        for (int i = 0; i < Math.min(size, countMax); i++) {
            Machine added = cluster.addMachine(region);
            added.enable();
            require("add-node name=" + added + " region=" + region + " peer=" + added.peerAddress());
            if (i == 0 && cluster.tuning().isRarely("pinned node", 3)) {
                require("rebalance pin=" + added);
            }
        }
    }

    /** Pins what the tuning chooses of a database and its group. */
    void pin(Database database) {
        if (cluster.tuning().isRarely("pinned database", 3)) {
            require("rebalance pin=" + database.name());
        }
        if (cluster.tuning().isRarely("pinned group", 2)) {
            cluster.groupOf(database).ifPresent(group -> require("rebalance pin=" + group.id()));
        }
    }

    private void require(String command) {
        if (!cluster.scheduler()
                .await(() -> admin.run(cluster.anyServing(), command, PATIENCE).isDone(), Duration.ofMinutes(1))) {
            throw Invariant.LIVENESS.violated("a new cluster cannot " + command);
        }
    }

    /** A snapshot compacts the log up to the previous one. A newcomer then needs a snapshot, as in any old cluster. */
    Effect compactLogs() {
        for (int snapshots = 0; snapshots < 2; snapshots++) {
            for (Machine node : cluster.serving()) {
                Store store = node.node().orElseThrow().serving().store();
                cluster.scheduler()
                        .spawn(
                                node.process().orElseThrow(),
                                "snapshots",
                                () -> store.replicas().forEach(replica -> replica.snapshot(_ -> {})));
            }
            cluster.scheduler().sleep(300);
        }
        return Effect.DONE;
    }

    Effect rebalance(Attempt attempt) {
        Effect effect = run(attempt, "rebalance");
        if (effect == Effect.DONE) {
            cluster.scheduler().sleep(REBALANCING_MILLIS);
        }
        return effect;
    }

    Effect changeMembers(Attempt attempt) {
        Machine node = attempt.target();
        List<Machine> neighbours = cluster.machinesOf(node.region()).stream()
                .filter(cluster::isMember)
                .toList();
        if (!cluster.tuning().isStandard() && attempt.step().choice() % 3 == 0) {
            return dropVoter(attempt);
        }
        if (!cluster.tuning().isStandard() && attempt.step().choice() % 4 == 0) {
            return exchangeNodes(
                    attempt,
                    neighbours.size() > 2 && attempt.random().nextBoolean() ? neighbours.subList(0, 2) : List.of(node));
        }
        if (!cluster.tuning().isStandard() && attempt.step().choice() % 5 == 0) {
            return cluster.groupOf(attempt.database())
                    .map(group -> setVoters(
                            attempt,
                            group,
                            cluster.serving().stream().filter(cluster::isMember).limit(5)))
                    .orElse(Effect.NONE);
        }
        return switch (attempt.random().nextInt(neighbours.size() > 1 ? 8 : 4)) {
            case 0, 1 -> addNode(attempt, node.region(), attempt.random().nextBoolean());
            case 2 -> spreadVoters(attempt);
            case 3 -> run(attempt, "add-group region=" + node.region());
            case 4, 5 -> removeNode(attempt, node);
            case 6 -> run(attempt, "demote name=" + node);
            default ->
                run(attempt, "limit-replicas count=" + attempt.oneOf(List.of("3", "all")) + " region=" + node.region());
        };
    }

    Effect limitReplicas(Attempt attempt) {
        String count = attempt.oneOf(List.of("1", "2", "3", "all"));
        return run(
                attempt,
                "limit-replicas count=" + count + " region=" + attempt.target().region());
    }

    /** Replaces old machines with new ones, one after the other. */
    private Effect exchangeNodes(Attempt attempt, List<Machine> old) {
        Effect effect = Effect.NONE;
        for (Machine node : old) {
            if (addNode(attempt, node.region(), true) == Effect.DONE) {
                effect = Effect.DONE;
                var _ = removeNode(attempt, node);
            }
        }
        return effect;
    }

    private Effect addNode(Attempt attempt, String region, boolean votes) {
        Machine added = cluster.addMachine(region);
        added.enable();
        Admin.Reply reply = admin.run(
                nodeOtherThan(added, attempt),
                "add-node name=" + added + " region=" + region + " peer=" + added.peerAddress()
                        + (votes
                                        && groups().anyMatch(group ->
                                                group.home().name().equals(region))
                                ? " voter"
                                : ""),
                PATIENCE);
        if (reply.effect() == Effect.REFUSED) {
            added.disable();
        }
        return reply.effect();
    }

    /** A node refuses to remove itself. */
    private Machine nodeOtherThan(Machine subject, Attempt attempt) {
        return Stream.concat(Stream.of(attempt.node()), cluster.serving().stream())
                .filter(node -> node.isServing() && !node.equals(subject))
                .findFirst()
                .orElse(attempt.node());
    }

    private Effect removeNode(Attempt attempt, Machine node) {
        // The runbook keeps a node that may have lost writes.
        if (activities.hasHappened(Action.FAILOVER)) {
            return Effect.NONE;
        }
        Admin.Reply reply = admin.run(nodeOtherThan(node, attempt), "remove-node name=" + node, PATIENCE);
        if (reply.isDone()
                && !activities.hasHappened(Action.FAILOVER)
                && !activities.hasHappened(Action.RESTORE_CLUSTER)) {
            node.disable();
        }
        return reply.effect();
    }

    Effect replaceVoters(Attempt attempt) {
        var _ = cluster.scheduler().await(() -> settledSpreadGroupOf(attempt).isPresent(), PATIENCE);
        Group group = settledSpreadGroupOf(attempt).orElse(null);
        if (group == null) {
            return Effect.NONE;
        }
        List<Machine> voters = new ArrayList<>(group.voters().stream()
                .map(voter -> cluster.machine(voter.name()))
                .toList());
        List<Machine> spare = new ArrayList<>(cluster.serving().stream()
                .filter(node -> cluster.isMember(node) && !voters.contains(node))
                .toList());
        Collections.shuffle(spare, attempt.random());
        List<Machine> staying = new ArrayList<>(voters);
        int countMax = attempt.oneOf(List.of(1, 1, voters.size()));
        for (Machine newcomer : spare) {
            attempt.anyOf(staying.stream().filter(voter -> voter.region().equals(newcomer.region())))
                    .filter(_ -> voters.size() - staying.size() < countMax)
                    .ifPresent(leaving -> {
                        staying.remove(leaving);
                        voters.set(voters.indexOf(leaving), newcomer);
                    });
        }
        return staying.equals(voters) ? Effect.NONE : setVoters(attempt, group, voters.stream());
    }

    private Optional<Group> settledSpreadGroupOf(Attempt attempt) {
        return cluster.topology()
                .filter(now -> !now.isChanging() && now.move().isEmpty())
                .flatMap(now -> Stream.concat(cluster.groupOf(attempt.database()).stream(), now.groups().stream())
                        .filter(group -> VoterSpread.isSpread(group, now))
                        .findFirst());
    }

    private Effect setVoters(Attempt attempt, Group group, Stream<Machine> voters) {
        return run(
                attempt,
                "set-voters group=" + group.id()
                        + voters.map(machine -> " voter=" + machine).collect(Collectors.joining()));
    }

    /** Asks a group to do without a voter that runs, above all if another is down. */
    private Effect dropVoter(Attempt attempt) {
        return attempt.anyOf(groups().filter(group -> !group.voters().stream()
                        .allMatch(voter -> cluster.machine(voter.name()).isServing())))
                .or(() -> cluster.groupOf(attempt.database()))
                .filter(group -> group.voters().size() > 1)
                .flatMap(group -> {
                    List<Machine> voters = group.voters().stream()
                            .map(voter -> cluster.machine(voter.name()))
                            .toList();
                    return attempt.anyOf(voters.stream().filter(Machine::isServing))
                            .map(leaving ->
                                    setVoters(attempt, group, voters.stream().filter(voter -> !voter.equals(leaving))));
                })
                .orElse(Effect.NONE);
    }

    /** One voter in each region. */
    private Effect spreadVoters(Attempt attempt) {
        List<Machine> voters = cluster.regions().stream()
                .flatMap(region ->
                        attempt.anyOf(cluster.machinesOf(region).stream().filter(cluster::isMember)).stream())
                .toList();
        return attempt.anyOf(groups())
                .map(group -> setVoters(attempt, group, voters.stream()))
                .orElse(Effect.NONE);
    }
}
