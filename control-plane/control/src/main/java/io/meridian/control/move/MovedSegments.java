// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.engine.placement.Layout;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.proto.SegmentStatus;
import io.meridian.store.segment.repair.NodeRepair;
import io.meridian.store.segment.repair.SegmentCopies;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * How far the replicas of a move's target have fetched the segments of a database's topics. Only the rows that name the
 * segments pass through the target's log; each replica then fetches the files like any that it lacks.
 *
 * <p>It also applies to the new voters of a group, whose snapshot has only those rows.
 *
 * @param entry an entry of the target that follows the rows in question
 */
public record MovedSegments(List<String> voters, SegmentCopies copies, Layout.Fence entry) {
    /** Asks the voters of an entry's group, and some more nodes. Blocks for a few seconds at most. */
    public static MovedSegments ask(
            NodeRepair repair, Topology topology, int database, Layout.Fence entry, Collection<String> others) {
        List<String> voters = topology.findGroup(GroupId.parse(entry.group())).stream()
                .flatMap(group -> group.voters().stream())
                .map(NodeId::name)
                .toList();
        Set<String> nodes = new TreeSet<>(voters);
        nodes.addAll(others);
        SegmentCopies copies = repair.copies(entry.group(), entry.epoch(), OptionalInt.of(database), nodes)
                .join();
        return new MovedSegments(voters, copies, entry);
    }

    /** The nodes that lack no segment. */
    Set<String> complete() {
        return copies.completeAt(entry.index());
    }

    public boolean isOnMajority() {
        return voters.size() - incompleteVoters().size() >= majority();
    }

    /** The voters whose disks are too small, if no majority remains without them; otherwise none. */
    List<String> votersWithoutSpace() {
        List<String> full = voters.stream()
                .filter(voter -> copies.byNode()
                        .getOrDefault(voter, SegmentStatus.getDefaultInstance())
                        .getLacksSpace())
                .toList();
        return voters.size() - full.size() < majority() ? full : List.of();
    }

    /** What the slowest voter of the fastest majority has yet to fetch, up to a limit that silent voters count as. */
    long missingBytes(long totalBytes) {
        return voters.stream()
                .map(copies.byNode()::get)
                .mapToLong(status -> status == null ? totalBytes : Math.min(status.getMissingBytes(), totalBytes))
                .sorted()
                .skip(majority() - 1L)
                .findFirst()
                .orElse(totalBytes);
    }

    /** What the incomplete voters lack, for the operator. */
    public String shortfall() {
        return incompleteVoters().stream().map(copies::shortfallOf).collect(Collectors.joining("; "));
    }

    private List<String> incompleteVoters() {
        Set<String> complete = complete();
        return voters.stream().filter(voter -> !complete.contains(voter)).toList();
    }

    private int majority() {
        return voters.size() / 2 + 1;
    }
}
