// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.step;

import io.meridian.failpoint.Failpoint;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.proto.MoveRecord;
import io.meridian.simulation.check.Activities.Effect;
import io.meridian.simulation.check.ReplicaWatch;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.disk.BackupTarget;
import io.meridian.simulation.disk.Disk;
import io.meridian.simulation.network.Host;
import io.meridian.simulation.network.LinkFault;
import io.meridian.simulation.operator.Admin;
import io.meridian.simulation.plan.Trigger;
import io.meridian.simulation.runtime.Scheduler;
import io.meridian.simulation.runtime.SimulatedProcess;
import io.meridian.store.Store;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Injects a fault, and returns when it has ended. */
final class Faults {
    private final Cluster cluster;
    private final Scheduler scheduler;
    private final List<Predicate<Host>> isolated = new ArrayList<>();
    private boolean leavesNodeBroken;

    /** The guarantees cover the loss of one disk, or of one node. */
    private boolean hasLostCopy;

    private enum Outage {
        CRASH,
        POWER_LOSS,
        CUT_OFF,
        CANNOT_SEND,
        CANNOT_RECEIVE
    }

    Faults(Cluster cluster, boolean leavesNodeBroken) {
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        this.leavesNodeBroken = leavesNodeBroken;
    }

    void announce(Attempt attempt, String what, String... regions) {
        cluster.timeline().add("fault: " + what + ", for " + attempt.step().millis() + " ms");
        attempt.activity().confineTo(regions);
    }

    Effect lastUntil(Attempt attempt, Runnable end) {
        scheduler.sleep(attempt.step().millis());
        cluster.timeline().add("the " + attempt.step().action() + " ends");
        end.run();
        return Effect.DONE;
    }

    Effect crash(Attempt attempt) {
        Machine node = attempt.target();
        announce(attempt, node + " crashes", node.region());
        node.hold();
        return lastUntil(attempt, () -> releaseUnlessBroken(node));
    }

    Effect restart(Attempt attempt) {
        Machine node = attempt.target();
        announce(attempt, node + " shuts down", node.region());
        node.shutDownAndHold();
        return lastUntil(attempt, () -> releaseUnlessBroken(node));
    }

    private void releaseUnlessBroken(Machine node) {
        if (leavesNodeBroken && !hasLostCopy && cluster.isDispensable(node)) {
            cluster.timeline().add(node + " stays down");
            leavesNodeBroken = false;
            hasLostCopy = true;
        } else {
            node.release();
        }
    }

    /** Whether a node or a disk is gone for good. */
    boolean hasLostCopy() {
        return hasLostCopy;
    }

    Effect losePower(Attempt attempt) {
        Machine node = attempt.target();
        List<Machine> machines = attempt.random().nextBoolean() ? List.of(node) : cluster.machinesOf(node.region());
        announce(attempt, machines + " lose power", node.region());
        return lastUntil(attempt, cutPower(machines));
    }

    Effect blackOut(Attempt attempt) {
        announce(attempt, "all machines lose power");
        return lastUntil(attempt, cutPower(cluster.machines()));
    }

    /** Returns what restores the power. Until then, their peers get no resets. */
    Runnable cutPower(List<Machine> machines) {
        List<Host> hosts = machines.stream().map(Machine::host).toList();
        Runnable reconnect = add(LinkFault.cut((from, to) -> hosts.contains(from) || hosts.contains(to)));
        for (Machine machine : machines) {
            machine.hold();
            machine.disk().losePower();
        }
        return () -> {
            reconnect.run();
            machines.forEach(Machine::release);
        };
    }

    /** The target, or another node, whose data the cluster can do without. */
    private Optional<Machine> dispensable(Attempt attempt) {
        return Optional.of(attempt.target())
                .filter(cluster::isDispensable)
                .or(() -> attempt.anyOf(cluster.serving().stream().filter(cluster::isDispensable)))
                .filter(_ -> !hasLostCopy);
    }

    Effect loseDisk(Attempt attempt) {
        Machine node = dispensable(attempt).orElse(null);
        if (node == null) {
            return Effect.NONE;
        }
        hasLostCopy = true;
        announce(attempt, node + " loses its disk");
        node.hold();
        node.loseDisk();
        return lastUntil(attempt, node::release);
    }

    Effect stallRepairs(Attempt attempt, ReplicaWatch replicas) {
        announce(attempt, "all repairs of segments stall");
        int before = replicas.repairedChunks();
        replicas.stallRepairs(Duration.ofMillis(attempt.step().millis()));
        var _ = lastUntil(attempt, () -> {});
        return replicas.repairedChunks() > before ? Effect.DONE : Effect.NONE;
    }

    Effect failBackupTarget(Attempt attempt) {
        BackupTarget target = cluster.backupTarget();
        boolean losesFiles = attempt.random().nextBoolean();
        announce(attempt, "the backup target fails" + (losesFiles ? ", and loses the backups of databases" : ""));
        target.beginOutage();
        if (losesFiles) {
            target.loseDatabaseBackups();
        }
        int before = target.errors();
        var _ = lastUntil(attempt, target::endOutage);
        return target.errors() > before ? Effect.DONE : Effect.NONE;
    }

    /** The database wakes when its clients return, at the end of the step. */
    Effect damageSleepFile(Attempt attempt, Admin admin) {
        Machine node = dispensable(attempt).orElse(null);
        Database database = attempt.database();
        if (node == null || !database.exists()) {
            return Effect.NONE;
        }
        hasLostCopy = true;
        database.idleUntil(scheduler.nowNanos()
                + TimeUnit.MILLISECONDS.toNanos(attempt.step().millis() + 1_000));
        scheduler.sleep(300);
        var _ = admin.call(node, "sleep name=" + database.name());
        // A restore may have wiped the disk meanwhile.
        List<Path> damaged = !node.isServing()
                ? List.of()
                : node.disk().damage(Pattern.compile("store/groups/[^/]+/sleeping/db-.*"));
        announce(attempt, "damaged " + damaged);
        return damaged.isEmpty() ? Effect.NONE : lastUntil(attempt, () -> {});
    }

    Effect forceValuesCold(Attempt attempt) {
        announce(attempt, "values go cold");
        for (int millis = 0; millis < attempt.step().millis(); millis += 200) {
            cluster.machines().forEach(Faults::armColdValues);
            scheduler.sleep(200);
        }
        return Effect.DONE;
    }

    static void armColdValues(Machine machine) {
        machine.node()
                .filter(_ -> machine.isServing())
                .ifPresent(node -> node.serving().store().failpoints().arm(Failpoint.VALUES_GO_COLD));
    }

    Effect damageColdFiles(Attempt attempt) {
        Machine node = dispensable(attempt).orElse(null);
        if (node == null) {
            return Effect.NONE;
        }
        hasLostCopy = true;
        armColdValues(node);
        // With luck, a snapshot links the files meanwhile.
        scheduler.sleep(600 + attempt.step().millis());
        // A saved file has two links, of which either may be lost.
        String folder = cluster.tuning().oneOf("damaged links", List.of(".+", ".+", "[^/]+/cold", ".+/snapshot_\\d+"));
        return damageFiles(
                attempt,
                node,
                Pattern.compile("store/groups/" + folder + "/cold-\\p{XDigit}+"),
                Pattern.compile("store/groups/[^/]+/cold/cold-\\p{XDigit}+"));
    }

    /** Any node can do without them, because an index is derived from the keys. */
    Effect damageIndexes(Attempt attempt) {
        Pattern files = Pattern.compile(".+/\\d+-\\p{XDigit}{32}/" + attempt.oneOf(List.of(".+", "_.+", "segments.+")));
        return damageFiles(attempt, attempt.target(), files, files);
    }

    /** @param oneLinkEach matches each file once, since flipping a bit twice would repair it */
    private Effect damageFiles(Attempt attempt, Machine node, Pattern files, Pattern oneLinkEach) {
        if (!node.isServing()) {
            return Effect.NONE;
        }
        FileDamage kind = attempt.oneOf(List.of(FileDamage.values()));
        boolean isStopped = attempt.random().nextBoolean();
        if (isStopped) {
            node.hold();
        }
        List<Path> damaged = switch (kind) {
            case ZEROED -> node.disk().overwrite(files);
            case ONE_BIT -> node.disk().damage(oneLinkEach);
            case MISSING -> node.disk().delete(files);
            case EMPTY -> node.disk().truncate(files, 0);
            case CUT_SHORT -> node.disk().truncate(files, 5);
        };
        announce(attempt, (isStopped ? node + " crashes; " : "") + kind + ": " + damaged, node.region());
        Effect effect = lastUntil(attempt, isStopped ? node::release : () -> {});
        return damaged.isEmpty() ? Effect.NONE : effect;
    }

    private enum FileDamage {
        ZEROED,
        ONE_BIT,
        MISSING,
        EMPTY,
        CUT_SHORT
    }

    Effect damageReplicas(Attempt attempt) {
        Machine node = dispensable(attempt).orElse(null);
        if (node == null) {
            return Effect.NONE;
        }
        hasLostCopy = true;
        ReplicaDamage kind = attempt.oneOf(List.of(ReplicaDamage.values()));
        List<Machine> peers = cluster.machinesOf(node.region()).stream()
                .filter(peer -> !peer.equals(node))
                .toList();
        List<Machine> down = new ArrayList<>(List.of(node));
        if (attempt.random().nextBoolean() && peers.size() > 1) {
            // The damaged node and the peer that lags are then a majority that lacks acknowledged writes.
            announce(attempt, peers.getFirst() + " is cut off until " + peers.getLast() + " crashes");
            Runnable reconnect = isolate(peers.getFirst().host()::equals);
            scheduler.sleep(4_000);
            down.add(peers.getLast());
            down.forEach(Machine::hold);
            reconnect.run();
        } else if (attempt.random().nextBoolean()) {
            node.hold();
        } else {
            node.shutDownAndHold();
        }
        List<Path> damaged = kind.applyTo(node.disk());
        announce(attempt, down + " stop; " + kind + ": " + damaged);
        // A change or a failover may leave a group that cannot do without this replica.
        Optional<Long> version = settledVersion();
        node.loseDiskIfRefused(() -> version.isEmpty() || !version.equals(settledVersion()));
        down.removeFirst().release();
        Effect effect = lastUntil(attempt, () -> down.forEach(Machine::release));
        return damaged.isEmpty() ? Effect.NONE : effect;
    }

    private Optional<Long> settledVersion() {
        return cluster.topology().filter(known -> !known.isChanging()).map(Topology::version);
    }

    private enum ReplicaDamage {
        VOTE_CHANGED,
        VOTE_UNREADABLE,
        MANIFEST_CHANGED,
        LOG_MISSING,
        LOG_UNREADABLE,
        SNAPSHOT_CUT_SHORT,
        SNAPSHOT_UNREADABLE;

        List<Path> applyTo(Disk disk) {
            return switch (this) {
                case VOTE_CHANGED -> disk.damage(ofReplicas("meta/vote"));
                case VOTE_UNREADABLE -> disk.failReads(ofReplicas("meta/vote"));
                case MANIFEST_CHANGED -> disk.damage(ofReplicas("log/segments"));
                case LOG_MISSING -> disk.delete(ofReplicas("log/.+\\.entries"));
                case LOG_UNREADABLE -> disk.failReads(ofReplicas("log/.+\\.entries"));
                case SNAPSHOT_CUT_SHORT -> disk.truncate(ofReplicas("snapshot/snapshot_\\d+/keyspace"), 5);
                case SNAPSHOT_UNREADABLE -> disk.failReads(ofReplicas("snapshot/snapshot_\\d+/keyspace"));
            };
        }

        private static Pattern ofReplicas(String files) {
            return Pattern.compile("store/groups/[^/]+/" + files);
        }
    }

    /** Returns what ends the fault. The links then come back at once, or one by one. */
    private Runnable add(LinkFault fault) {
        cluster.network().add(fault);
        Duration time = healingTime();
        return time.isZero()
                ? () -> cluster.network().remove(fault)
                : () -> cluster.network().heal(fault, time, cluster.tuning().isRarely("healing by connection", 2));
    }

    /** How long after the end of a fault the last link comes back. */
    Duration healingTime() {
        return Duration.ofMillis(cluster.tuning().oneOf("healing time", List.of(0, 600, 4_000)));
    }

    Effect breakLinks(Attempt attempt) {
        List<String> names = new ArrayList<>();
        double share = attempt.oneOf(List.of(0.15, 0.3, 0.6));
        for (Machine from : cluster.machines()) {
            for (Machine to : cluster.machines()) {
                if (!from.equals(to) && attempt.random().nextDouble() < share) {
                    names.add(from + " to " + to);
                    Runnable repair =
                            add(LinkFault.cut((one, other) -> one.equals(from.host()) && other.equals(to.host())));
                    var _ = scheduler.after(
                            attempt.random().nextLong(1 + attempt.step().millis() * 1_000_000L), repair);
                }
            }
        }
        announce(attempt, "the links from " + names + " fail");
        return names.isEmpty() ? Effect.NONE : lastUntil(attempt, () -> {});
    }

    /** Cuts the links between nodes that leave a side. Clients can still reach it. */
    Runnable isolate(Predicate<Host> isInside) {
        Runnable reconnect = add(LinkFault.cut(betweenNodes((from, to) -> isInside.test(from) != isInside.test(to))));
        isolated.add(isInside);
        return () -> {
            isolated.remove(isInside);
            reconnect.run();
        };
    }

    /** Returns what lets clients and the operator reach these hosts again. */
    Runnable turnClientsAway(List<Host> hosts) {
        LinkFault fault = LinkFault.cut((from, to) -> from.equals(cluster.harnessHost()) && hosts.contains(to));
        cluster.network().add(fault);
        return () -> cluster.network().remove(fault);
    }

    /** Whether a region is cut off from all others. */
    boolean isIsolated(String region) {
        return isolated.stream()
                .anyMatch(side ->
                        cluster.machinesOf(region).stream().map(Machine::host).allMatch(side));
    }

    private BiPredicate<Host, Host> betweenNodes(BiPredicate<Host, Host> applies) {
        Host harness = cluster.harnessHost();
        return (from, to) -> applies.test(from, to) && !from.equals(harness) && !to.equals(harness);
    }

    Effect partitionNode(Attempt attempt) {
        Machine node = attempt.target();
        announce(attempt, node + " is cut off", node.region());
        return lastUntil(attempt, isolate(node.host()::equals));
    }

    Effect partitionOneWay(Attempt attempt) {
        Host host = attempt.target().host();
        boolean isOutbound = attempt.random().nextBoolean();
        announce(attempt, host.name() + " cannot " + (isOutbound ? "send" : "receive"), host.region());
        return lastUntil(attempt, add(LinkFault.cut(betweenNodes((from, to) -> host.equals(isOutbound ? from : to)))));
    }

    Effect partitionPartly(Attempt attempt) {
        Host host = attempt.target().host();
        List<Host> others = cluster.machines().stream()
                .map(Machine::host)
                .filter(other -> !other.equals(host))
                .toList();
        List<Host> near = others.stream()
                .filter(other -> other.region().equals(host.region()))
                .toList();
        List<Host> lost;
        if (near.isEmpty() || attempt.random().nextBoolean()) {
            lost = others.stream().filter(other -> !near.contains(other)).toList();
        } else {
            lost = attempt.random().nextBoolean() ? near : List.of(attempt.oneOf(near));
        }
        announce(
                attempt,
                host.name() + " is cut off from "
                        + lost.stream().map(Host::name).toList(),
                host.region());
        return lastUntil(
                attempt,
                add(LinkFault.cut((from, to) ->
                        (from.equals(host) && lost.contains(to)) || (to.equals(host) && lost.contains(from)))));
    }

    /** Cuts a region off, or only from one other. */
    Effect partitionRegion(Attempt attempt) {
        String region = attempt.target().region();
        String other = attempt.oneOf(cluster.regions());
        if (other.equals(region)) {
            announce(attempt, "region " + region + " is cut off", region);
            return lastUntil(attempt, isolate(host -> host.region().equals(region)));
        }
        announce(attempt, "regions " + region + " and " + other + " cannot reach each other", region, other);
        return lastUntil(attempt, separate(region, other));
    }

    /** Returns what brings the target's region back. */
    Runnable takeRegionDown(Attempt attempt) {
        String region = attempt.target().region();
        List<Machine> machines = cluster.machinesOf(region);
        Predicate<Host> isInside = host -> host.region().equals(region);
        Outage outage = attempt.oneOf(List.of(Outage.values()));
        announce(attempt, "region " + region + " has the outage " + outage, region);
        return switch (outage) {
            case CRASH -> {
                machines.forEach(Machine::hold);
                yield () -> machines.forEach(Machine::release);
            }
            case POWER_LOSS -> cutPower(machines);
            case CUT_OFF -> isolate(isInside);
            case CANNOT_SEND ->
                add(LinkFault.cut(betweenNodes((from, to) -> isInside.test(from) && !isInside.test(to))));
            case CANNOT_RECEIVE ->
                add(LinkFault.cut(betweenNodes((from, to) -> !isInside.test(from) && isInside.test(to))));
        };
    }

    /** Cuts the links between two regions. */
    Runnable separate(String region, String other) {
        return add(LinkFault.cut(between(region, other).or(between(other, region))));
    }

    private static BiPredicate<Host, Host> between(String source, String destination) {
        return (from, to) -> from.region().equals(source) && to.region().equals(destination);
    }

    Effect slowDownLink(Attempt attempt) {
        String region = attempt.target().region();
        String other = attempt.oneOf(cluster.regions());
        Duration delay = Duration.ofMillis(attempt.oneOf(List.of(100, 400, 1_200, 4_000)));
        boolean isPartial = attempt.random().nextBoolean();
        announce(
                attempt,
                "%s connections from %s to %s take %d ms longer"
                        .formatted(isPartial ? "some" : "all", region, other, delay.toMillis()),
                region,
                other);
        return lastUntil(attempt, add(new LinkFault(between(region, other), delay, isPartial)));
    }

    /** Mostly the log of the database's group or of its move's target, and mostly in all regions without voters. */
    Effect holdBackLog(Attempt attempt) {
        Topology topology = cluster.topology().orElse(null);
        if (topology == null) {
            return Effect.NONE;
        }
        List<Group> groups = new ArrayList<>(List.of(attempt.oneOf(topology.groups())));
        Stream.concat(
                        cluster.mainGroupOf(attempt.database().name()).stream(),
                        topology.move().map(MoveRecord::getTarget).stream())
                .flatMap(name -> topology.findGroup(GroupId.parse(name)).stream())
                .forEach(group -> groups.addAll(List.of(group, group)));
        boolean isAimed = attempt.step().trigger() == Trigger.SNAPSHOT_REQUESTED;
        Group group = isAimed ? groups.getLast() : attempt.oneOf(groups);
        String spared = !isAimed && attempt.random().nextInt(4) == 0 ? attempt.oneOf(cluster.regions()) : "";
        List<Machine> lagging = cluster.serving().stream()
                .filter(node ->
                        group.isOn(new NodeId(node.name())) && !node.region().equals(spared))
                .filter(node -> group.voters().stream()
                        .noneMatch(voter -> topology.node(voter).region().name().equals(node.region())))
                .toList();
        announce(attempt, lagging + " get no entries of group " + group.id());
        lagging.forEach(node -> freezeLog(attempt, node, group));
        return lagging.isEmpty() ? Effect.NONE : lastUntil(attempt, () -> {});
    }

    Effect holdBackNode(Attempt attempt) {
        Machine node = attempt.target();
        boolean isOfAll = attempt.random().nextBoolean();
        List<Group> groups = cluster.topology().stream()
                .flatMap(known -> known.groups().stream())
                .filter(group -> group.voters().size() > 2 || !group.isVoter(new NodeId(node.name())))
                .filter(_ -> node.isServing() && (isOfAll || attempt.random().nextBoolean()))
                .toList();
        announce(
                attempt,
                node + " gets no entries of " + groups.stream().map(Group::id).toList(),
                node.region());
        groups.forEach(group -> freezeLog(attempt, node, group));
        return groups.isEmpty() ? Effect.NONE : lastUntil(attempt, () -> {});
    }

    private void freezeLog(Attempt attempt, Machine node, Group group) {
        Store store = node.node().orElseThrow().serving().store();
        Duration time = Duration.ofMillis(attempt.step().millis());
        scheduler.spawn(
                node.process().orElseThrow(),
                "fault",
                () -> store.replica(group.id().toString())
                        .filter(replica -> !replica.isLeader())
                        .ifPresent(replica -> replica.members().freezeLog(time)));
    }

    Effect skewClock(Attempt attempt) {
        Machine node = attempt.target();
        int millis = attempt.oneOf(List.of(200, 1_000, 30_000, 3_600_000)) * attempt.oneOf(List.of(1, -1));
        announce(attempt, "the clock of " + node + " is " + millis + " ms ahead");
        node.setClockAhead(Duration.ofMillis(millis));
        return lastUntil(attempt, () -> node.setClockAhead(Duration.ZERO));
    }

    Effect stall(Attempt attempt) {
        Machine node = attempt.target();
        SimulatedProcess process = node.process().orElse(null);
        if (process == null) {
            return Effect.NONE;
        }
        Duration time = Duration.ofMillis(attempt.step().millis());
        if (attempt.random().nextBoolean()) {
            announce(attempt, node + " stalls", node.region());
            scheduler.pause(process, time);
        } else {
            announce(attempt, "a thread of " + node + " stalls", node.region());
            process.stallOneThread(time);
        }
        return lastUntil(attempt, () -> {});
    }

    Effect stutter(Attempt attempt) {
        announce(attempt, "the nodes stutter");
        SplittableRandom random = attempt.random();
        long endNanos = scheduler.nowNanos() + attempt.step().millis() * 1_000_000L;
        while (scheduler.nowNanos() < endNanos) {
            Duration time = Duration.ofMillis(random.nextInt(random.nextBoolean() ? 300 : 1_500));
            cluster.anyServing().process().ifPresent(process -> {
                if (random.nextBoolean()) {
                    scheduler.pause(process, time);
                } else {
                    process.stallOneThread(time);
                }
            });
            scheduler.sleep(random.nextInt(600));
        }
        return Effect.DONE;
    }

    Effect slowDownSyncs(Attempt attempt) {
        Machine node = attempt.target();
        Duration delay = Duration.ofMillis(attempt.oneOf(List.of(30, 200, 1_000, 4_000)));
        List<Machine> slow = attempt.random().nextBoolean() ? List.of(node) : cluster.machinesOf(node.region());
        announce(attempt, "each sync of " + slow + " takes " + delay.toMillis() + " ms", node.region());
        slow.forEach(machine -> machine.disk().slowDownSyncs(delay));
        return lastUntil(attempt, () -> slow.forEach(machine -> machine.disk().slowDownSyncs(Duration.ZERO)));
    }

    Effect failSyncs(Attempt attempt) {
        Disk disk = attempt.target().disk();
        int before = disk.failures();
        // Its replicas may stay stopped afterwards, so it is not confined to its time.
        announce(
                attempt,
                "the syncs of " + attempt.target() + " fail",
                attempt.target().region());
        disk.failSyncs(true);
        var _ = lastUntil(attempt, () -> disk.failSyncs(false));
        return disk.failures() > before ? Effect.DONE : Effect.NONE;
    }
}
