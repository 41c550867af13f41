// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.control.operation.LocalReplicasOperation;
import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.operation.Outcome;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.UnknownName;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.store.membership.Replacement;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The operations on one node's replicas: {@code replace-node}, and leadership transfer ({@code hand-over}). */
public record ReplicaOperations(String self, Store store, Supplier<Topology> topology) {
    public void addTo(OperationRegistry operations) {
        operations.add(
                "replace-node",
                Operation.Role.OPERATE,
                new LocalReplicasOperation(
                        this::replaceNode,
                        new NodeId(self),
                        topology,
                        (request, group) ->
                                group.voters().stream().map(NodeId::name).anyMatch(request.required("name")::equals)));
        operations.add("hand-over", Operation.Role.OPERATE, this::transferLeadership);
    }

    private Outcome replaceNode(Operation.Request request) {
        String name = request.required("name");
        List<Replacement> groups = store.replace(name, request.isDryRun());
        if (groups.isEmpty()) {
            return Outcome.refused(whyNoVoter(name, topology.get()));
        }
        // The operation's state is that of its least advanced group. One that has no other voter needs another command,
        // which its line names, and does not keep the node out of the others.
        Topology now = topology.get();
        Outcome.State state = groups.stream()
                .filter(group -> now.findGroup(GroupId.parse(group.group()))
                        .filter(found -> found.voters().size() == 1 && group.state() == Replacement.State.REFUSED)
                        .isEmpty())
                .map(group -> Outcome.State.valueOf(group.state().name()))
                .min(Comparator.naturalOrder())
                .orElse(Outcome.State.REFUSED);
        return new Outcome(
                state,
                groups.stream()
                        .map(group -> "group " + group.group() + ": " + group.text())
                        .collect(Collectors.joining("\n")));
    }

    static String whyNoVoter(String name, Topology topology) {
        return topology.regionOf(name).isEmpty()
                ? UnknownName.node(name, topology)
                : "node " + name + " is not a voter in any group, and a learner needs no replacing: started "
                        + "with an empty data directory, it copies all data automatically";
    }

    private Outcome transferLeadership(Operation.Request request) {
        List<String> led = store.ledWithOthers().stream().map(Replica::group).toList();
        if (led.isEmpty()) {
            return Outcome.done("node " + self + " leads no group that another node could lead");
        }
        if (request.isDryRun()) {
            return Outcome.done("other nodes would lead " + String.join(", ", led));
        }
        Map<String, Boolean> groups = store.transferLeadership();
        String text = groups.entrySet().stream()
                .map(group -> "group " + group.getKey()
                        + (group.getValue()
                                ? ": leadership was transferred"
                                : ": no other node could take over in time"))
                .collect(Collectors.joining("\n"));
        return groups.containsValue(false) ? Outcome.refused(text) : Outcome.done(text);
    }
}
