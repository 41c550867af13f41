// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import io.meridian.chaos.client.MeridianWords;
import io.meridian.chaos.client.ReplicaView;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.cluster.Cluster;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import redis.clients.jedis.exceptions.JedisException;

/** Tells which voters serve now, and which of them leads the home region's data. */
@FunctionalInterface
public interface Roles {
    /**
     * The voters' own words about their roles.
     *
     * @param serving those that answer and know a leader; one that was just started does not at once
     * @param leader one of them, or empty: there is none, or it cannot be found out
     * @param voters all that vote, or are about to
     * @param otherVoters those of another group that has data, and is to keep its majority too
     */
    record Seen(Set<String> serving, Optional<String> leader, List<String> voters, List<String> otherVoters) {
        public Seen(Set<String> serving, Optional<String> leader, List<String> voters) {
            this(serving, leader, voters, List.of());
        }
    }

    Seen look();

    /** Asks every running voter; where two take themselves for the leader, the one that has committed more counts. */
    static Roles of(Cluster cluster) {
        return of(cluster, cluster.layout()::voters);
    }

    /** The same where the voters change. */
    static Roles of(Cluster cluster, Supplier<List<String>> votersNow) {
        return () -> {
            List<String> voters = votersNow.get();
            List<NodeView> views = voters.stream()
                    .filter(node -> cluster.state(node) == Cluster.State.RUNNING)
                    .flatMap(node -> view(cluster, node).stream().map(view -> new NodeView(node, view)))
                    .toList();
            Set<String> serving = views.stream()
                    .filter(view -> !view.view().leader().isEmpty())
                    .map(NodeView::node)
                    .collect(Collectors.toSet());
            Optional<String> leader = views.stream()
                    .filter(view -> view.view().isLeader())
                    .max(Comparator.comparingLong(view -> view.view().commit()))
                    .map(NodeView::node);
            return new Seen(serving, leader, voters);
        };
    }

    /** The same where data moves to the learners' own group too: with three voters or more, that keeps its majority. */
    static Roles ofBothRegions(Cluster cluster) {
        List<String> far = cluster.layout().learners();
        return far.size() < 3
                ? of(cluster)
                : () -> {
                    Seen home = of(cluster).look();
                    Set<String> serving = new HashSet<>(home.serving());
                    serving.addAll(of(cluster, () -> far).look().serving());
                    return new Seen(serving, home.leader(), home.voters(), far);
                };
    }

    /** A running node that takes itself for the leader of a group. */
    static Optional<String> leaderOf(Cluster cluster, String group) {
        return cluster.layout().nodes().stream()
                .filter(node -> group.startsWith(cluster.layout().regionOf(node) + "/"))
                .filter(node -> cluster.state(node) == Cluster.State.RUNNING)
                .filter(node ->
                        view(cluster, node, group).filter(ReplicaView::isLeader).isPresent())
                .findFirst();
    }

    /** A node, and its view of its replica. */
    record NodeView(String node, ReplicaView view) {}

    /** A node's view of its replica of the home region's data; empty where it does not answer now. */
    static Optional<ReplicaView> view(Cluster cluster, String node) {
        return view(cluster, node, cluster.layout().group());
    }

    private static Optional<ReplicaView> view(Cluster cluster, String node, String group) {
        Duration patience = Duration.ofMillis(500);
        try (RespConnection connection =
                RespConnection.open(cluster.resp(node), cluster.layout().token(), patience)) {
            return MeridianWords.replicas(connection).stream()
                    .filter(view -> view.group().equals(group))
                    .findFirst();
        } catch (JedisException notNow) {
            return Optional.empty();
        }
    }
}
