// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.cluster;

import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.server.config.NodeConfig;
import io.meridian.simulation.client.Http;
import io.meridian.simulation.disk.BackupTarget;
import io.meridian.simulation.disk.Disks;
import io.meridian.simulation.network.Host;
import io.meridian.simulation.network.Network;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.plan.Plan;
import io.meridian.simulation.plan.Shape;
import io.meridian.simulation.plan.Tuning;
import io.meridian.simulation.runtime.Scheduler;
import io.meridian.store.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * The machines of a scenario, and what the operator knows about them.
 *
 * <p>It reads only volatile fields of the nodes: a lock could belong to a thread that is stalled or dead.
 */
public final class Cluster {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    private final Scheduler scheduler;
    private final Network network;
    private final Disks disks;
    private final Timeline timeline;
    private final Shape shape;
    private final Tuning tuning;
    private final Configuration configuration;
    private final Host harnessHost;

    private final List<Machine> machines = new ArrayList<>();
    private final List<Machine> initial = new ArrayList<>();
    private final Set<String> irreplaceable = new HashSet<>();
    private int restores;
    private boolean isNew = true;
    private Outdated ofUnmounted = Outdated.STILL_NEW;

    /** The configuration files that operators forget to update. */
    public enum Outdated {
        STILL_NEW,
        /** That of the first node of a cluster which has grown since. */
        ONLY_ITSELF
    }

    public Cluster(Scheduler scheduler, Network network, Disks disks, Timeline timeline, Plan plan) {
        this.scheduler = scheduler;
        this.network = network;
        this.disks = disks;
        this.timeline = timeline;
        this.shape = plan.shape();
        this.tuning = plan.tuning();
        this.configuration = new Configuration(plan, disks.backupTarget().folder());
        this.harnessHost = network.addHost(scheduler.harness().name(), "");
        for (int i = 0; i < shape.nodes().size(); i++) {
            for (int n = 0; n < shape.nodes().get(i); n++) {
                initial.add(addMachine(shape.regions().get(i)));
            }
        }
        if (plan.has(Action.UPGRADE)) {
            initial.forEach(configuration::cap);
        }
    }

    public Scheduler scheduler() {
        return scheduler;
    }

    public Network network() {
        return network;
    }

    public Disks disks() {
        return disks;
    }

    public BackupTarget backupTarget() {
        return disks.backupTarget();
    }

    public Configuration configuration() {
        return configuration;
    }

    public Tuning tuning() {
        return tuning;
    }

    /** Whether the operator acts at once, and does not wait for results. Even then no warning is overridden. */
    public boolean isOperatorHasty() {
        return tuning.isRarely("hasty operator", 2);
    }

    public Timeline timeline() {
        return timeline;
    }

    public List<String> regions() {
        return shape.regions();
    }

    /** The host of the clients and the queue's receiver, which can reach every machine that has power. */
    public Host harnessHost() {
        return harnessHost;
    }

    // --- Machines

    /** Adds a machine whose node is disabled. */
    public Machine addMachine(String region) {
        String name = region + "-" + (machinesOf(region).size() + 1);
        Machine machine =
                new Machine(scheduler, timeline, network.addHost(name, region), disks.add(name), this::configurationOf);
        machines.add(machine);
        return machine;
    }

    /** Chooses the file with which nodes start while they lack their volumes. */
    public void configureUnmounted(Outdated file) {
        ofUnmounted = file;
    }

    public NodeConfig configurationOf(Machine machine) {
        if (machine.disk().isUnmounted() && !isNew) {
            boolean isAlone = ofUnmounted == Outdated.ONLY_ITSELF
                    && machine.region().equals(regions().getFirst());
            return configuration.of(name(), !isAlone, machine, isAlone ? List.of(machine) : initial);
        }
        List<Machine> listed = machines.stream()
                .filter(other -> other.equals(machine) || initial.contains(other) || (!isNew && isMember(other)))
                .toList();
        return configuration.of(name(), isNew && initial.contains(machine), machine, listed);
    }

    public List<Machine> machines() {
        return List.copyOf(machines);
    }

    public List<Machine> initialMachines() {
        return List.copyOf(initial);
    }

    public List<Machine> machinesOf(String region) {
        return machines.stream()
                .filter(machine -> machine.region().equals(region))
                .toList();
    }

    public Machine machine(String name) {
        return machines.stream()
                .filter(machine -> machine.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no machine " + name));
    }

    public List<Machine> serving() {
        return machines.stream().filter(Machine::isServing).toList();
    }

    /** A random machine that serves, or else any. */
    public Machine anyServing() {
        List<Machine> candidates = serving().isEmpty() ? machines : serving();
        return candidates.get(scheduler.random().nextInt(candidates.size()));
    }

    // --- Bootstrap and restore

    public String name() {
        return "cluster-" + restores;
    }

    /** Whether the nodes' files say {@code initial-cluster-state: new}. */
    public boolean isNew() {
        return isNew;
    }

    /** Starts the initial machines, and returns whether all of them have become ready in time. */
    public boolean start() {
        initial.forEach(Machine::enable);
        BooleanSupplier isUp = () -> initial.stream().allMatch(machine -> machine.isHeld() || isReady(machine));
        for (long waited = 0; !isUp.getAsBoolean(); waited += 250) {
            if (waited > START_TIMEOUT.toMillis()) {
                return false;
            }
            scheduler.sleep(250);
        }
        isNew = initial.stream().anyMatch(Machine::isHeld) && isNew;
        return true;
    }

    private boolean isReady(Machine machine) {
        return machine.isServing() && probe(machine, "/readyz").status() == 200;
    }

    public Http.Response probe(Machine machine, String path) {
        return new Http(network)
                .send(machine.address(Machine.ADMIN_PORT), "GET " + path, List.of(), "", Duration.ofSeconds(2));
    }

    /** Gives the configuration files the next cluster name, or the previous one. The nodes must be disabled. */
    public void rename(boolean isForRestore) {
        restores += isForRestore ? 1 : -1;
        isNew = isForRestore;
    }

    // --- Topology

    /** The latest topology that a running node has. */
    public Optional<Topology> topology() {
        Optional<Topology> latest = serving().stream()
                .flatMap(machine -> machine.node().stream())
                .map(node -> node.serving().topology())
                .max(Comparator.comparingLong(Topology::metadataEpoch).thenComparingLong(Topology::version));
        latest.ifPresent(topology -> topology.groups().stream()
                .filter(group -> group.voters().size() < 3)
                .forEach(group -> group.voters().forEach(voter -> irreplaceable.add(voter.name()))));
        return latest;
    }

    /** Whether a failover has taken effect, and all running nodes have the same topology, with no change pending. */
    public boolean isPastFailover() {
        return topology()
                .filter(latest -> !latest.isChanging()
                        && latest.groups().stream()
                                .anyMatch(group -> group.lineage().hasEpoch())
                        && serving().stream()
                                .allMatch(machine -> machine.node()
                                                .orElseThrow()
                                                .serving()
                                                .topology()
                                                .version()
                                        == latest.version()))
                .isPresent();
    }

    public boolean isMember(Machine machine) {
        return topology()
                .map(known -> known.regionOf(machine.name()).isPresent())
                .orElse(machine.isEnabled());
    }

    /** Whether each group that it has been seen to vote in had at least three voters. */
    public boolean isDispensable(Machine machine) {
        return topology().isPresent() && !isNew && !irreplaceable.contains(machine.name());
    }

    /** Whether most voters of each group are on machines that are up. */
    public boolean hasMajorities() {
        return topology().stream().flatMap(known -> known.groups().stream()).allMatch(this::hasMajority);
    }

    private boolean hasMajority(Group group) {
        long up = group.voters().stream()
                .map(voter -> machine(voter.name()))
                .filter(machine -> machine.isEnabled() && !machine.isHeld())
                .count();
        return 2 * up > group.voters().size();
    }

    /** Whether most voters in a group's newest log are running. During a change, the topology names others. */
    public boolean hasLoggedMajority(String group) {
        Map<String, Replica> running = new TreeMap<>();
        for (Machine machine : serving()) {
            machine.node()
                    .flatMap(node -> node.serving().store().replica(group))
                    .filter(replica -> !replica.members().report(false).getIsStopped())
                    .ifPresent(replica -> running.put(machine.name(), replica));
        }
        running.values().removeIf(replica -> !replica.members().report(false).getVotes());
        return running.values().stream()
                .max(Comparator.comparingLong(Replica::appliedIndex))
                .map(newest -> newest.members().otherVoters())
                .filter(others ->
                        2 * (1 + others.stream().filter(running::containsKey).count()) > 1 + others.size())
                .isPresent();
    }

    /** The regions in which a group has replicas; none if no running node knows it. */
    public List<String> regionsOf(String group) {
        return topology().stream()
                .flatMap(known -> known.findGroup(GroupId.parse(group)).stream()
                        .flatMap(found -> known.regionsOf(found).stream()))
                .map(RegionId::name)
                .toList();
    }

    /** The group that has the database's users and topics, as far as a running node knows. */
    public Optional<String> mainGroupOf(String database) {
        return topology()
                .flatMap(known -> serving().stream()
                        .flatMap(machine ->
                                machine.node().orElseThrow().serving().router().catalog().find(database).stream())
                        .findFirst()
                        .map(found -> known.layoutOf(found).main()));
    }

    /** The managed database with this UUID, as far as a running node knows. */
    public Optional<io.meridian.metadata.Database> find(String uuid) {
        return serving().stream()
                .flatMap(machine -> machine.node().orElseThrow().serving().router().catalog().findByUuid(uuid).stream())
                .findFirst();
    }

    /** A database's main group in the newest topology. */
    public Optional<Group> groupOf(Database database) {
        return mainGroupOf(database.name())
                .flatMap(name -> topology().flatMap(known -> known.findGroup(GroupId.parse(name))));
    }
}
