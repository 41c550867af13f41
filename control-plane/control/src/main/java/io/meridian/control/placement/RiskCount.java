// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.placement;

import io.meridian.control.controller.MetadataLoader;
import io.meridian.metadata.Database;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Survival;
import io.meridian.metadata.Topology;
import io.meridian.metadata.VoteBalancer;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Counts the databases that survive less than they ask for, for the alert. Unlike the doctor it asks no other node, so
 * each leader counts its own groups, by the voters that keep up with its log. Thread-safe; it does not block.
 *
 * @param waiting the databases that wait for a move, if this node leads the metadata group
 */
public record RiskCount(
        MetadataLoader loader, Store store, PlacementController.Parts parts, Supplier<List<Database>> waiting) {
    /** Metadata counts as one. A group of one or two voters was never meant to survive a node, and is left out. */
    public long below(Survival goal) {
        Topology now = loader.topology();
        long inOwnGroups = now.groups().stream()
                .filter(group -> Survival.of(group.survivesRegion()) == goal)
                .filter(group -> group.survivesRegion() || group.voters().size() >= VoteBalancer.DEFAULT_VOTERS)
                .filter(group -> store.replica(group.id().toString())
                        .filter(replica ->
                                replica.isLeader() && survivalOf(replica, now).isLessThan(goal))
                        .isPresent())
                .mapToLong(
                        group -> group.isOnlyForMetadata() ? 1 : parts.loads().of(group.id()))
                .sum();
        if (goal != Survival.REGION) {
            return inOwnGroups;
        }
        return inOwnGroups
                + waiting.get().stream()
                        .filter(database -> parts.locations().groupsOf(database, now).stream()
                                .anyMatch(group -> !group.survivesRegion()
                                        && database.placement().survivesRegionIn(group)))
                        .count();
    }

    private Survival survivalOf(Replica leader, Topology now) {
        List<NodeId> voters = Stream.concat(
                        Stream.of(loader.self()),
                        leader.members().otherVoters().stream().map(NodeId::new))
                .toList();
        return Survival.of(voters, voter -> voter.equals(loader.self()) || leader.keepsUp(voter.name()), now);
    }
}
