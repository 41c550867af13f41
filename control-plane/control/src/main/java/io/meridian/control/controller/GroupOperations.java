// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.operation.Outcome;
import io.meridian.control.operation.Table;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Region;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.metadata.UnknownName;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/** The operations that add and remove groups and balance their voters and replicas; see docs/operations/members.md. */
record GroupOperations(TopologyChanges changes, GroupRemovals removals) {
    void addTo(OperationRegistry operations) {
        operations.add("add-group", Operation.Role.ADMIN, this::addGroup);
        operations.add("remove-group", Operation.Role.ADMIN, this::removeGroup);
        operations.add("balance", Operation.Role.ADMIN, this::balance);
        operations.add("replicas", Operation.Role.READ, _ -> showReplicas());
        operations.add("limit-replicas", Operation.Role.ADMIN, this::limitReplicas);
    }

    private Outcome addGroup(Operation.Request request) {
        RegionId region = new RegionId(request.required("region"));
        List<NodeId> voters = request.all("voter").stream().map(NodeId::new).toList();
        TopologyChanges.ChangeRequest changeRequest =
                TopologyOperations.changeRequest(request, ChangeKind.ADD_GROUP.of(region));
        if (changeRequest.run().isEmpty() && !changeRequest.isDryRun()) {
            throw new IllegalArgumentException(
                    "the parameter 'run' is missing: without it, each retry would add a group");
        }
        return changes.make(changeRequest, (edit, replicaReports) -> {
            requireRegion(region, replicaReports.topology());
            GroupId id = edit.addGroup(region, voters, changes.loader().reservedNames(), replicaReports::mayVote);
            if (replicaReports.reservedNames().contains(id)) {
                throw new RefusedException(
                        "nodes have restored a group " + id + ", which has not started yet: see their /readyz");
            }
        });
    }

    private Outcome removeGroup(Operation.Request request) {
        GroupId id = GroupId.parse(request.required("group"));
        return removals.make(
                TopologyOperations.changeRequest(request, ChangeKind.REMOVE_GROUP.of(id)),
                (edit, contents) -> edit.removeGroup(id, contents));
    }

    private Outcome balance(Operation.Request request) {
        Optional<RegionId> named = request.optional("region").map(RegionId::new);
        ChangeKey key = named.isPresent() ? ChangeKind.BALANCE_REGION.of(named.get()) : ChangeKind.BALANCE.of();
        return changes.makeInRounds(TopologyOperations.changeRequest(request, key), (edit, replicaReports) -> {
            if (named.isPresent()) {
                requireRegion(named.get(), replicaReports.topology());
            }
            List<RegionId> regions = named.map(List::of)
                    .orElseGet(() -> replicaReports.topology().regions().stream()
                            .map(Region::id)
                            .toList());
            boolean hasMore = true;
            while (hasMore) {
                // A dry run shows the result of all rounds.
                hasMore = edit.balanceOnce(regions, replicaReports::mayVote) && request.isDryRun();
            }
            // Learners are balanced last, once the voters are placed.
            if (!edit.hasChanges() || request.isDryRun()) {
                edit.balanceLearners(regions, replicaReports::mayVote);
            }
        });
    }

    private Outcome limitReplicas(Operation.Request request) {
        RegionId region = new RegionId(request.required("region"));
        String count = request.required("count");
        if (!count.matches("all|[1-9][0-9]{0,3}")) {
            throw new IllegalArgumentException(
                    "'" + count + "' is not a replica count: give a number from 1, or 'all'");
        }
        OptionalInt max = count.equals("all") ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(count));
        ChangeKey key =
                max.isEmpty() ? ChangeKind.UNLIMIT_REPLICAS.of(region) : ChangeKind.LIMIT_REPLICAS.of(count, region);
        AtomicReference<Topology> planned = new AtomicReference<>();
        Outcome outcome = changes.make(TopologyOperations.changeRequest(request, key), (edit, replicaReports) -> {
            edit.limitReplicas(region, max);
            edit.balanceLearners(List.of(region), replicaReports::mayVote);
            planned.set(edit.now());
        });
        Topology shown = Optional.ofNullable(planned.get()).orElseGet(changes.loader()::topology);
        return outcome.table().isPresent() ? outcome.with(replicasOf(shown)) : outcome;
    }

    private Outcome showReplicas() {
        Topology now = changes.loader().topology();
        return Outcome.done(now.regions().stream()
                        .map(region -> region.id() + ": each group on "
                                + now.replicasMax(region.id()).stream()
                                        .mapToObj(max -> max + " of the")
                                        .findFirst()
                                        .orElse("all")
                                + " nodes")
                        .collect(Collectors.joining("\n")))
                .with(replicasOf(now));
    }

    private static Table replicasOf(Topology topology) {
        Table table = new Table("group", "home", "voters", "learners");
        topology.groups().forEach(group -> table.add(group.id(), group.home(), group.voters(), group.learners()));
        return table;
    }

    private static void requireRegion(RegionId region, Topology topology) throws RefusedException {
        if (topology.nodesOf(region).isEmpty()) {
            throw new RefusedException(UnknownName.region(region, topology));
        }
    }
}
