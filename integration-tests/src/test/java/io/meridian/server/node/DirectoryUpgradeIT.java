// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.ReleasedData;
import io.meridian.engine.family.AllCommands;
import io.meridian.metadata.HostPort;
import io.meridian.server.config.ConfigLoader;
import io.meridian.server.config.NodeConfig;
import io.meridian.store.legacy.StoreMigration;
import io.meridian.store.state.ReplicaDigest;
import io.meridian.testkit.Await;
import io.meridian.testkit.Ports;
import io.meridian.testkit.Suite;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Data directories written by earlier releases either open with all their data or are left unchanged. */
final class DirectoryUpgradeIT {
    private static final String LINEARIZABLE = "default+linearizable";
    private static final String REPLICA = "data/store/groups/g-here_002f0";
    private static final ClusterPlan TWO_REGIONS = new ClusterPlan(List.of("us", "eu"), 3, 0, "");

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"8ceb6ca-node", "f06eacd9-node"})
    void aKilledNodeOfEachReleaseOpensAndRestarts(String fixture) throws Exception {
        ReleasedData data = ReleasedData.unpack(fixture, folder);

        assertServes(data);
        assertServes(data);

        assertThat(folder.resolve(REPLICA + "/log/CURRENT")).doesNotExist();
        assertThat(folder.resolve("data/store/migration")).doesNotExist();
        // Only a migrated directory becomes unreadable for the release that wrote it.
        assertThat(folder.resolve("data/identity"))
                .content()
                .startsWith(fixture.startsWith("8ceb6ca") ? "format=2" : "format=1");
    }

    static Stream<String> nodesWithServices() {
        return Stream.of("987a0bdd-node", "758901b6-node").limit(Suite.scaled(1, 2));
    }

    @ParameterizedTest
    @MethodSource("nodesWithServices")
    @Tag("scaled")
    void aKilledNodeWithCreatedDatabasesQueuesAndTopicsOpensAndRestarts(String fixture) throws Exception {
        ReleasedData data = ReleasedData.unpack(fixture, folder);
        String yaml = Pattern.compile("(?<=127\\.0\\.0\\.1:)\\d+")
                .matcher(Files.readString(folder.resolve("node.yaml")))
                .replaceAll(_ -> Integer.toString(Ports.next()))
                .replace("data: data", "data: \"" + folder.resolve("data") + "\"");

        for (int start = 0; start < Suite.scaled(1, 2); start++) {
            try (Node node = Node.start(
                    ConfigLoader.parse("node.yaml", yaml, folder, Map.of()).config())) {
                Await.until("the node is ready", () -> readiness(node) == 200);
                if (start == 0) {
                    // These come first, because they show a database that is still asleep.
                    data.assertResponsesAt(Map.of(
                            "rest",
                                    "http://127.0.0.1:"
                                            + node.serving().restAddress().getPort(),
                            "console", "http://" + node.consoleAddress().orElseThrow()));
                }
                if (start == Suite.scaled(0, 1)) {
                    // Some of these commands write, so they run only once.
                    data.assertServedAt(node.serving().respAddress(), LINEARIZABLE);
                }
                Await.until(
                        "the groups reach the newest feature level",
                        () -> node.serving().store().replicas().stream()
                                .allMatch(replica -> replica.featureLevel()
                                        == AllCommands.TABLE.levels().highest()));
            }
        }
    }

    private static int readiness(Node node) {
        return new ManagementClient("http://" + node.adminAddress(), Map.of())
                .get("/readyz")
                .status();
    }

    @Test
    void twoRegionClusterUpgradesWithEqualReplicas() throws Exception {
        ReleasedData data = ReleasedData.unpack("8ceb6ca-cluster", folder);
        // A voter of each group stays down at first: a majority is enough.
        try (LocalCluster cluster = LocalCluster.start(TWO_REGIONS, folder, List.of("us-1", "us-2", "eu-2", "eu-3"))) {
            cluster.awaitServing();
            data.assertServedAt(cluster.resp("eu-3"), LINEARIZABLE);
            cluster.start("us-3");
            cluster.ensureRunning("eu-1");
            data.assertServedAt(cluster.resp("us-3"), LINEARIZABLE);

            for (String region : TWO_REGIONS.regions()) {
                Await.until(
                        "the group reaches the newest feature level",
                        () -> cluster.replica("us-1", region).featureLevel()
                                == AllCommands.TABLE.levels().highest());
                try (Client client = Client.open("eu-1", cluster.resp("eu-1"), 2, "default", "token-" + region)) {
                    assertThat(client.run("INCR counter")).isEqualTo("13");
                }
                Await.until(
                        () -> "the replicas are equal: " + digests(cluster, region),
                        () -> digests(cluster, region).size() == 1);
            }
        }
    }

    private static List<ReplicaDigest> digests(LocalCluster cluster, String region) {
        return TWO_REGIONS.nodes().stream()
                .map(node -> cluster.replica(node, region).digest())
                .distinct()
                .toList();
    }

    @Test
    void aNodeWaitsWithItsDataUnchangedWhileAnotherRunsTheOldRelease() throws Exception {
        var _ = ReleasedData.unpack("8ceb6ca-cluster", folder);
        Map<Path, Integer> before = contents(folder.resolve("us-1"));
        try (LocalCluster cluster = LocalCluster.start(TWO_REGIONS, folder, List.of())) {
            // Simulate the old release by the only trait that matters here: its peer port has no metadata service.
            HostPort peer = HostPort.parse(cluster.peer("eu-2"));
            Server old = NettyServerBuilder.forAddress(
                            new InetSocketAddress(peer.host(), peer.port()), InsecureServerCredentials.create())
                    .build()
                    .start();
            try {
                cluster.start("us-1");

                assertThat(cluster.isServing("us-1")).isFalse();
                assertThat(readiness(cluster.adminUrl("us-1"))).contains("needs a full stop", "still run it: eu-2");
                assertThat(contents(folder.resolve("us-1"))).isEqualTo(before);
            } finally {
                old.shutdownNow().awaitTermination();
            }
            Await.until("the node migrates after the old one has stopped", () -> cluster.isServing("us-1"));
        }
    }

    private static String readiness(String admin) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(
                            HttpRequest.newBuilder(URI.create(admin + "/readyz"))
                                    .build(),
                            BodyHandlers.ofString())
                    .body();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "snapshot/snapshot_39/keyspace, checksum is wrong",
        "snapshot/snapshot_39/__raft_snapshot_meta, is damaged",
        "log/000004.log, a file was damaged or truncated",
        "meta/vote, is damaged"
    })
    void aDamagedFileIsRefusedAndNothingChanges(String name, String reason) throws Exception {
        var _ = ReleasedData.unpack("8ceb6ca-node", folder);
        Path file = folder.resolve(REPLICA).resolve(name);
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);

        assertRefused(config(0, ""), reason);
    }

    @Test
    void oneDamagedGroupKeepsTheOthersFromBeingMigrated() throws Exception {
        var _ = ReleasedData.unpack("8ceb6ca-cluster", folder);
        Files.delete(folder.resolve("us-1/store/groups/g-us_002f0/meta/vote"));
        Map<Path, Integer> before = contents(folder);

        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() ->
                        LocalCluster.start(TWO_REGIONS, folder, List.of("us-1")).close())
                .withMessageContainingAll("vote is damaged: it is missing", "Nothing was changed");

        assertThat(contents(folder)).isEqualTo(before);
    }

    @Test
    void failedStartChangesNothing() throws Exception {
        var _ = ReleasedData.unpack("8ceb6ca-node", folder);

        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertRefused(config(taken.getLocalPort(), ""), "(listen.resp)");
        }
        assertRefused(config(0, ", n2: \"127.0.0.1:" + Ports.next() + "\""), "its voters are [n1]");
    }

    @Test
    void uncommittedMigrationCopiesAreIgnored() throws Exception {
        ReleasedData data = ReleasedData.unpack("8ceb6ca-node", folder);
        Map<Path, Integer> before = contents(folder);

        prepare();

        assertThat(contents(folder)).containsAllEntriesOf(before);
        // Simulate a copy that is outdated because the old release has run again.
        Files.writeString(folder.resolve("data/store/migration/verified/g-here_002f0/meta/vote"), "outdated");
        assertServes(data);
    }

    static Stream<Boolean> crashesBetweenRenames() {
        return Stream.of(true, false).limit(Suite.scaled(1, 2));
    }

    @ParameterizedTest
    @MethodSource("crashesBetweenRenames")
    @Tag("scaled")
    void migrationCompletesAfterACrashFollowingItsCommit(boolean isBetweenRenames) throws Exception {
        ReleasedData data = ReleasedData.unpack("8ceb6ca-node", folder);
        prepare();
        try (NodeDirectory directory = NodeDirectory.open(config(0, ""))) {
            directory.markMigrated();
        }
        if (isBetweenRenames) {
            Path replaced = Files.createDirectory(folder.resolve("data/store/migration/replaced"));
            Files.move(folder.resolve(REPLICA), replaced.resolve("g-here_002f0"));
        }

        assertServes(data);
    }

    @Test
    void directoryLeftHalfConvertedByTheSecondReleaseOpens() throws Exception {
        assertServes(ReleasedData.unpack("8ceb6ca-node-refused-by-f06eacd9", folder));
    }

    private void prepare() throws Exception {
        new StoreMigration(folder.resolve("data/store")).prepare(AllCommands.TABLE, Map.of());
    }

    private void assertServes(ReleasedData data) throws Exception {
        try (Node node = Node.start(config(0, ""))) {
            Await.until(
                    "the node is the leader",
                    () -> node.serving().store().replicas().stream()
                            .allMatch(replica -> replica.isLeader() && replica.isServing()));
            data.assertServedAt(node.serving().respAddress(), LINEARIZABLE);
        }
    }

    private void assertRefused(NodeConfig config, String reason) throws IOException {
        Map<Path, Integer> before = contents(folder);

        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> Node.start(config).close())
                .withMessageContaining(reason);

        assertThat(contents(folder)).isEqualTo(before);
    }

    private NodeConfig config(int respPort, String moreNodes) throws Exception {
        String yaml = """
                cluster: kept
                node: n1
                data: "%s"
                peer-secret: kept-peer-secret
                listen: {resp: "127.0.0.1:%d", rest: "127.0.0.1:0", admin: "127.0.0.1:0"}
                regions: {here: {nodes: {n1: "127.0.0.1:%d"%s}}}
                databases:
                  default: {id: 0, home: here, users: {default: {token: kept-token}}}
                  second: {id: 1, home: here, users: {default: {token: kept-token-2}}}
                """.formatted(folder.resolve("data"), respPort, Ports.next(), moreNodes);
        return ConfigLoader.parse("node.yaml", yaml, folder, Map.of()).config();
    }

    /** Returns a hash of every file except the lock files, which hold a process id. */
    private static Map<Path, Integer> contents(Path root) throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!file.endsWith("lock")) {
                    hashes.put(root.relativize(file), Arrays.hashCode(Files.readAllBytes(file)));
                }
            }
        }
        return hashes;
    }
}
