// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.proto.NodeLoad;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The loads and the health that the nodes reported at about the same time.
 *
 * @param loads of the nodes that responded; the default instance for one that is still starting
 * @param ready those that have started, and whose replicas have all caught up
 * @param leaderless the groups without a leader, including restored ones that have yet to start
 */
public record LoadSurvey(Topology topology, Map<NodeId, NodeLoad> loads, Set<NodeId> ready, List<GroupId> leaderless) {
    static LoadSurvey of(ReplicaReports reports, Map<NodeId, NodeLoad> loads) {
        Topology now = reports.topology();
        List<Group> begun =
                now.groups().stream().filter(group -> !group.isStarting()).toList();
        return new LoadSurvey(
                now,
                loads,
                loads.entrySet().stream()
                        .filter(node -> node.getValue().getCores() > 0)
                        .map(Map.Entry::getKey)
                        .filter(node -> reports.mayVote(node)
                                && begun.stream().allMatch(group -> reports.hasCaughtUp(node, group)))
                        .collect(Collectors.toSet()),
                Stream.concat(
                                begun.stream().map(Group::id).filter(id -> !reports.isLed(id)),
                                reports.reservedNames().stream())
                        .sorted()
                        .toList());
    }
}
