// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.control.controller.MoveCoordinator;
import io.meridian.control.move.CleanupQueue.Partition;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.router.route.InternalProposer;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Deletes moved keys from their old group, but only once every region has the new copy on disk (ADR 0065). That
 * includes the segments of topics, which a majority of the new group's voters must have too. A second region must also
 * know of the new group, or a failover would continue without it.
 *
 * <p>A region applies the two groups' logs independently, and could otherwise delete the old copy before it has the new
 * one. Not thread-safe; its methods throw {@link MoveException}.
 */
final class OldKeys {
    private final Store store;
    private final InternalProposer proposer;
    private final MoveCoordinator moves;
    // Kept between checks: a lagging region would never reach the newest entries.
    private final Map<Partition, Awaited> awaited = new HashMap<>();

    /** For each group, an entry at which it held its part of a layout generation. */
    private record Awaited(long generation, List<Layout.Fence> entries) {}

    OldKeys(Store store, InternalProposer proposer, MoveCoordinator moves) {
        this.store = store;
        this.proposer = proposer;
        this.moves = moves;
    }

    /**
     * Starts the deletion if every region has the new copy.
     *
     * @return what it is waiting for; empty once the deletion has started
     */
    Optional<String> release(Partition partition, Layout effective) throws InterruptedException {
        Awaited known = awaited.get(partition);
        if (known == null
                || known.generation() != effective.generation()
                || !known.entries().stream().allMatch(moves::isOfCurrentEpoch)) {
            known = new Awaited(effective.generation(), verify(partition, effective));
            awaited.put(partition, known);
        }
        Set<String> nodes = new TreeSet<>(moves.respondingNodes());
        nodes.add(moves.self());
        Set<String> behind = regionsWithout(nodes, known.entries());
        if (!behind.isEmpty()) {
            return Optional.of("these regions have the new copy: " + behind);
        }
        for (String group : effective.groups()) {
            if (!moves.outlivesLostRegion(group)) {
                return Optional.of("a second region knows of group " + group);
            }
        }
        MovedSegments segments = askForSegments(
                        partition, effective, known.entries(), moves.withReplicas(nodes, effective.main()))
                .orElse(null);
        if (segments != null) {
            if (!segments.isOnMajority()) {
                return Optional.of(describeMajority(effective, segments));
            }
            Set<String> lacking = moves.regionsNotCoveredBy(segments.complete(), effective.main());
            if (!lacking.isEmpty()) {
                return Optional.of("these regions have the records of its topics: " + lacking);
            }
        }
        var _ = verify(partition, effective);
        adopt(partition, effective);
        return Optional.empty();
    }

    /** Empty if the group certainly has no segments that the database's main group needs. */
    private Optional<MovedSegments> askForSegments(
            Partition partition, Layout effective, List<Layout.Fence> entries, Set<String> nodes) {
        if (effective.main().equals(partition.group()) || !mayHaveSegments(partition)) {
            return Optional.empty();
        }
        return entries.stream()
                .filter(entry -> entry.group().equals(effective.main()))
                .findFirst()
                .map(entry -> MovedSegments.ask(store.repair(), moves.topology(), partition.database(), entry, nodes));
    }

    private boolean mayHaveSegments(Partition partition) {
        // Only a leader is sure to have applied the last append. Nodes below level 3 cannot be asked.
        return store.replica(partition.group())
                .filter(Replica::isLeader)
                .map(replica ->
                        replica.moveSource().topics(partition.database()).segments() > 0)
                .orElseGet(() ->
                        store.replicas().stream().anyMatch(replica -> replica.featureLevel() >= FeatureLevels.LEVEL_3));
    }

    private static String describeMajority(Layout effective, MovedSegments segments) {
        return "a majority of the voters of group " + effective.main() + " has the records of its topics: "
                + segments.shortfall();
    }

    /** Forgets the partitions that no longer have old keys, such as those of a deleted database. */
    void retainOnly(Predicate<Partition> hasWork) {
        awaited.keySet().removeIf(hasWork.negate());
    }

    /** Starts the deletion regardless of the regions, provided that the voters of the new groups have everything. */
    void discard(Partition partition, Layout effective) throws InterruptedException {
        Optional<MovedSegments> segments = askForSegments(partition, effective, verify(partition, effective), Set.of());
        if (segments.isPresent() && !segments.get().isOnMajority()) {
            throw MoveException.retryable(
                    "the old keys must stay until " + describeMajority(effective, segments.get()));
        }
        adopt(partition, effective);
    }

    private void adopt(Partition partition, Layout effective) throws InterruptedException {
        awaited.remove(partition);
        new GroupSteps(proposer, partition.group(), partition.database()).propose(Step.ADOPT, effective);
    }

    /**
     * Checks that the group has stopped serving its old keys and that the new owners have them; returns the entries
     * that prove it. The group's own entry counts too: a replica from before it would pass for an up-to-date copy if
     * the keys moved back.
     */
    private List<Layout.Fence> verify(Partition partition, Layout effective) throws InterruptedException {
        Set<String> groups = new TreeSet<>(effective.groups());
        groups.add(partition.group());
        List<Layout.Fence> entries = new ArrayList<>();
        for (String group : groups) {
            GroupSteps steps = new GroupSteps(proposer, group, partition.database());
            KeyOwnership ownership = steps.query(moves);
            if (ownership.layout().generation() > effective.generation()) {
                throw MoveException.retryable("the keys have moved again");
            }
            if (effective.assignsMoreTo(group, ownership.layout())) {
                throw MoveException.fatal("group " + group + " is assigned keys that never arrived there");
            }
            if (group.equals(partition.group())
                    && (ownership.next().assignsMoreTo(group, effective)
                            || LateFence.of(ownership).isPresent())) {
                throw MoveException.retryable(
                        "group " + group + " may have writes that are not yet saved as lost writes");
            }
            entries.add(steps.entry());
        }
        return entries;
    }

    private Set<String> regionsWithout(Set<String> nodes, List<Layout.Fence> entries) throws InterruptedException {
        Set<String> behind = new TreeSet<>();
        // A first pass without waiting, to detect a region that is down.
        entries.forEach(entry -> behind.addAll(moves.regionsNotCoveredBy(nodes, entry.group())));
        for (int i = 0; i < entries.size() && behind.isEmpty(); i++) {
            Layout.Fence entry = entries.get(i);
            Set<String> having = proposer.awaitOnDisk(moves.withReplicas(nodes, entry.group()), entry);
            behind.addAll(moves.regionsNotCoveredBy(having, entry.group()));
        }
        return behind;
    }
}
