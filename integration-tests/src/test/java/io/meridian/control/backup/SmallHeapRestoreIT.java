// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.testkit.Await;
import io.meridian.testkit.Ports;
import io.meridian.testkit.Program;
import io.meridian.testkit.ServerProcess;
import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs nodes, restores and drills as processes of their own, all with the same small heap. */
@Tag("long")
final class SmallHeapRestoreIT {
    private static final Map<String, String> HEAP = Map.of("MERIDIAN_JAVA_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1");
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final int resp = Ports.next();
    private final int peer = Ports.next();
    private final int admin = Ports.next();

    @TempDir
    private Path folder;

    @Test
    void groupsWithColdValuesAMovedDatabaseAndAKeyNearTheLimitRestoreAndStart() throws Exception {
        Path old = configure("old", "0s");
        try (ServerProcess _ = start(old)) {
            write("moved", "SET k0 v");
            succeed(old, "add-group", "us");
            succeed(old, "move-database", "moved", "--to", "us/1");
            write("first", 1_500, i -> "SETRANGE k" + i + " 99999 x");
            write("moved", 1_500, i -> "SETRANGE k" + i + " 99999 x");
            write("first", 1_300, i -> "HSET large f" + i + " " + "v".repeat(100_000));
            succeed(old, "backup");
        }

        Path restored = configure("new", "0s");
        succeed(restored, "restore", "--from-cluster", "old");

        try (ServerProcess _ = start(restored)) {
            assertThat(write("first", "HLEN large")).isEqualTo("1300");
            assertThat(write("first", "DBSIZE")).isEqualTo("1501");
            assertThat(write("moved", "STRLEN k1499")).isEqualTo("100000");
        }
    }

    @Test
    void theDrillPassesThenNamesADamagedFileAndPassesAfterANewBackup() throws Exception {
        Path config = configure("old", "2s");
        try (ServerProcess _ = start(config)) {
            write("first", "SET k v");
            awaitMetrics("(?m)^meridian_backup_drill_succeeded_timestamp_seconds(\\{.*})? 1.*");

            try (Stream<Path> saved = Files.walk(folder.resolve("saved"))) {
                for (Path file :
                        saved.filter(path -> path.endsWith("snapshot-0")).toList()) {
                    Files.writeString(file, "damaged");
                }
            }
            awaitMetrics("(?m)^meridian_backup_drill_failed(\\{.*})? 1.*");
            assertThat(admin(config, "doctor").output())
                    .contains("restore-drill-failed")
                    .containsPattern("has failed: group us/0: \\S+snapshot-0 is damaged");

            succeed(config, "backup");
            awaitMetrics("(?m)^meridian_backup_drill_failed(\\{.*})? 0.*");
            assertThat(page("metrics")).containsPattern("(?m)^meridian_backup_drill_incomplete(\\{.*})? 0");
        }
        assertThat(folder.resolve("old/drill")).doesNotExist();
    }

    private Path configure(String cluster, String drillInterval) throws IOException {
        Files.createDirectories(folder.resolve("saved"));
        return Files.writeString(folder.resolve(cluster + ".yaml"), """
            cluster: %1$s
            node: us-1
            data: %6$s
            listen: {resp: "127.0.0.1:%2$d", rest: "127.0.0.1:0", peer: "127.0.0.1:%3$d", admin: "127.0.0.1:%4$d"}
            regions: {us: {nodes: {us-1: "127.0.0.1:%3$d"}}}
            peer-secret: secret-of-this-test
            backup: {folder: saved, drill-interval: %5$s}
            databases:
              first: {id: 0, home: us, cold-values: true, users: {default: {token: token-of-database-first}}}
              moved: {id: 1, home: us, cold-values: true, users: {default: {token: token-of-database-moved}}}
            """.formatted(
                        cluster, resp, peer, admin, drillInterval, folder.resolve(cluster)));
    }

    private ServerProcess start(Path config) throws IOException {
        ServerProcess node = ServerProcess.start(
                List.of(SourceTree.LAUNCHER.toString(), "server", "--config", config.toString()), HEAP);
        try {
            Await.until("the node is ready", PATIENCE, () -> {
                node.requireAlive();
                return isReady();
            });
            return node;
        } catch (RuntimeException | AssertionError failed) {
            node.close();
            throw failed;
        }
    }

    private boolean isReady() {
        try {
            var _ = page("readyz");
            return true;
        } catch (UncheckedIOException _) {
            return false;
        }
    }

    private String page(String path) {
        try (InputStream in =
                URI.create("http://127.0.0.1:" + admin + "/" + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void awaitMetrics(String line) {
        Await.until(
                "a metric matches " + line,
                PATIENCE,
                () -> page("metrics").lines().anyMatch(one -> one.matches(line)));
    }

    private String write(String database, String line) {
        return write(database, 1, _ -> line);
    }

    /** Returns the last reply. Repeats a command while the node refuses it, as it may while values are going cold. */
    private String write(String database, int count, IntFunction<String> lines) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), resp);
        try (Client client = Client.open("node", address, 3, "default", "token-of-database-" + database)) {
            List<String> replies = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                String line = lines.apply(i);
                Await.until("the command succeeds", PATIENCE, () -> {
                    replies.add(client.run(line));
                    return !replies.getLast().startsWith("-");
                });
            }
            return replies.getLast();
        }
    }

    private static void succeed(Path config, String... arguments) {
        Program.Result result = admin(config, arguments);
        assertThat(result.status()).as(result.output()).isZero();
    }

    private static Program.Result admin(Path config, String... arguments) {
        List<String> command = new ArrayList<>(List.of(SourceTree.LAUNCHER.toString(), "admin"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--config", config.toString()));
        return Program.run(Program.builder(command, HEAP), PATIENCE);
    }
}
