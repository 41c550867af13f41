// SPDX-License-Identifier: Apache-2.0
package io.meridian.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.DatabaseProbe;
import io.meridian.cluster.DatabaseProbe.Ports;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.cluster.ReleasedData;
import io.meridian.engine.family.AllCommands;
import io.meridian.server.CommandLines;
import io.meridian.server.node.StartException;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import io.meridian.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Opens what a release wrote for {@link ReleaseRecorder}: data directories, a group backup, a database backup and a
 * lost-writes folder. Its databases have every kind of state.
 */
@Tag("scaled")
final class ReleasedRecoveryIT {
    static final List<String> FIXTURES = Stream.of("987a0bdd-recovery", "758901b6-recovery")
            .limit(Suite.scaled(1, 2))
            .toList();

    /** The file with the key of a fixture's backups, if they are encrypted. */
    static final String BACKUP_KEY = "backup-key";

    @TempDir
    private Path folder;

    static ClusterPlan plan(Path folder) {
        Path key = folder.resolve(BACKUP_KEY);
        return new ClusterPlan(List.of("us", "west"), 1, 0, "")
                .withKafka()
                .with(DatabaseProbe.SETTINGS)
                .with("backup:\n  archive-interval: 200ms\n  interval: 365d\n  retention: 3650d")
                .with("  folder: " + folder.resolve("backups") + (Files.exists(key) ? "\n  key-file: " + key : ""));
    }

    @ParameterizedTest
    @FieldSource("FIXTURES")
    void theDirectoriesOpenTheLostWritesAreReplayedAndTheDatabaseBackupIsRestored(String fixture) throws Exception {
        JsonNode expected = unpack(fixture);
        try (LocalCluster cluster = LocalCluster.start(plan(folder), folder, List.of());
                Operator operator = new Operator(cluster)) {
            start(cluster, expected);
            DatabaseProbe logged = probe(cluster, expected, "logged");
            assertThat(operator.runUntilDone("west-1", "sleeping")).contains("asleep-");
            assertAllDatabases(cluster, expected);
            Await.until(
                    "the group reaches the newest feature level",
                    () -> cluster.replica("us-1", "us").featureLevel()
                            == AllCommands.TABLE.levels().highest());
            Await.until(
                    "the replicas are equal",
                    () -> cluster.replica("us-1", "us")
                            .digest()
                            .equals(cluster.replica("west-1", "us").digest()));

            for (int run = 1; run <= 2; run++) {
                assertThat(operator.runUntilDone("us-1", "replay-lost?run=" + run))
                        .doesNotContain("error");
                assertLostWritesAreAppliedOnce(logged);
            }

            String backup = logged.write("GET /v2/redis/list-backup/{id} -> /0/backup_id")
                    .asText();
            logged.write("POST /v2/redis/restore-backup/{id}?wait=50 | {'backup_id':'" + backup + "'}");
            assertThat(logged.write("GET /v2/redis/restore-backup/{id} -> /state")
                            .asText())
                    .isEqualTo("completed");
            // A restore does not take back the usage of the replayed records.
            assertThat(differences(logged, expected, "logged")).containsOnlyKeys("TOPIC_USAGE");
        }
    }

    private static void assertLostWritesAreAppliedOnce(DatabaseProbe database) {
        assertThat(database.write("MGET counter string lost; LRANGE list 0 -1; HGET hash a; SELECT 3; GET string"))
                .map(JsonNode::asText)
                .containsExactly("[112, (nil), 1]", "[a, b, c, lost]", "11", "OK", "lost");
        assertThat(database.write("GET /v2/meridian/messages").findValuesAsText("body"))
                .containsOnlyOnce("lost", "later");
        assertThat(database.write("XLEN topic:orders:1; XRANGE topic:orders:1 - +"))
                .map(JsonNode::asText)
                .satisfiesExactly(
                        length -> assertThat(length).isEqualTo("3"),
                        records -> assertThat(records).containsSubsequence("third", "lost", "lost"));
    }

    @ParameterizedTest
    @FieldSource("FIXTURES")
    void theGroupBackupAndItsArchiveAreRestored(String fixture) throws Exception {
        JsonNode expected = unpack(fixture);
        ClusterPlan plan = plan(folder).with("cluster: next");
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("next"), List.of())) {
            for (String node : plan.nodes()) {
                Path config = Files.writeString(folder.resolve(node + ".yaml"), cluster.configuration(node));
                Program.Result restore = CommandLines.run(
                        List.of("admin", "restore", "--from-cluster", "test", "--config", config.toString()));
                assertThat(restore.status()).as(restore.output()).isZero();
            }
            start(cluster, expected);
            assertAllDatabases(cluster, expected);
        }
    }

    private JsonNode unpack(String fixture) throws IOException {
        var _ = ReleasedData.unpack(fixture, folder);
        return new ObjectMapper().readTree(folder.resolve("expected.json").toFile());
    }

    /** The clocks continue at the time of the recording, so that no usage, event or idempotency key has expired. */
    private static void start(LocalCluster cluster, JsonNode expected) throws StartException {
        Duration ahead = Duration.ofMillis(expected.get("recordedAtMillis").asLong() - System.currentTimeMillis());
        for (String node : cluster.plan().nodes()) {
            cluster.setClockAhead(node, ahead);
            cluster.start(node);
        }
        cluster.awaitServing();
    }

    private static void assertAllDatabases(LocalCluster cluster, JsonNode expected) {
        for (String label : List.of("resident", "asleep", "logged")) {
            assertThat(differences(probe(cluster, expected, label), expected, label))
                    .as(label)
                    .isEmpty();
        }
    }

    private static DatabaseProbe probe(LocalCluster cluster, JsonNode expected, String label) {
        Map<String, String> variables = new TreeMap<>();
        expected.requiredAt("/databases/" + label + "/variables")
                .forEachEntry((name, value) -> variables.put(name, value.asText()));
        DatabaseProbe database = new DatabaseProbe(Ports.of(cluster, "us-1"), variables);
        database.awaitServed();
        return database;
    }

    /** Repeats the recorded requests, and returns the differences by kind of state. */
    private static Map<String, List<String>> differences(DatabaseProbe database, JsonNode expected, String label) {
        Map<String, List<String>> differences = new TreeMap<>();
        expected.requiredAt("/databases/" + label + "/state")
                .forEachEntry((kind, results) -> results.forEachEntry((request, recorded) -> {
                    JsonNode found = database.send(request);
                    if (!ReleasedData.includes(found, recorded)) {
                        differences
                                .computeIfAbsent(kind, _ -> new ArrayList<>())
                                .add(request + ": expected " + recorded + ", found " + found);
                    }
                }));
        return differences;
    }
}
