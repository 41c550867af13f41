// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.chaos.history.Level;
import io.meridian.engine.Bytes;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.entry.EntryReader;
import io.meridian.engine.part.RegionQuorum;
import io.meridian.metadata.Group;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.plan.Clients;
import io.meridian.store.Replica;
import io.meridian.store.state.AppliedState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Checks what a read relies on, so that a stale one is found although no write has raced with it and no leader has been
 * deposed. After a failover or a restore, only the clients' histories are checked.
 */
public final class ReadWatch {
    /** Well within the time after which a node may take an expiry for granted. */
    private static final long SETTLING_MILLIS = 50;

    private final Cluster cluster;
    private final History history;
    private final DurabilityWatch durability;
    // By the group's incarnation, and then by node.
    private final Map<Long, Map<String, Long>> applied = new HashMap<>();
    // By the group's incarnation, and then by the region of the node that has acknowledged a write.
    private final Map<Long, Map<String, Long>> acknowledged = new HashMap<>();
    // By the group's incarnation: the time of its newest entry.
    private final Map<Long, Long> groupMillis = new HashMap<>();
    // The last one of each node, group and kind.
    private final Map<String, Round> rounds = new HashMap<>();

    /** @param read the object that gets its result */
    private record Round(Object read, String name, long acknowledgedMin, long committedMin) {}

    ReadWatch(Cluster cluster, History history, DurabilityWatch durability) {
        this.cluster = cluster;
        this.history = history;
        this.durability = durability;
        history.reportTo(this);
    }

    void applied(String node, GroupState state) {
        applied.computeIfAbsent(state.incarnation(), _ -> new HashMap<>()).put(node, state.appliedIndex());
    }

    long appliedIndex(String node, long incarnation) {
        return applied.getOrDefault(incarnation, Map.of()).getOrDefault(node, 0L);
    }

    /** Reads may see an entry before its application has ended. */
    void begins(long incarnation, Bytes entry) {
        groupMillis.merge(incarnation, EntryReader.open(entry).epochMillis(), Math::max);
    }

    void acknowledged(Write write) {
        durability
                .onlyEntryOf(write.value())
                .filter(_ -> write.kind() == Clients.KEYS)
                .ifPresent(entry -> cluster.machines().stream()
                        .filter(node -> node.name().equals(write.node()))
                        .forEach(node -> acknowledged
                                .computeIfAbsent(entry.incarnation(), _ -> new HashMap<>())
                                .merge(node.region(), entry.index(), Math::max)));
    }

    /** The leader's read index must cover whatever any replica may have shown by now. */
    void leaderRoundBegins(String node, AppliedState state, Object read) {
        begin(
                state,
                new Round(
                        read,
                        "the leader's read index for " + node,
                        highest(acknowledged, state),
                        highest(applied, state)));
    }

    private static long highest(Map<Long, Map<String, Long>> indexes, AppliedState state) {
        return indexes.getOrDefault(state.incarnation(), Map.of()).values().stream()
                .reduce(0L, Math::max);
    }

    /**
     * A region's read index must cover the writes that it has acknowledged, and what half of its quorum has applied.
     */
    void regionRoundBegins(String node, AppliedState state, Object read) {
        String region = cluster.machine(node).region();
        RegionQuorum quorum = state.regionQuorums().get(region);
        if (quorum != null) {
            List<Long> indexes = quorum.members().stream()
                    .map(member ->
                            applied.getOrDefault(state.incarnation(), Map.of()).getOrDefault(member, 0L))
                    .sorted()
                    .toList();
            long written =
                    acknowledged.getOrDefault(state.incarnation(), Map.of()).getOrDefault(region, 0L);
            begin(
                    state,
                    new Round(read, "the region's read index for " + node, written, indexes.get(indexes.size() / 2)));
        }
    }

    private void begin(AppliedState state, Round round) {
        rounds.put(round.name() + state.incarnation(), round);
    }

    void confirmed(Object read, long acknowledgedIndex, long committedIndex) {
        for (Round round : rounds.values()) {
            if (round.read().equals(read)
                    && (acknowledgedIndex < round.acknowledgedMin() || committedIndex < round.committedMin())
                    && history.isUnbroken()) {
                throw Invariant.READS.violated(
                        "%s covers the writes up to %d and the reads up to %d, instead of %d and %d"
                                .formatted(
                                        round.name(),
                                        acknowledgedIndex,
                                        committedIndex,
                                        round.acknowledgedMin(),
                                        round.committedMin()));
            }
        }
    }

    /**
     * Checks a read that has just missed the key with this value and TTL. Other nodes may still show the key, unless an
     * entry with a later time has been applied, or it expired some time ago.
     */
    public void requireExpired(String value, long ttlMillis) {
        durability
                .onlyEntryOf(value)
                .filter(entry -> groupMillis.getOrDefault(entry.incarnation(), 0L) < entry.groupMillis() + ttlMillis)
                .filter(entry -> cluster.scheduler().nowNanos() - entry.nanos()
                        < TimeUnit.MILLISECONDS.toNanos(ttlMillis + SETTLING_MILLIS))
                .filter(entry -> history.activities().isCalmSince(entry.nanos() - TimeUnit.SECONDS.toNanos(1)))
                .ifPresent(entry -> {
                    throw Invariant.EXPIRY.violated("the key of " + value + " is missing, although no entry of "
                            + entry.group() + " confirms its expiry");
                });
    }

    /**
     * Records that a client sends a read, and returns the check of a successful answer: the node must have heard from
     * a majority since, directly or through others. Otherwise it cannot know that its state is current.
     */
    public Runnable beginRead(Machine node, Database database, Level level) {
        long sinceNanos = cluster.scheduler().nowNanos() - (level == Level.BOUNDED ? Level.BOUND.toNanos() : 0);
        Optional<Topology> before = cluster.topology();
        List<List<String>> quorums = quorumsOf(node, database, level);
        return () -> {
            Predicate<String> isHeard = other -> cluster.network()
                    .hasHeard(node.host(), cluster.machine(other).host(), sinceNanos);
            if (!quorums.isEmpty()
                    && quorums.stream()
                            .noneMatch(all -> 2 * all.stream().filter(isHeard).count() > all.size())
                    && history.isUnbroken()
                    && before.equals(cluster.topology())
                    && quorums.equals(quorumsOf(node, database, level))) {
                throw Invariant.READS.violated(
                        "%s answers a read of %s at the level %s, but has heard from no majority of %s"
                                .formatted(node, database, level.setting(), quorums));
            }
        };
    }

    /** The sets of nodes of which any majority suffices; none if the level needs no majority, or they are not known. */
    private List<List<String>> quorumsOf(Machine node, Database database, Level level) {
        Group group = cluster.groupOf(database)
                .filter(_ -> cluster.topology().filter(Topology::isChanging).isEmpty())
                .orElse(null);
        if (group == null || level == Level.SESSION || level == Level.EVENTUAL) {
            return List.of();
        }
        List<String> voters = group.voters().stream().map(NodeId::name).toList();
        if (level != Level.REGION) {
            return List.of(voters);
        }
        List<String> members = node.node()
                .filter(_ -> node.isServing())
                .flatMap(running -> running.serving().store().replica(group.id().toString()))
                .filter(Replica::isServing)
                .map(replica -> replica.visibility().ownMembers())
                .orElse(List.of());
        return members.isEmpty() ? List.of() : List.of(voters, members);
    }
}
