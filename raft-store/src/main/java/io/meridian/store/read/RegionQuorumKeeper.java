// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.read;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.entry.Section;
import io.meridian.engine.part.RegionQuorum;
import io.meridian.store.common.Membership;
import io.meridian.store.transport.PeerRegions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps each {@link RegionQuorum} in line with the region's healthy replicas, while this replica leads. A region that
 * has a majority of the voters needs none. Store timer thread only, except for {@link #onHealthy} and
 * {@link #needsForClosing}.
 *
 * <p>Safety does not depend on the timeouts here, only on closing a quorum before it is replaced. While a quorum is
 * closing, its region's reads ask the leader.
 */
final class RegionQuorumKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(RegionQuorumKeeper.class);

    /** Election timeouts for which a replica counts as healthy after it has reported so. */
    private static final int HEALTHY_TIMEOUTS = 2;
    /** Election timeouts after which a quorum goes on without an unhealthy replica. */
    private static final int PATIENCE_TIMEOUTS = 5;

    private final ReadParts parts;
    private final RegionRounds rounds;
    private final PeerRegions regions;
    private final long timeoutNanos;
    private final Map<String, Long> healthyNanos = new ConcurrentHashMap<>();
    // By region: since when its quorum has differed from its healthy replicas.
    private final Map<String, Long> differingSinceNanos = new HashMap<>();
    // The regions for which a step is in progress.
    private final Set<String> busy = ConcurrentHashMap.newKeySet();
    private long checkedNanos;

    RegionQuorumKeeper(ReadParts parts, RegionRounds rounds) {
        this.parts = parts;
        this.rounds = rounds;
        this.regions = parts.context().transport().regions();
        this.timeoutNanos = parts.context().tuning().electionTimeoutMillis() * 1_000_000L;
        this.checkedNanos = parts.context().clock().nanos() - timeoutNanos;
    }

    /** Records that a node's replica serves reads, and applies entries promptly. Any thread. */
    void onHealthy(String node) {
        healthyNanos.put(node, parts.context().clock().nanos());
    }

    void tick() {
        Map<String, RegionQuorum> quorums = parts.state().regionQuorums();
        if (!parts.batcher().isLeading()
                || parts.state().groupLevel() < FeatureLevels.LEVEL_5
                || regions.nodes().isEmpty()
                || (quorums.isEmpty() && !regions.hasRemoteNodes())) {
            differingSinceNanos.clear();
            return;
        }
        long now = parts.context().clock().nanos();
        boolean isAnyClosing = quorums.values().stream().anyMatch(RegionQuorum::isClosing);
        if (!isAnyClosing && now - checkedNanos < timeoutNanos / 2) {
            return;
        }
        checkedNanos = now;
        healthyNanos.values().removeIf(reported -> now - reported > HEALTHY_TIMEOUTS * timeoutNanos);
        Map<String, List<String>> replicas = replicasOfMinorityRegions();
        quorums.keySet().forEach(region -> replicas.putIfAbsent(region, List.of()));
        differingSinceNanos.keySet().retainAll(replicas.keySet());
        replicas.forEach((region, all) -> {
            if (!busy.contains(region)) {
                keep(region, all, now);
            }
        });
    }

    /** The nodes that keep their replica, sorted, for each region that has at most half of the voters. */
    private Map<String, List<String>> replicasOfMinorityRegions() {
        Membership members = parts.raft().configuration().desired();
        Map<String, List<String>> byRegion = new HashMap<>();
        for (String node : new TreeSet<>(members.nodes())) {
            regions.regionOf(node)
                    .ifPresent(region -> byRegion.computeIfAbsent(region, _ -> new ArrayList<>())
                            .add(node));
        }
        List<String> voters = members.voters();
        byRegion.values()
                .removeIf(nodes -> 2 * nodes.stream().filter(voters::contains).count() > voters.size());
        byRegion.values().forEach(nodes -> nodes.removeAll(members.departing()));
        return byRegion;
    }

    private boolean isHealthy(String node) {
        return node.equals(parts.context().node()) || healthyNanos.containsKey(node);
    }

    /** @param replicas the nodes that the region's quorum should have if all were healthy */
    private void keep(String region, List<String> replicas, long nowNanos) {
        RegionQuorum quorum = parts.state().regionQuorums().get(region);
        List<String> healthy =
                asMembers(region, replicas.stream().filter(this::isHealthy).toList());
        if (quorum != null && quorum.isClosing()) {
            busy.add(region);
            rounds.whenVisibleIn(region, quorum.version(), isClosed -> {
                if (isClosed) {
                    propose(new Section.QuorumChange(region, quorum.version(), healthy, false));
                } else {
                    busy.remove(region);
                }
            });
            return;
        }
        if (healthy.equals(quorum == null ? List.of() : quorum.members())) {
            differingSinceNanos.remove(region);
            return;
        }
        long sinceNanos = differingSinceNanos.computeIfAbsent(region, _ -> nowNanos);
        boolean isMemberLeaving = quorum != null && !replicas.containsAll(quorum.members());
        if (!isMemberLeaving
                && !healthy.equals(asMembers(region, replicas))
                && nowNanos - sinceNanos < PATIENCE_TIMEOUTS * timeoutNanos) {
            return;
        }
        if (quorum == null) {
            propose(new Section.QuorumChange(region, 0, healthy, false));
        } else if (canClose(quorum)) {
            propose(new Section.QuorumChange(region, quorum.version(), quorum.members(), true));
        }
    }

    /** A quorum of one would stop the writes of the region's other nodes whenever that replica is down. */
    private List<String> asMembers(String region, List<String> replicas) {
        boolean hasOtherNodes = replicas.size() == 1
                && regions.nodes().stream()
                                .filter(node -> regions.regionOf(node).equals(Optional.of(region)))
                                .count()
                        > 1;
        return hasOtherNodes ? List.of() : replicas;
    }

    /** A region that is cut off keeps its quorum, with which it still serves reads. */
    private boolean canClose(RegionQuorum quorum) {
        List<String> present = rounds.presentMembers(quorum);
        long answering = present.stream()
                .filter(node -> isHealthy(node) || parts.context().transport().isConnected(node))
                .count();
        return answering >= Math.min(quorum.writeCount(), present.size());
    }

    /** Whether a node is a member of a quorum that can be closed, and so replaced by one without it. */
    boolean needsForClosing(String node) {
        return parts.state().regionQuorums().values().stream()
                .anyMatch(quorum -> quorum.members().contains(node) && canClose(quorum));
    }

    /** Any thread. */
    private void propose(Section.QuorumChange change) {
        busy.add(change.region());
        parts.batcher().add(change, isApplied -> {
            if (isApplied && !change.isClosing()) {
                String group = parts.raft().configuration().desired().group();
                LOG.info("group {}: the quorum of region {} is now {}", group, change.region(), change.members());
            }
            busy.remove(change.region());
        });
    }
}
