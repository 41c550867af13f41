// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import io.meridian.chaos.cluster.Cluster;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** The cluster at the moment when a fault is to strike: which nodes are up, which may be hit, and chance. */
public final class Scene {
    private final Cluster cluster;
    private final Roles.Seen seen;
    private final Collection<Harm> harms;
    private final Random random;

    Scene(Cluster cluster, Roles.Seen seen, Collection<Harm> harms, Random random) {
        this.cluster = cluster;
        this.seen = seen;
        this.harms = harms;
        this.random = random;
    }

    public Cluster cluster() {
        return cluster;
    }

    public Random random() {
        return random;
    }

    /** The node that leads the home region's data, where that is known. */
    public Optional<String> leader() {
        return seen.leader();
    }

    /** The nodes that vote on the home region's data now. */
    public List<String> voters() {
        return seen.voters();
    }

    /** Whether enough voters serve when these are gone as well; to spare none is always possible. */
    public boolean canSpare(Set<String> voters) {
        return canSpare(voters, voters()) && canSpare(voters, seen.otherVoters());
    }

    private boolean canSpare(Set<String> voters, List<String> all) {
        if (Collections.disjoint(voters, all)) {
            return true;
        }
        Set<String> left = new HashSet<>(seen.serving());
        harms.forEach(harm -> left.removeAll(harm.lost()));
        left.removeAll(voters);
        Set<String> gone = new HashSet<>(all);
        gone.removeAll(left);
        return gone.size() <= (all.size() - 1) / 2;
    }

    /** Whether the node runs, belongs to no other harm and can be spared. */
    public boolean isFree(String node) {
        return isUnharmed(node) && canSpare(lostWith(node));
    }

    /** Whether the node runs, and belongs to no other harm. */
    boolean isUnharmed(String node) {
        return cluster.state(node) == Cluster.State.RUNNING
                && harms.stream().noneMatch(harm -> harm.held().contains(node));
    }

    /** A free node of that role, at random; empty where there is none. */
    public Optional<String> victim(Target target) {
        List<String> candidates = cluster.layout().nodes().stream()
                .filter(node -> roleOf(node).filter(target::equals).isPresent())
                .filter(this::isFree)
                .toList();
        return candidates.isEmpty() ? Optional.empty() : Optional.of(candidates.get(random.nextInt(candidates.size())));
    }

    /** The voters that are lost with this node: itself, or none. */
    public Set<String> lostWith(String node) {
        return voters().contains(node) || seen.otherVoters().contains(node) ? Set.of(node) : Set.of();
    }

    /** The role of a node; unknown for voters while no leader is known. */
    private Optional<Target> roleOf(String node) {
        if (!voters().contains(node)) {
            return Optional.of(Target.LEARNER);
        }
        return seen.leader().map(leader -> leader.equals(node) ? Target.LEADER : Target.FOLLOWER);
    }

    public Duration between(Duration min, Duration max) {
        return Duration.ofMillis(random.nextLong(min.toMillis(), max.toMillis() + 1));
    }
}
