// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.cluster;

import io.meridian.control.doctor.ClusterDiagnostics;
import io.meridian.management.json.Doc;
import io.meridian.metadata.Group;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Survival;
import io.meridian.metadata.Topology;
import io.meridian.proto.Diagnostics;
import io.meridian.proto.ReplicaDiagnostics;
import io.meridian.proto.ReplicaPosition;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The cluster as one node sees it. */
record ClusterStatus(
        String cluster,
        @Doc("The node that asked the others.") String servedBy,
        long topologyVersion,

        @Doc("The move or topology change in progress.") @Nullable
        String change,

        List<ClusterRegion> regions,
        List<ClusterGroup> groups,

        @Doc("The edge nodes that have probed a responding node in the last 30 seconds, by name.")
        List<ClusterEdge> edges) {

    record ClusterRegion(String name, List<ClusterNode> nodes) {}

    record ClusterNode(
            String name,
            @Doc("The address of its peer port.") String peer,
            @Doc("Whether it answered the serving node.") boolean responds,
            @Doc("Whether it is being removed.") boolean leaving,
            @Nullable String version,

            @Doc("Why it did not answer, that its disk hangs, or which databases fill its memory.") @Nullable
            String problem) {}

    record ClusterGroup(
            String id,
            String home,

            @Doc("healthy, degraded (a replica is not healthy), no-leader or starting.")
            String state,

            @Doc("Whether it also keeps the topology and the records of databases.")
            boolean metadata,

            @Doc("Whether it is reserved for one database.") boolean dedicated,

            @Doc("The loss that it is meant to survive: node or region.")
            String survive,

            @Doc("The loss that it would survive now: nothing, node or region.")
            String survives,

            @Doc("Absent if it has none. It is a silent node if healthy replicas follow that.") @Nullable
            String leader,

            @Doc("How many voters respond, can write and are up to date.")
            int healthyVoters,

            @Doc("Voters first.") List<GroupReplica> replicas) {}

    record GroupReplica(
            String node,

            @Doc("leader, follower or learner. Any voter that is not the group's leader is a follower.")
            String role,

            @Doc("healthy, lagging, hindered, stopped, missing, or silent if its node is.")
            String state,

            @Nullable Long term,
            @Nullable Long appliedIndex,

            @Doc("How many committed entries it has yet to apply.") @Nullable
            Long lagEntries,

            @Doc("An upper bound on the age of its data; absent if unknown.") @Nullable
            Long stalenessMillis,

            @Doc("The heap that its keys and values use.") @Nullable
            Long memoryBytes,

            @Doc("How many segments of topics it lacks; absent if none. It is lagging meanwhile.") @Nullable
            Long missingSegments,

            @Doc("How many of those no reachable node has; absent if none.") @Nullable
            Long unavailableSegments,

            @Doc("Why it is hindered or stopped.") @Nullable String problem) {}

    static ClusterStatus of(String self, ClusterDiagnostics found) {
        Topology topology = found.topology();
        return new ClusterStatus(
                topology.cluster(),
                self,
                topology.version(),
                topology.isChanging()
                        ? topology.record().getChange().getDescription()
                        : topology.move().map(move -> move.getDescription()).orElse(null),
                topology.regions().stream()
                        .map(region -> new ClusterRegion(
                                region.id().name(),
                                region.nodes().stream()
                                        .map(node -> nodeOf(node, found))
                                        .toList()))
                        .toList(),
                topology.groups().stream().map(group -> groupOf(group, found)).toList(),
                ClusterEdge.allOf(found.reports()));
    }

    private static ClusterNode nodeOf(NodeAddress node, ClusterDiagnostics found) {
        String name = node.id().name();
        Diagnostics report = found.reports().get(name);
        return new ClusterNode(
                name,
                node.peer().toString(),
                report != null,
                found.topology().isLeaving(node.id()),
                report == null ? null : report.getVersion(),
                report == null ? found.unresponsive().get(name) : problemOf(report));
    }

    private static @Nullable String problemOf(Diagnostics report) {
        if (report.getDiskHangs()) {
            return "its disk hangs";
        }
        return report.getMemoryProblem().isEmpty() ? null : report.getMemoryProblem();
    }

    private static ClusterGroup groupOf(Group group, ClusterDiagnostics found) {
        Optional<String> leader = found.leaderOf(group);
        long committed = leader.flatMap(node -> found.replica(node, group))
                .map(replica -> replica.getPosition().getCommittedIndex())
                .orElse(0L);
        List<GroupReplica> replicas = group.nodes().stream()
                .map(node -> replicaOf(node.name(), roleOf(node, group, leader), group, committed, found))
                .toList();
        int healthyVoters = found.healthyVoters(group).size();
        boolean isHealthy = healthyVoters == group.voters().size()
                && replicas.stream().allMatch(replica -> replica.state().equals("healthy"));
        String state = isHealthy ? "healthy" : "degraded";
        return new ClusterGroup(
                group.id().toString(),
                group.home().name(),
                group.isStarting() ? "starting" : leader.isEmpty() ? "no-leader" : state,
                group.id().equals(found.topology().metadataGroup().id()),
                group.isDedicated(),
                Survival.of(group.survivesRegion()).word(),
                found.survivalOf(group).word(),
                leader.orElse(null),
                healthyVoters,
                replicas);
    }

    private static String roleOf(NodeId node, Group group, Optional<String> leader) {
        if (leader.equals(Optional.of(node.name()))) {
            return "leader";
        }
        return group.isVoter(node) ? "follower" : "learner";
    }

    private static GroupReplica replicaOf(
            String node, String role, Group group, long committed, ClusterDiagnostics found) {
        ReplicaDiagnostics replica = found.replica(node, group).orElse(null);
        if (replica == null) {
            String state = found.reports().containsKey(node) ? "missing" : "silent";
            return new GroupReplica(node, role, state, null, null, null, null, null, null, null, null);
        }
        // Nodes of the previous release report no position.
        Optional<ReplicaPosition> position = Optional.of(replica.getPosition()).filter(_ -> replica.hasPosition());
        String problem = replica.getProblem().isEmpty() ? replica.getDegradation() : replica.getProblem();
        return new GroupReplica(
                node,
                role,
                stateOf(replica),
                position.map(ReplicaPosition::getTerm).orElse(null),
                position.map(ReplicaPosition::getAppliedIndex).orElse(null),
                position.map(at -> Math.max(committed, at.getCommittedIndex()) - at.getAppliedIndex())
                        .orElse(null),
                replica.getStalenessMillis() == Long.MAX_VALUE ? null : replica.getStalenessMillis(),
                position.map(ReplicaPosition::getMemoryBytes).orElse(null),
                replica.getMissingSegments() == 0 ? null : replica.getMissingSegments(),
                replica.getUnavailableSegments() == 0 ? null : replica.getUnavailableSegments(),
                problem.isEmpty() ? null : problem);
    }

    private static String stateOf(ReplicaDiagnostics replica) {
        if (!replica.getProblem().isEmpty()) {
            return "stopped";
        }
        if (!replica.getDegradation().isEmpty()) {
            return "hindered";
        }
        return ClusterDiagnostics.isHealthy(replica) && replica.getMissingSegments() == 0 ? "healthy" : "lagging";
    }
}
