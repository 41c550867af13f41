// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.operation;

import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.UnknownName;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Wraps an operation that works on local replicas, for the group named by the {@code group} parameter or for all.
 *
 * <p>If this node has no replica of some groups, the outcome is incomplete and names the nodes that have one.
 *
 * @param concerns whether a request applies to a group that the {@code group} parameter does not exclude
 */
public record LocalReplicasOperation(
        Operation operation, NodeId self, Supplier<Topology> topology, BiPredicate<Operation.Request, Group> concerns)
        implements Operation {
    /** An operation that applies to all groups. */
    public LocalReplicasOperation(Operation operation, NodeId self, Supplier<Topology> topology) {
        this(operation, self, topology, (_, _) -> true);
    }

    @Override
    public Outcome execute(Request request) {
        Topology now = topology.get();
        Optional<GroupId> only = request.optional("group").map(GroupId::parse);
        if (only.isPresent() && now.findGroup(only.get()).isEmpty()) {
            return Outcome.refused(UnknownName.group(only.get(), now));
        }
        List<Group> concerned = now.groups().stream()
                .filter(group -> only.map(group.id()::equals).orElse(true) && concerns.test(request, group))
                .toList();
        List<String> skipped = concerned.stream()
                .filter(group -> !group.isOn(self))
                .map(group -> "group " + group.id() + " has no replica on this node: ask one of "
                        + group.nodes().stream().map(NodeId::name).collect(Collectors.joining(", ")))
                .toList();
        if (!skipped.isEmpty() && skipped.size() == concerned.size()) {
            return Outcome.refused(String.join("\n", skipped));
        }
        Outcome own = operation.execute(request);
        if (skipped.isEmpty() || own.state() == Outcome.State.UNDER_WAY) {
            return own;
        }
        return new Outcome(
                own.state() == Outcome.State.DONE ? Outcome.State.INCOMPLETE : own.state(),
                Stream.concat(own.message().lines(), skipped.stream()).collect(Collectors.joining("\n")),
                own.table(),
                own.done(),
                own.total());
    }
}
