// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.server.cli.AdminCommand;
import io.meridian.server.config.ConfigLoader;
import io.meridian.server.node.Node;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Tests diagnostics, export and restore after moves.
 *
 * <p>Databases {@code default} and {@code small} are split over us/0 and eu/0, and {@code eu} is in us/0. Database
 * {@code in-1} is in the added group eu/1, and its initial group has been removed.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
final class MovedDatabasesIT {
    private static final String SECRET = "of-peers";
    private static final List<String> NODES = List.of("us-1", "eu-1");

    private Path folder;
    private LocalCluster cluster;
    private Instant beforeMoves;

    @BeforeAll
    void move(@TempDir Path temporary) throws Exception {
        folder = temporary;
        Files.createDirectory(folder.resolve("saved"));
        cluster = LocalCluster.start(
                new ClusterPlan(List.of("us", "eu"), 1, 0, "")
                        .withGroups(2)
                        .with("  small: {id: 8, home: us, maxmemory: 2MiB, users: {default: {token: token-small}}}")
                        .with("timeouts: {request: 40s}\nbackup: {folder: saved}")
                        .with("audit: {file: \"" + folder.resolve("audit.log") + "\"}")
                        .with("peer-secret: " + SECRET),
                folder);
        InetSocketAddress us = cluster.resp("us-1");
        run(us, "us", "MSET eu:a 1 us:a 2", "SELECT 3", "MSET eu:b 3 us:b 4");
        run(us, "us", "FUNCTION LOAD \"#!lua name=one\\nredis.register_function('f', function() return 5 end)\"");
        run(us, "eu", "SET k 6", "ACL SETUSER ada on >secret allkeys +@all");
        run(us, "in-1", "SET k 7");
        assertSucceeds("backup");
        beforeMoves = Instant.now();
        assertSucceeds("add-group eu");
        assertSucceeds("place-prefix default eu: --to eu/0 --pause-ms 20000");
        assertSucceeds("place-prefix small eu: --to eu/0 --pause-ms 20000");
        assertSucceeds("move-database eu --to us/0 --pause-ms 20000");
        assertSucceeds("move-database in-1 --to eu/1 --pause-ms 20000");
        Await.until(
                "the old keys are gone",
                () -> cluster.node("us-1").store().replica("us/1").orElseThrow().memoryBytes() == 0);
        assertSucceeds("backup");
        assertSucceeds("remove-group us/1");
    }

    @AfterAll
    void stop() {
        closeOld();
    }

    private void closeOld() {
        if (cluster.isRunning("us-1")) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void nodesReportWhereTheKeysAre() throws Exception {
        // The database exceeds its maxmemory only when both groups are added up.
        for (int i = 0; i < 11; i++) {
            String value = " " + "x".repeat(100_000);
            assertThat(run(cluster.resp("us-1"), "small", "SET eu:" + i + value, "SET us:" + i + value))
                    .containsOnly("OK");
        }

        assertThat(adminAtUs("doctor")).contains("2 of 2 nodes").doesNotContain(" failed: ", "unserved", "memory-full");
        assertThat(run(cluster.resp("eu-1"), "us", "INFO meridian")).asString().contains("database_groups:us/0,eu/0");
        try (Operator operator = new Operator(cluster)) {
            assertThat(operator.read("us-1", "metrics")).contains("meridian_database_moving{database=\"eu\"} 0");
        }
        assertThat(Files.readString(folder.resolve("audit.log")))
                .containsPattern("place-prefix name=default .*prefix=eu: .*to=eu/0.*\"done\"");
    }

    @Test
    @Order(1)
    void splitAndMovedDatabasesCanBeExportedButOnlyMovedOnesImportedInto() {
        Path split = folder.resolve("split.rdb");
        Path moved = folder.resolve("moved.rdb");
        InetSocketAddress us = cluster.resp("us-1");
        String into = " --into redis://:%s@127.0.0.1:" + us.getPort();

        assertSucceeds("export " + split + " --database default");
        assertSucceeds("export " + moved + " --database eu");

        assertThat(admin("import " + split + into.formatted("token-in-1") + " --flush"))
                .contains("imported 4 keys and 1 library");
        assertThat(admin("import " + moved + into.formatted("token-in-1") + " --merge"))
                .contains("imported 1 key");
        assertThat(run(us, "in-1", "MGET eu:a us:a k", "FCALL f 0", "SELECT 3", "MGET eu:b us:b"))
                .containsExactly("[1, 2, 6]", "5", "OK", "[3, 4]");
        assertThat(admin("import " + moved + into.formatted("token-us") + " --merge --dry-run"))
                .contains("admin place-prefix", "nothing was imported");
        run(us, "in-1", "FLUSHALL", "SET k 7");
        assertSucceeds("backup --group eu/1");
    }

    @Test
    @Order(2)
    void restoreRefusesToLeaveKeysWithoutAGroup() throws Exception {
        closeOld();
        for (String node : NODES) {
            assertThat(restore(node, file -> file, " --dry-run"))
                    .as("the cluster would add eu/1")
                    .endsWith("status 0");
        }
        assertThat(restore(
                        "eu-1",
                        file -> withSecondGroup(file)
                                .replace("  eu:\n    nodes", "  west:\n    nodes")
                                .replace("home: eu", "home: west"),
                        " --dry-run --from-region eu"))
                .contains("its groups must keep their names");

        UnaryOperator<String> withoutFirstGroup = file -> withSecondGroup(
                file.replace("    groups: 2\n", "").replace("home: us, users", "home: eu, group: 1, users"));
        assertThat(restore("us-1", withoutFirstGroup, " --dry-run")).endsWith("status 0");

        copyWithEarlierEnd("eu.0", folder.resolve("lagging"));
        UnaryOperator<String> lagging = file -> withSecondGroup(file).replace("folder: saved", "folder: lagging");
        String lacks = "group eu/0, whose backup ends before they arrived";
        String refusal = restore("us-1", lagging, " --dry-run");
        assertThat(refusal).contains(lacks);
        String advice = refusal.replaceAll("(?s).*( --time \\S+).*", "$1");
        for (String node : NODES) {
            assertThat(restore(node, lagging, " --dry-run" + advice)).endsWith("status 0");
        }
        assertThat(admin("check-backup --from-cluster test --config " + writeConfig("us-1", lagging)))
                .contains(lacks);
        assertThat(admin("check-backup --from-cluster test --config " + writeConfig("us-1", file -> file)))
                .contains("is intact");
    }

    @Test
    @Order(3)
    void restoredClusterHasEachKeyInItsOriginalGroup() throws Exception {
        closeOld();
        for (String node : NODES) {
            assertThat(restore(node, MovedDatabasesIT::withSecondGroup, "")).contains("restored into");
        }
        // Simulate a restore that was interrupted between two groups.
        Files.move(folder.resolve("new-eu-1/store/groups/g-eu_002f1"), folder.resolve("not-restored"));
        assertThat(restore("eu-1", MovedDatabasesIT::withSecondGroup, "")).endsWith("status 0");

        try (Node us = start("us-1");
                Node eu = start("eu-1")) {
            String atUs = " --admin-token " + SECRET + " --admin 127.0.0.1:"
                    + us.adminAddress().port();
            Await.until("both nodes are ready", () -> isReady(us) && isReady(eu));

            InetSocketAddress resp = us.serving().respAddress();
            assertThat(run(resp, "us", "INCR eu:a", "INCR us:a", "SELECT 3", "MGET eu:b us:b"))
                    .containsExactly("2", "3", "OK", "[3, 4]");
            assertThat(run(eu.serving().respAddress(), "eu", "INCR k", "ACL USERS"))
                    .asString()
                    .contains("7", "ada");
            assertThat(run(resp, "in-1", "INCR k", "DEL k")).containsExactly("8", "1");
            assertThat(admin("remove-group eu/1" + atUs)).contains("has databases");
            Await.until(
                    "us/1 is removed", () -> admin("remove-group us/1" + atUs).contains("done"));
            assertThat(us.serving().topology().record().getLayoutsCount()).isEqualTo(4);
        }
    }

    @Test
    @Order(4)
    void doctorReportsARegionThatWasOmittedFromARestore() throws Exception {
        closeOld();
        UnaryOperator<String> again = file ->
                withSecondGroup(file).replace("cluster: anew", "cluster: again").replace("new-", "again-");
        assertThat(restore("us-1", again, "")).contains("restored into");
        var _ = writeConfig("eu-1", again);

        try (Node us = start("us-1");
                Node eu = start("eu-1")) {
            Await.until("both nodes are ready", () -> isReady(us) && isReady(eu));

            assertThat(admin("doctor --admin-token " + SECRET + " --admin 127.0.0.1:"
                            + us.adminAddress().port()))
                    .containsPattern("critical +keys-unserved +eu/0 +eu-1 +keys of database default");
        }
    }

    /** Configures the added group for eu, and keeps eu's database in its initial group. */
    private static String withSecondGroup(String file) {
        return file.replace("\njoin:", "\n    groups: 2\njoin:").replace("home: eu\n", "home: eu\n    group: 0\n");
    }

    /** Copies the backups, omitting the files that one group has added since the moves started. */
    private void copyWithEarlierEnd(String groupPattern, Path to) throws IOException {
        Path from = folder.resolve("saved");
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : all.toList()) {
                String name = from.relativize(path).toString();
                if (Files.isDirectory(path)
                        || !name.matches(".*" + groupPattern + ".*")
                        || !Files.getLastModifiedTime(path).toInstant().isAfter(beforeMoves)) {
                    Files.copy(path, to.resolve(name));
                }
            }
        }
    }

    /** Writes the configuration file for a node of the new cluster. */
    private Path writeConfig(String node, UnaryOperator<String> change) throws IOException {
        String file = cluster.configuration(node)
                .replace("cluster: test", "cluster: anew")
                .replace("data: " + folder.resolve(node), "data: " + folder.resolve("new-" + node));
        return Files.writeString(folder.resolve(node + ".yaml"), change.apply(file));
    }

    private String restore(String node, UnaryOperator<String> change, String options) throws IOException {
        return admin("restore --from-cluster test --config " + writeConfig(node, change) + options);
    }

    private Node start(String node) throws Exception {
        return Node.start(ConfigLoader.parse(node, Files.readString(folder.resolve(node + ".yaml")), folder, Map.of())
                .config());
    }

    private static boolean isReady(Node node) {
        return node.health().ready().isHealthy();
    }

    private static List<String> run(InetSocketAddress node, String tokenName, String... lines) {
        try (Client client = Client.open("client", node, 2, "default+linearizable", LocalCluster.token(tokenName))) {
            return client.pipeline(List.of(lines));
        }
    }

    private void assertSucceeds(String line) {
        assertThat(adminAtUs(line)).endsWith("status 0");
    }

    private String adminAtUs(String line) {
        return admin(line + " --admin " + cluster.adminUrl("us-1") + " --admin-token " + SECRET);
    }

    /** Runs a {@code meridian admin} command and returns its output followed by its exit status. */
    private static String admin(String line) {
        StringWriter output = new StringWriter();
        int status = new CommandLine(AdminCommand.class)
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(line.split(" ", -1));
        return output + "status " + status;
    }
}
