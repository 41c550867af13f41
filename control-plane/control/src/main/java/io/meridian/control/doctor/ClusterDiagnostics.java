// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Survival;
import io.meridian.metadata.Topology;
import io.meridian.proto.Diagnostics;
import io.meridian.proto.ReplicaDiagnostics;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The diagnostics that all nodes reported at about the same time.
 *
 * @param reports by node name
 * @param unresponsive the remaining nodes of the topology, each with the reason why it sent no report
 * @param databases those to examine
 */
public record ClusterDiagnostics(
        Topology topology,
        Map<String, Diagnostics> reports,
        Map<String, String> unresponsive,
        List<Database> databases) {
    /** A replica updates its staleness ten times a second, and an election takes up to four seconds. */
    static final long STALE_MILLIS = 5_000;

    /** The state of the replicas alone. */
    public ClusterDiagnostics(Topology topology, Map<String, Diagnostics> reports, Map<String, String> unresponsive) {
        this(topology, reports, unresponsive, List.of());
    }

    List<String> nodes() {
        return topology.nodes().stream().map(node -> node.id().name()).toList();
    }

    static List<String> names(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::name).toList();
    }

    /** The nodes that should have a replica of the group, voters first. */
    static List<String> nodesOf(Group group) {
        return names(group.nodes());
    }

    /** Empty if the node did not respond or has no such replica. */
    public Optional<ReplicaDiagnostics> replica(String node, Group group) {
        String name = group.id().toString();
        return Optional.ofNullable(reports.get(node)).stream()
                .flatMap(report -> report.getReplicasList().stream())
                .filter(replica -> replica.getGroup().equals(name))
                .findFirst();
    }

    static int majority(Group group) {
        return group.voters().size() / 2 + 1;
    }

    /** The healthy voters: they respond, can write, and are up to date. */
    public List<String> healthyVoters(Group group) {
        return names(group.voters()).stream()
                .filter(node -> canVote(node, group))
                .toList();
    }

    private boolean canVote(String node, Group group) {
        return replica(node, group).filter(ClusterDiagnostics::isHealthy).isPresent()
                && !Objects.requireNonNull(reports.get(node)).getDiskHangs();
    }

    /** What a group would survive now. During a change, the voters in its leader's log count too. */
    public Survival survivalOf(Group group) {
        String leader = leaderOf(group).orElse(null);
        if (leader == null) {
            return Survival.NOTHING;
        }
        List<String> others = replica(leader, group)
                .orElse(ReplicaDiagnostics.getDefaultInstance())
                .getOtherVotersList();
        // An earlier release, or a silent leader, names none.
        List<NodeId> voters = others.isEmpty() && !topology.isChanging()
                ? group.voters()
                : Stream.concat(Stream.of(leader), others.stream())
                        .map(NodeId::new)
                        .toList();
        return Survival.of(voters, voter -> canVote(voter.name(), group) && hasSegments(voter.name(), group), topology);
    }

    private boolean hasSegments(String node, Group group) {
        return replica(node, group)
                .filter(replica -> replica.getMissingSegments() <= replica.getUnavailableSegments())
                .isPresent();
    }

    /** Whether a replica is running and up to date. */
    public static boolean isHealthy(ReplicaDiagnostics replica) {
        return replica.getServes()
                && replica.getProblem().isEmpty()
                && replica.getDegradation().isEmpty()
                && replica.getStalenessMillis() <= STALE_MILLIS;
    }

    boolean hasLeader(Group group) {
        return leaderOf(group).isPresent();
    }

    /** The node that reports that it leads in the latest term, or else a silent one that a healthy replica follows. */
    public Optional<String> leaderOf(Group group) {
        Map<String, ReplicaDiagnostics> replicas = new TreeMap<>();
        nodesOf(group).forEach(node -> replica(node, group).ifPresent(replica -> replicas.put(node, replica)));
        Comparator<ReplicaDiagnostics> byTerm =
                Comparator.comparingLong(replica -> replica.getPosition().getTerm());
        return replicas.entrySet().stream()
                .filter(entry -> entry.getValue().getLeads())
                .max(Map.Entry.comparingByValue(byTerm))
                .map(Map.Entry::getKey)
                .or(() -> replicas.values().stream()
                        .filter(replica -> isHealthy(replica) && unresponsive.containsKey(replica.getLeader()))
                        .max(byTerm)
                        .map(ReplicaDiagnostics::getLeader));
    }

    /** The nodes' own findings and those that follow from all reports together, worst first. */
    public List<Finding> findings() {
        return Diagnosis.findings(this);
    }

    /** The responding nodes, grouped by version. */
    Map<String, List<String>> versions() {
        Map<String, List<String>> nodes = new TreeMap<>();
        new TreeMap<>(reports)
                .forEach((node, report) -> nodes.computeIfAbsent(report.getVersion(), _ -> new ArrayList<>())
                        .add(node));
        return nodes;
    }
}
