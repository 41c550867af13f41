// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import io.meridian.chaos.client.NodeCommands;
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

/** Reports which voters are serving, and which of them leads the data group. */
@FunctionalInterface
public interface Roles {
    /**
     * The roles as the voters report them.
     *
     * @param serving the voters that answer and know a leader, which takes a moment after a restart
     * @param leader the leader among them; empty if there is none or it is unknown
     * @param voters all current and incoming voters
     * @param otherVoters the voters of another group that has data and must also keep its quorum
     */
    record RoleView(Set<String> serving, Optional<String> leader, List<String> voters, List<String> otherVoters) {
        public RoleView(Set<String> serving, Optional<String> leader, List<String> voters) {
            this(serving, leader, voters, List.of());
        }
    }

    RoleView query();

    /** Asks every running voter. If two claim to lead, the one with the higher commit index wins. */
    static Roles of(Cluster cluster) {
        return of(cluster, cluster.layout()::voters);
    }

    /** Like {@link #of(Cluster)}, for a changing set of voters. */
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
            return new RoleView(serving, leader, voters);
        };
    }

    /**
     * For runs that move data to the learners' own group, which also keeps its quorum if it has three or more voters.
     */
    static Roles ofBothRegions(Cluster cluster) {
        List<String> remote = cluster.layout().learners();
        return remote.size() < 3
                ? of(cluster)
                : () -> {
                    RoleView home = of(cluster).query();
                    Set<String> serving = new HashSet<>(home.serving());
                    serving.addAll(of(cluster, () -> remote).query().serving());
                    return new RoleView(serving, home.leader(), home.voters(), remote);
                };
    }

    /** Returns a running node that considers itself the leader of a group. */
    static Optional<String> leaderOf(Cluster cluster, String group) {
        return cluster.layout().nodes().stream()
                .filter(node -> group.startsWith(cluster.layout().regionOf(node) + "/"))
                .filter(node -> cluster.state(node) == Cluster.State.RUNNING)
                .filter(node ->
                        view(cluster, node, group).filter(ReplicaView::isLeader).isPresent())
                .findFirst();
    }

    /** Returns the leader of a group, in any region, if all nodes name the same one. */
    static Optional<String> agreedLeaderOf(Cluster cluster, String group) {
        Set<String> named = cluster.layout().nodes().stream()
                .map(node -> view(cluster, node, group).map(ReplicaView::leader).orElse(""))
                .collect(Collectors.toSet());
        return named.stream().findAny().filter(leader -> named.size() == 1 && !leader.isEmpty());
    }

    /** A node and its view of its replica. */
    record NodeView(String node, ReplicaView view) {}

    /** Returns a node's view of its replica of the data group; empty if it does not answer. */
    static Optional<ReplicaView> view(Cluster cluster, String node) {
        return view(cluster, node, cluster.layout().group());
    }

    private static Optional<ReplicaView> view(Cluster cluster, String node, String group) {
        Duration timeout = Duration.ofMillis(500);
        try (RespConnection connection =
                RespConnection.open(cluster.resp(node), cluster.layout().token(), timeout)) {
            return NodeCommands.replicas(connection).stream()
                    .filter(view -> view.group().equals(group))
                    .findFirst();
        } catch (JedisException unavailable) {
            return Optional.empty();
        }
    }
}
