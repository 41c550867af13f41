// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import io.meridian.chaos.check.Digests;
import io.meridian.chaos.check.ReplicaDigest;
import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.client.NodeCommands;
import io.meridian.chaos.client.ReplicaView;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.cluster.Cluster;
import io.meridian.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import redis.clients.jedis.exceptions.JedisException;

/** The checks that every run makes on all member nodes at its start and its end. */
record Nodes(Cluster cluster, List<String> members) {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration FAST_WRITE = Duration.ofMillis(250);
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

    Nodes(Cluster cluster) {
        this(cluster, cluster.layout().nodes());
    }

    /** Waits until all nodes are ready. */
    Verdict awaitReady() {
        long startNanos = System.nanoTime();
        var _ = Await.holdsWithin(
                READY_TIMEOUT, () -> !cluster.unexpectedExits().isEmpty() || isReady());
        if (!cluster.unexpectedExits().isEmpty()) {
            return new Verdict.Broken("a node exited before all were ready");
        }
        return System.nanoTime() - startNanos < READY_TIMEOUT.toNanos()
                ? new Verdict.Holds(
                        "all nodes ready after %d ms".formatted((System.nanoTime() - startNanos) / 1_000_000))
                : new Verdict.Broken("not all nodes were ready within " + READY_TIMEOUT);
    }

    Verdict checkNoUnexpectedExit() {
        List<String> exits = cluster.unexpectedExits();
        return exits.isEmpty()
                ? new Verdict.Holds("no node exited unexpectedly")
                : new Verdict.Broken(String.join("\n", exits));
    }

    /** Whether each node accepts writes quickly, knows every group's leader, and has a replica of the home group. */
    private boolean isReady() {
        if (!cluster.unexpectedExits().isEmpty()) {
            return false;
        }
        String home = cluster.layout().home() + "/";
        for (String node : members) {
            try (RespConnection connection = open(node)) {
                List<ReplicaView> views = NodeCommands.replicas(connection);
                boolean ready = views.stream().anyMatch(view -> view.group().startsWith(home))
                        && views.stream().noneMatch(view -> view.leader().isEmpty())
                        && isWriteFast(connection);
                if (!ready) {
                    return false;
                }
            } catch (JedisException unavailable) {
                return false;
            }
        }
        return true;
    }

    /** Whether a write is fast. While many JVMs start, the machine may be too slow to meet the request timeout. */
    private static boolean isWriteFast(RespConnection connection) {
        long startNanos = System.nanoTime();
        connection.require("SET", "ready", "yes");
        return System.nanoTime() - startNanos < FAST_WRITE.toNanos();
    }

    /** A replaced voter may vote before its client ports are open. The digest check names a node that stays away. */
    void awaitReachable() {
        var _ = Await.holdsWithin(
                CATCH_UP_TIMEOUT,
                () -> members.stream().noneMatch(node -> digestsOf(node).isEmpty()));
    }

    /** Compares the digests once all replicas have reached the same index. Requires that writes have stopped. */
    Verdict checkDigests() {
        List<ReplicaDigest> digests = new ArrayList<>();
        HashSet<String> nodes = new HashSet<>(members);
        Await.holdsWithin(CATCH_UP_TIMEOUT, () -> {
            digests.clear();
            digests.addAll(digests());
            return Digests.areAtSameIndex(digests, nodes);
        });
        return Digests.check(digests, nodes);
    }

    private List<ReplicaDigest> digests() {
        List<ReplicaDigest> digests = new ArrayList<>();
        for (String node : members) {
            digests.addAll(digestsOf(node));
        }
        return digests;
    }

    /** Returns a node's digests, or none if it is unreachable. It is then retried, and finally named in the verdict. */
    private List<ReplicaDigest> digestsOf(String node) {
        try (RespConnection connection = open(node)) {
            return NodeCommands.digests(connection, node);
        } catch (JedisException unavailable) {
            return List.of();
        }
    }

    RespConnection open(String node) {
        return RespConnection.open(cluster.resp(node), cluster.layout().token(), REPLY_TIMEOUT);
    }
}
