// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.control.common.ControlConfig;
import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.operation.Outcome;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.HostPort;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.metadata.UnknownName;
import io.meridian.proto.Change;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The operations that show and change the topology; see docs/operations/members.md. */
public final class TopologyOperations {
    /** How many election timeouts must pass without a leader before a failover is allowed. */
    private static final int SILENT_TIMEOUTS = 3;

    private final ControlConfig config;
    private final MetadataLoader loader;
    private final Catalog catalog;
    private final GroupRemovals removals;
    private final TopologyChanges changes;

    public TopologyOperations(ControlConfig config, MetadataLoader loader, Catalog catalog, GroupRemovals removals) {
        this.catalog = catalog;
        this.removals = removals;
        this.config = config;
        this.loader = loader;
        this.changes = new TopologyChanges(loader);
    }

    public void addTo(OperationRegistry operations) {
        operations.add("topology", Operation.Role.READ, _ -> show());
        operations.add("add-node", Operation.Role.ADMIN, this::addNode);
        operations.add("remove-node", Operation.Role.ADMIN, this::removeNode);
        operations.add("promote", Operation.Role.ADMIN, request -> vote(request, true));
        operations.add("demote", Operation.Role.ADMIN, request -> vote(request, false));
        operations.add("set-voters", Operation.Role.ADMIN, this::setVoters);
        operations.add("add-region", Operation.Role.ADMIN, this::addRegion);
        operations.add("remove-region", Operation.Role.ADMIN, this::removeRegion);
        operations.add("switch-over", Operation.Role.ADMIN, this::switchover);
        operations.add("fail-over", Operation.Role.ADMIN, this::failover);
        new GroupOperations(changes, removals).addTo(operations);
    }

    private Outcome show() {
        ReplicaReports replicaReports = loader.collectReports(false);
        Topology now = replicaReports.topology();
        Change change = now.record().getChange();
        String homes = now.groups().stream()
                .map(group -> group.id() + " in " + group.home())
                .collect(Collectors.joining(", "));
        String inProgress = change.getIsUnderWay()
                ? "\nin progress: " + change.getDescription() + "\n"
                        + TopologyChanges.progress(replicaReports).message()
                : "";
        return Outcome.done("version " + now.version() + "; homes: " + homes + "; the metadata group is "
                        + now.metadataGroup().id() + inProgress)
                .with(replicaReports.table(now));
    }

    static TopologyChanges.ChangeRequest changeRequest(Operation.Request request, ChangeKey key) {
        return new TopologyChanges.ChangeRequest(
                key, request.optional("run").orElse(""), request.isDryRun(), request.has("supersede"));
    }

    private Outcome addNode(Operation.Request request) {
        NodeAddress node = new NodeAddress(
                new NodeId(request.required("name")),
                new RegionId(request.required("region")),
                HostPort.parse(request.required("peer")));
        ChangeKey key = ChangeKind.ADD_NODE.of(node.id(), node.region(), node.peer());
        return changes.make(changeRequest(request, key), (edit, _) -> {
            if (edit.now().nodesOf(node.region()).isEmpty()) {
                throw new RefusedException(UnknownName.region(node.region(), edit.now()) + "; see 'admin add-region'");
            }
            edit.addNode(node);
            if (request.has("voter")) {
                promote(edit, node.id());
            }
        });
    }

    /** Makes a node a voter in the groups whose home is its region, or in its share of them if there are several. */
    private static void promote(TopologyEdit edit, NodeId node) throws RefusedException {
        Topology topology = edit.now();
        RegionId region = regionOf(node, topology);
        List<GroupId> groups = topology.groups().stream()
                .filter(group -> group.home().equals(region) && !topology.keepsSpread(group))
                .map(Group::id)
                .toList();
        if (topology.groups().stream().noneMatch(group -> group.home().equals(region))) {
            throw new RefusedException("no group has its home in " + region + ": name one, as in 'admin promote " + node
                    + " --group GROUP'");
        }
        if (topology.hasSeveralGroups(region)) {
            edit.assignVoteShare(node);
            return;
        }
        for (GroupId group : groups) {
            edit.vote(group, node, true);
        }
    }

    private static RegionId regionOf(NodeId node, Topology topology) throws RefusedException {
        return topology.regionOf(node.name())
                .orElseThrow(() -> new RefusedException(UnknownName.node(node.name(), topology)));
    }

    private Outcome removeNode(Operation.Request request) {
        NodeId node = new NodeId(request.required("name"));
        return changes.make(changeRequest(request, ChangeKind.REMOVE_NODE.of(node)), (edit, replicaReports) -> {
            requireOther(List.of(node), request);
            edit.removeNode(node, replicaReports::mayVote);
        });
    }

    /** A removed node stops before it could report the result. */
    private void requireOther(List<NodeId> removed, Operation.Request request) throws RefusedException {
        if (removed.contains(config.node()) && !request.isDryRun()) {
            throw new RefusedException(
                    "this is node " + config.node() + ", which would be removed: use --admin to ask a node that stays");
        }
    }

    private Outcome vote(Operation.Request request, boolean isPromotion) {
        NodeId node = new NodeId(request.required("name"));
        Optional<GroupId> named = request.optional("group").map(GroupId::parse);
        ChangeKey key = named.isPresent()
                ? (isPromotion ? ChangeKind.PROMOTE_IN_GROUP : ChangeKind.DEMOTE_IN_GROUP).of(node, named.get())
                : (isPromotion ? ChangeKind.PROMOTE : ChangeKind.DEMOTE).of(node);
        return changes.make(changeRequest(request, key), (edit, replicaReports) -> {
            if (named.isPresent()) {
                edit.vote(named.get(), node, isPromotion);

            } else if (isPromotion) {
                promote(edit, node);
            } else {
                boolean isShared =
                        replicaReports.topology().hasSeveralGroups(regionOf(node, replicaReports.topology()));
                edit.removeVotes(node, other -> isShared && replicaReports.mayVote(other));
            }
        });
    }

    private Outcome setVoters(Operation.Request request) {
        GroupId group = GroupId.parse(request.required("group"));
        List<NodeId> voters = request.all("voter").stream().map(NodeId::new).toList();
        return changes.make(
                changeRequest(request, ChangeKind.SET_VOTERS.of(group, voters)),
                (edit, _) -> edit.setVoters(group, voters));
    }

    private Outcome addRegion(Operation.Request request) {
        RegionId region = new RegionId(request.required("name"));
        List<NodeAddress> nodes =
                request.all("node").stream().map(node -> nodeOf(node, region)).toList();
        return changes.make(changeRequest(request, ChangeKind.ADD_REGION.of(region)), (edit, _) -> {
            for (NodeAddress node : nodes) {
                edit.addNode(node);
            }
            edit.addGroupOf(region);
        });
    }

    private static NodeAddress nodeOf(String text, RegionId region) {
        int equals = text.indexOf('=');
        if (equals < 0) {
            throw new IllegalArgumentException("'" + text + "' is not a node: expected NAME=HOST:PORT");
        }
        return new NodeAddress(
                new NodeId(text.substring(0, equals)), region, HostPort.parse(text.substring(equals + 1)));
    }

    private Outcome removeRegion(Operation.Request request) {
        RegionId region = new RegionId(request.required("name"));
        return removals.make(changeRequest(request, ChangeKind.REMOVE_REGION.of(region)), (edit, contents) -> {
            requireOther(
                    edit.now().nodesOf(region).stream().map(NodeAddress::id).toList(), request);
            edit.removeRegion(region, contents);
        });
    }

    /** The groups that a request selects: all with a given home region, or one by name. */
    private record GroupSelector(boolean isRegion, String name, Predicate<Group> groups) {
        static GroupSelector by(Operation.Request request) {
            if (request.has("from") == request.has("group")) {
                throw new IllegalArgumentException("exactly one of 'from' and 'group' is required");
            }
            if (request.has("from")) {
                RegionId from = new RegionId(request.required("from"));
                return new GroupSelector(
                        true, from.name(), group -> group.home().equals(from));
            }
            GroupId id = GroupId.parse(request.required("group"));
            return new GroupSelector(false, id.toString(), group -> group.id().equals(id));
        }
    }

    private Outcome switchover(Operation.Request request) {
        GroupSelector named = GroupSelector.by(request);
        RegionId to = new RegionId(request.required("to"));
        ChangeKind kind = named.isRegion() ? ChangeKind.SWITCHOVER_REGION : ChangeKind.SWITCHOVER_GROUP;
        return changes.make(changeRequest(request, kind.of(named.name(), to)), (edit, replicaReports) -> {
            requireKnown(request, replicaReports.topology());
            for (Group group : replicaReports.topology().groups()) {
                if (!named.groups().test(group) || group.home().equals(to) || group.isStarting()) {
                    continue;
                }
                if (replicaReports.topology().keepsSpread(group)) {
                    edit.spread(group.id(), to);
                } else {
                    edit.moveHome(group.id(), to, replicaReports::mayVote);
                    int voters = edit.now().group(group.id()).voters().size();
                    if (voters
                            < Math.min(
                                    group.voters().size(),
                                    edit.now().nodesOf(to).size())) {
                        throw new RefusedException("group " + group.id() + " would have only " + voters
                                + " voters: start or remove the other nodes of " + to + " first");
                    }
                }
            }
        });
    }

    /** Rejects unknown names, so that a typo does not look like a successful operation. */
    private static void requireKnown(Operation.Request request, Topology topology) throws RefusedException {
        if (request.has("from")) {
            RegionId from = new RegionId(request.required("from"));
            if (topology.nodesOf(from).isEmpty()) {
                throw new RefusedException(UnknownName.region(from, topology));
            }
        } else {
            GroupId group = GroupId.parse(request.required("group"));
            if (topology.findGroup(group).isEmpty()) {
                throw new RefusedException(UnknownName.group(group, topology));
            }
        }
    }

    private Outcome failover(Operation.Request request) {
        GroupSelector named = GroupSelector.by(request);
        RegionId to = new RegionId(request.required("to"));
        try {
            requireKnown(request, loader.topology());
        } catch (RefusedException refused) {
            return Outcome.refused(String.valueOf(refused.getMessage()));
        }
        if (!request.isDryRun() && !request.has("accept-loss")) {
            return Outcome.refused(
                    "this may lose acknowledged writes: preview with 'dry-run', then confirm with " + "'accept-loss'");
        }
        ChangeKind kind = named.isRegion() ? ChangeKind.FAILOVER_REGION : ChangeKind.FAILOVER_GROUP;
        return new Failover(
                        loader,
                        catalog.databases(),
                        SILENT_TIMEOUTS * config.electionTimeout().toMillis())
                .make(changeRequest(request, kind.of(named.name(), to)), named.groups(), to);
    }
}
