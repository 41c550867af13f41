// SPDX-License-Identifier: Apache-2.0
package io.meridian.state;

import static io.meridian.cluster.StateKind.NONCES;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.DatabaseProbe;
import io.meridian.cluster.DatabaseProbe.Ports;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.cluster.StateKind;
import io.meridian.engine.family.AllCommands;
import io.meridian.server.CommandLines;
import io.meridian.state.StateTable.Mechanism;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Passes a database with every {@link StateKind} through every mechanism that copies state. Each kind must arrive
 * unchanged, unless {@link StateTable} lists it. The mechanisms run in order on one cluster, so look at the first
 * failure.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
// JUnit calls fill() before the tests.
@SuppressWarnings("NullAway.Init")
final class EveryStateIT {
    private static final String US = "us-1";
    private static final String WEST = "west-1";

    /** A nonce is refused after a minute, whether or not the group remembers it. */
    private static final Duration NONCE_LIFETIME = Duration.ofSeconds(55);

    private final Map<StateKind, JsonNode> expected = new EnumMap<>(StateKind.class);
    private Path folder;
    private HttpServer receiver;
    private LocalCluster cluster;
    private Operator operator;
    private DatabaseProbe database;
    private long entriesOfFill;

    @BeforeAll
    void fill(@TempDir Path temporary) throws Exception {
        StateTable.assertCoversEveryPart(AllCommands.TABLE);
        folder = temporary;
        receiver = DatabaseProbe.startReceiver();
        ClusterPlan plan = new ClusterPlan(List.of("us", "west"), 1, 0, "")
                .withKafka()
                .with(DatabaseProbe.SETTINGS)
                .with("backup: {folder: " + Files.createDirectory(folder.resolve("backups")) + "}");
        cluster = LocalCluster.start(plan, folder);
        operator = new Operator(cluster);
        database = create("original");
        long before = cluster.replica(US, "us").counters().entries();
        database.fill();
        entriesOfFill = cluster.replica(US, "us").counters().entries() - before;
        for (StateKind kind : StateKind.values()) {
            expected.put(kind, database.read(kind.reads()));
        }
        assertThat(expected.values())
                .flatMap(read -> read.findValues("failure"))
                .isEmpty();
    }

    @AfterAll
    void stop() {
        operator.close();
        cluster.close();
        receiver.stop(0);
    }

    @ParameterizedTest
    @EnumSource
    void everyKindOfStateSurvivesUnlessItIsAListedOmission(Mechanism mechanism) throws Exception {
        database = database.at(Ports.of(cluster, US));
        database.write("POST /v2/meridian/resume");
        expected.put(NONCES, useNonce());
        long startNanos = System.nanoTime();

        DatabaseProbe copy = pass(mechanism);

        copy.awaitServed();
        SoftAssertions softly = new SoftAssertions();
        expected.forEach((kind, original) -> {
            Object found = copy.read(kind.reads());
            List<String> reasons = StateTable.reasonsToOmit(kind, mechanism);
            if (reasons.isEmpty()) {
                softly.assertThat(found).as("%s after %s", kind, mechanism).isEqualTo(original);
            } else if (kind != NONCES || System.nanoTime() - startNanos < NONCE_LIFETIME.toNanos()) {
                softly.assertThat(found).as("%s is left out: %s", kind, reasons).isNotEqualTo(original);
            }
        });
        softly.assertAll();
    }

    /** A node refuses nonces that may be older than its start, so the first ones may not run. */
    private JsonNode useNonce() {
        Await.until("a request with a nonce runs", () -> {
            database = database.withNewNonce();
            return database.read(NONCES.reads()).toString().contains("[\"1\"]");
        });
        return database.read(NONCES.reads());
    }

    /** Returns the database that the mechanism has produced. */
    private DatabaseProbe pass(Mechanism mechanism) throws Exception {
        return switch (mechanism) {
            case LOG_AND_RESTART -> restart();
            case SNAPSHOT_AND_RESTART -> {
                saveSnapshot();
                yield restart();
            }
            case SNAPSHOT_TRANSFER -> transferSnapshot();
            case SLEEP -> sleep();
            case DATABASE_BACKUP -> restoreDatabase();
            case EXPORT -> exportAndImport();
            case GROUP_BACKUP -> restoreCluster();
            case MOVE -> {
                operator.runUntilDone(
                        WEST, database.expand("move-database?name={name}&to=west/0&pause-ms=20000&run=1"));
                yield database;
            }
            case FAILOVER -> failOver();
        };
    }

    private DatabaseProbe restart() throws Exception {
        cluster.stop(US);
        cluster.start(US);
        Await.until("the group has a leader", () -> cluster.leader("us").isPresent());
        return database.at(Ports.of(cluster, US));
    }

    private void saveSnapshot() {
        database.write("INCR snapshots; WAITAOF 1 1 30000");
        Await.until("a snapshot is saved", () -> {
            CompletableFuture<Boolean> saved = new CompletableFuture<>();
            cluster.replica(US, "us").snapshot(saved::complete);
            return saved.join();
        });
    }

    /** The learner loses its replica, installs a snapshot, and takes over the group, so that it answers all reads. */
    private DatabaseProbe transferSnapshot() throws Exception {
        // The log is kept for the archive, and back to the snapshot before the last.
        operator.runUntilDone(US, "backup?run=archive");
        saveSnapshot();
        saveSnapshot();
        cluster.stop(WEST);
        try (Stream<Path> files = Files.walk(folder.resolve(WEST + "/store/groups/g-us_002f0"))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        cluster.ensureRunning(WEST);
        operator.runUntilDone(US, "switch-over?group=us/0&to=west&run=1");
        assertThat(cluster.replica(WEST, "us").counters().entries())
                .as("entries applied, instead of being installed")
                .isLessThan(entriesOfFill);
        return database.at(Ports.of(cluster, WEST));
    }

    private DatabaseProbe sleep() {
        for (String node : List.of(US, WEST)) {
            Await.until("the database sleeps on " + node, () -> {
                operator.runUntilDone(node, database.expand("sleep?name={name}"));
                return operator.runUntilDone(node, "sleeping").contains(database.expand("{name}"));
            });
        }
        return database;
    }

    private DatabaseProbe restoreDatabase() {
        database.write("POST /v2/redis/create-backup/{id}?wait=50 | {'name':'all'}");
        String backup =
                database.write("GET /v2/redis/list-backup/{id} -> /0/backup_id").asText();
        DatabaseProbe copy = create("restored");
        copy.write("POST /v2/redis/restore-backup/{id}?wait=50 | {'backup_id':'" + backup + "'}");
        return copy;
    }

    private DatabaseProbe exportAndImport() {
        DatabaseProbe copy = create("imported");
        String file = folder.resolve("export.rdb").toString();
        admin(database.expand(
                "export " + file + " --database {name} --admin-token none --admin " + cluster.adminUrl(US)));
        admin(copy.expand("import " + file + " --into redis://:{token}@127.0.0.1:"
                + cluster.resp(US).getPort()));
        return copy;
    }

    /** The restored cluster replaces the original one. */
    private DatabaseProbe restoreCluster() throws Exception {
        operator.runUntilDone(US, "backup?run=1");
        operator.close();
        cluster.close();
        cluster = LocalCluster.start(cluster.plan().with("cluster: next"), folder.resolve("next"), List.of());
        operator = new Operator(cluster);
        for (String node : List.of(US, WEST)) {
            Path config = Files.writeString(folder.resolve(node + ".yaml"), cluster.configuration(node));
            admin("restore --from-cluster test --config " + config);
            cluster.start(node);
        }
        cluster.awaitServing();
        return database.at(Ports.of(cluster, US));
    }

    private DatabaseProbe failOver() {
        long index = cluster.replica(WEST, "west").appliedIndex();
        Await.until("us has all writes", () -> cluster.replica(US, "west").isOnDisk(index));
        cluster.kill(WEST);
        operator.runUntilDone(US, "fail-over?from=west&to=us&run=1&accept-loss");
        Await.until(
                "us leads",
                () -> cluster.leader("west").isPresent() && cluster.leader("us").isPresent());
        return database.at(Ports.of(cluster, US));
    }

    /** Creates an empty database, to which the same requests can be sent. */
    private DatabaseProbe create(String label) {
        DatabaseProbe created =
                DatabaseProbe.create(Ports.of(cluster, US), label).withReceiver(receiver);
        created.awaitServed();
        return database == null ? created.withNewNonce() : created.with("nonce", database.expand("{nonce}"));
    }

    private static void admin(String line) {
        Program.Result result =
                CommandLines.run(Stream.of(("admin " + line).split(" ")).toList());
        assertThat(result.status()).as(result.output()).isZero();
    }
}
