// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.engine.testing.differential.RedisServer;
import io.meridian.engine.testing.differential.RespConnection;
import io.meridian.store.Replica;
import io.meridian.testkit.Await;
import io.meridian.testkit.Ports;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the CLUSTER replies of a two-node region with those of a Redis Cluster of one master and one replica. */
final class ClusterRepliesIT {
    @RegisterExtension
    private static final RunningCluster CLUSTER = new RunningCluster(ClusterPlan.oneRegion(2));

    private static Server master;
    private static Server replica;

    /** @param port the client port; the cluster bus uses the next one */
    private record Server(RedisServer process, int port, Client client) implements AutoCloseable {
        static Server start() {
            int port = Ports.first(2);
            RedisServer process = RedisServer.start(
                    "--cluster-enabled", "yes",
                    "--bind", "127.0.0.1",
                    // By default the replica waits 5 s for its data, and then 10 s for an offset above zero.
                    "--repl-diskless-sync-delay", "0",
                    "--repl-ping-replica-period", "1",
                    "--cluster-announce-ip", "127.0.0.1",
                    "--port", "" + port,
                    "--cluster-port", "" + (port + 1));
            return new Server(process, port, new Client(process.connect(2)));
        }

        @Override
        public void close() {
            client.close();
            process.close();
        }
    }

    @BeforeAll
    static void joinRedis() {
        master = Server.start();
        replica = Server.start();
        String id = master.client.run("CLUSTER MYID");
        assertThat(master.client.run("CLUSTER ADDSLOTSRANGE 0 16383")).isEqualTo("OK");
        assertThat(replica.client.run("CLUSTER MEET 127.0.0.1 " + master.port + " " + (master.port + 1)))
                .isEqualTo("OK");
        Await.until(
                "the Redis nodes have met",
                () -> replica.client.run("CLUSTER REPLICATE " + id).equals("OK"));
        Await.until(
                "the Redis replica is in sync",
                () -> !master.client.run("CLUSTER SHARDS").contains("loading")
                        && master.client.run("CLUSTER SLOTS").contains("" + replica.port)
                        && master.client.run("CLUSTER INFO").contains("cluster_state:ok"));
    }

    @AfterAll
    static void stopRedis() {
        master.close();
        replica.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void clusterRepliesMatchRedis(int protocol) {
        // On a busy machine an election may happen at any time, which changes the replies.
        Await.until("one node stays leader throughout the comparison", () -> {
            String leader = CLUSTER.get().awaitLeader("us");
            Replica leading = CLUSTER.get().replica(leader, "us");
            AtomicBoolean hasChanged = new AtomicBoolean();
            leading.onLeaderChange(() -> hasChanged.set(true));
            BooleanSupplier leads = () -> leading.leader().equals(Optional.of(leader)) && !hasChanged.get();
            return leads.getAsBoolean() && compareWhile(leads, leader, protocol);
        });
    }

    /** Fails on the first differing reply. Returns false if the node lost leadership before the last one. */
    private static boolean compareWhile(BooleanSupplier leads, String leader, int protocol) {
        LocalCluster cluster = CLUSTER.get();
        String follower = leader.equals("us-1") ? "us-2" : "us-1";
        int leaderPort = cluster.resp(leader).getPort();
        int followerPort = cluster.resp(follower).getPort();
        try (Client redis = new Client(master.process.connect(protocol));
                Client ours = new Client(RespConnection.open(
                        leader, cluster.resp(leader), protocol, "AUTH", "default", LocalCluster.token("us")));
                Client other = cluster.client(follower)) {
            Await.until(
                    "CLUSTER SLOTS lists both nodes",
                    () -> ours.run("CLUSTER SLOTS").contains("" + followerPort));
            Names theirs = new Names(
                    master.client.run("CLUSTER MYID"), master.port, replica.client.run("CLUSTER MYID"), replica.port);
            Names own = new Names(ours.run("CLUSTER MYID"), leaderPort, other.run("CLUSTER MYID"), followerPort);

            for (String line : List.of(
                    "CLUSTER SLOTS",
                    "CLUSTER SHARDS",
                    "CLUSTER NODES",
                    "CLUSTER INFO",
                    "CLUSTER MYID",
                    "CLUSTER MYSHARDID",
                    "CLUSTER REPLICAS MASTER",
                    "CLUSTER SLAVES MASTER",
                    "CLUSTER REPLICAS REPLICA",
                    "CLUSTER REPLICAS nobody",
                    "CLUSTER REPLICAS",
                    "CLUSTER KEYSLOT a{b}c",
                    "CLUSTER KEYSLOT",
                    "SET a{b}c 1",
                    "CLUSTER COUNTKEYSINSLOT 3300",
                    "CLUSTER COUNTKEYSINSLOT -1",
                    "CLUSTER COUNTKEYSINSLOT 16384",
                    "CLUSTER COUNTKEYSINSLOT x",
                    "CLUSTER GETKEYSINSLOT 3300 10",
                    "CLUSTER GETKEYSINSLOT 3300 0",
                    "CLUSTER GETKEYSINSLOT 3300 -1",
                    "CLUSTER GETKEYSINSLOT 16384 1",
                    "CLUSTER GETKEYSINSLOT 3300 x",
                    "CLUSTER GETKEYSINSLOT 3300",
                    "CLUSTER NOSUCH",
                    "CLUSTER",
                    "READONLY",
                    "READWRITE",
                    "READONLY x",
                    "ASKING",
                    "MULTI",
                    "CLUSTER SLOTS",
                    "CLUSTER COUNTKEYSINSLOT 3300",
                    "READONLY",
                    "EXEC")) {
                String reply = own.maskedReply(ours, line);
                if (!leads.getAsBoolean()) {
                    return false;
                }
                assertThat(reply).as(line).isEqualTo(theirs.maskedReply(redis, line));
            }
            return true;
        }
    }

    /** Masks what differs between any two clusters: ids, ports, message counts and times. */
    private record Names(String master, int masterPort, String replica, int replicaPort) {
        String maskedReply(Client client, String line) {
            String reply = client.send(line.replace("MASTER", master).replace("REPLICA", replica))
                    .toString()
                    .replace(master, "MASTER")
                    .replace(replica, "REPLICA")
                    .replace("" + masterPort, "PORT-OF-MASTER")
                    .replace("" + replicaPort, "PORT-OF-REPLICA")
                    .replaceAll("@\\d+", "@PEERS")
                    .replaceAll("(MASTER|master -) \\d+ \\d+ \\d+ connected", "$1 TIMES connected")
                    .replaceAll("replication-offset, :\\d+", "replication-offset, :OFFSET")
                    .replaceAll("[0-9a-f]{40}", "SHARD")
                    .replaceAll("(?s)cluster_current_epoch.*", "EPOCHS AND MESSAGES");
            // Redis lists nodes in no particular order.
            return line.equals("CLUSTER NODES")
                    ? Arrays.stream(reply.replaceAll("^=txt:|^\"|\"$", "").split("\\\\x0a|\n"))
                            .sorted()
                            .collect(Collectors.joining("\n"))
                    : reply;
        }
    }
}
