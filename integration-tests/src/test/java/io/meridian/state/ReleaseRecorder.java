// SPDX-License-Identifier: Apache-2.0
package io.meridian.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.meridian.cluster.DatabaseProbe;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.StateKind;
import io.meridian.metadata.HostPort;
import io.meridian.testkit.Await;
import io.meridian.testkit.Ports;
import io.meridian.testkit.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Has a release write a fixture for {@link ReleasedRecoveryIT}. No suite runs it: the README of the resource folder
 * released-data has the command.
 */
final class ReleaseRecorder {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final String US = "us-1";
    private static final String WEST = "west-1";

    private final Map<String, String> configurations = new HashMap<>();
    private final Map<String, DatabaseProbe.Ports> ports = new HashMap<>();
    private final Map<String, ManagementClient> admins = new HashMap<>();
    private final Map<String, ServerProcess> running = new HashMap<>();
    private final ObjectNode expected = MAPPER.createObjectNode();

    @TempDir
    private Path folder;

    @AfterEach
    void killAll() {
        running.values().forEach(ServerProcess::close);
    }

    @Test
    void record() throws Exception {
        configure();
        HttpServer receiver = DatabaseProbe.startReceiver();
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(Path.of(property("record.to"))))) {
            start("raft: {snapshot-interval: 2s}", US, WEST);
            fill("resident", receiver);
            DatabaseProbe asleep = fill("asleep", receiver);
            restart("raft: {snapshot-interval: 2s}");
            putToSleep(asleep);
            restart("");
            operate(US, "backup?run=1");

            // This database is only in the log, and in the archive after the backup.
            DatabaseProbe logged = fill("logged", receiver);
            restart("");
            logged.write("POST /v2/redis/create-backup/{id}?wait=50 | {'name':'released'}");
            logged.write("AWAIT GET /v2/redis/list-backup/{id} -> /0/keys >= 1");
            awaitArchived(logged);
            kill(WEST);
            add(zip, "backups");
            add(zip, ReleasedRecoveryIT.BACKUP_KEY);

            loseWrites(logged);
            kill(US, WEST);
            add(zip, US);
            add(zip, WEST);
            expected.put("recordedAtMillis", System.currentTimeMillis());
            MAPPER.writerWithDefaultPrettyPrinter()
                    .writeValue(folder.resolve("expected.json").toFile(), expected);
            add(zip, "expected.json");
        } finally {
            receiver.stop(0);
        }
    }

    private DatabaseProbe fill(String label, HttpServer receiver) {
        DatabaseProbe database = DatabaseProbe.create(Objects.requireNonNull(ports.get(US)), label)
                .withReceiver(receiver);
        database.fill();
        // A paused queue sends nothing and drops no dead letter, whenever the fixture is opened.
        database.write("POST /v2/meridian/pause");
        recordState(label, database);
        return database;
    }

    private void recordState(String label, DatabaseProbe database) {
        ObjectNode recorded = expected.withObjectProperty("databases").putObject(label);
        recorded.set("variables", MAPPER.valueToTree(new TreeMap<>(database.variables())));
        for (StateKind kind : StateKind.values()) {
            if (kind != StateKind.NONCES) {
                recorded.withObjectProperty("state").set(kind.name(), database.read(kind.reads()));
            }
        }
        assertThat(recorded.findValues("failure")).isEmpty();
    }

    private void putToSleep(DatabaseProbe database) {
        for (String node : List.of(US, WEST)) {
            operate(node, database.expand("sleep?name={name}"));
            Await.until(node + " has a snapshot with the sleep file", () -> has(node, ".*/snapshot_\\d+/db-.*"));
        }
    }

    /** Waits until the archive and the node in west have all writes so far. */
    private void awaitArchived(DatabaseProbe database) {
        database.write("SET last written-before-the-loss; WAITAOF 1 1 30000");
        String last = database.write("GET last; MERIDIAN LAST").get(1).asText();
        long index = Long.parseLong(last.replaceFirst(".*index, (\\d+).*", "$1"));
        // The third part of an archive file's name is its last index.
        Await.until(
                "the archive has the last write",
                () -> files("backups/test/us").stream()
                        .map(file -> file.toString().replaceFirst("^.*/log/\\d+-\\d+-(\\d+)-.*$|^.*$", "0$1"))
                        .anyMatch(archived -> Long.parseLong(archived) >= index));
    }

    /** Region us acknowledges writes that west lacks, is failed over, and returns. */
    private void loseWrites(DatabaseProbe database) throws Exception {
        database.write("INCRBY counter 100; MULTI; RPUSH list lost; DEL string; EXEC; SELECT 3; SET string lost");
        database.write("EVAL \"return redis.call('HINCRBY', KEYS[1], 'a', 10)\" 1 hash");
        database.write("POST /incr/lost | Idempotency-Key: lost");
        database.write("POST /incr/lost | Idempotency-Key: lost");
        database.write("POST /v2/publish/{receiver}/lost | Upstash-Delay: 3000d | lost");
        database.write("TOPIC.ADD orders lost PARTITION 1");
        database.write("POST /v2/kafka/topic/{id}.orders/records | {'partition':1,'value':'bG9zdA=='}");
        kill(US);
        launch("", WEST);
        operate(WEST, "fail-over?from=us&to=west&run=1&accept-loss");
        start("", US);
        Objects.requireNonNull(running.get(US)).awaitLine(line -> line.contains("writes that the group lacks"));
        Await.until("the refused writes are known", () -> !has(US, ".*\\.unchecked"));
        awaitReady(US, WEST);
    }

    /** Takes the configuration of a {@link LocalCluster}, with fixed ports throughout. */
    private void configure() throws Exception {
        Files.createDirectory(folder.resolve("backups"));
        Files.writeString(folder.resolve(ReleasedRecoveryIT.BACKUP_KEY), "0123456789abcdef".repeat(4));
        try (LocalCluster cluster = LocalCluster.start(ReleasedRecoveryIT.plan(folder), folder, List.of())) {
            for (String node : List.of(US, WEST)) {
                String text = cluster.configuration(node);
                Map<String, String> urls = new HashMap<>();
                for (String port : List.of("rest", "admin", "console")) {
                    String address = "127.0.0.1:" + Ports.next();
                    text = text.replace(port + ": 127.0.0.1:0", port + ": " + address);
                    urls.put(port, "http://" + address);
                }
                HostPort resp = HostPort.parse(text.replaceFirst("(?s).*?  resp: (\\S+).*", "$1"));
                configurations.put(node, text);
                admins.put(node, new ManagementClient(url(urls, "admin"), Map.of("Authorization", "Bearer none")));
                ports.put(
                        node,
                        new DatabaseProbe.Ports(
                                new InetSocketAddress(resp.host(), resp.port()),
                                url(urls, "rest"),
                                url(urls, "console"),
                                cluster.kafka(node)));
            }
        }
    }

    private static String url(Map<String, String> urls, String port) {
        return Objects.requireNonNull(urls.get(port));
    }

    private void launch(String settings, String... nodes) throws IOException {
        for (String node : nodes) {
            Path config = Files.writeString(folder.resolve(node + ".yaml"), configurations.get(node) + settings);
            running.put(
                    node,
                    ServerProcess.start(
                            List.of(property("record.launcher"), "server", "--config", config.toString()),
                            Map.of("MERIDIAN_JAVA_OPTS", "-Xmx512m -XX:TieredStopAtLevel=1")));
        }
    }

    private void start(String settings, String... nodes) throws IOException {
        launch(settings, nodes);
        awaitReady(nodes);
    }

    /** A node that stops gracefully reports its usage. */
    private void restart(String settings) throws Exception {
        for (String node : List.of(US, WEST)) {
            ServerProcess process = Objects.requireNonNull(running.remove(node));
            process.terminate();
            process.awaitExit();
        }
        start(settings, US, WEST);
    }

    private void kill(String... nodes) {
        Stream.of(nodes)
                .forEach(node -> Objects.requireNonNull(running.remove(node)).close());
    }

    private void awaitReady(String... nodes) {
        Stream.of(nodes).forEach(node -> awaitSuccess(node, "GET", "readyz"));
    }

    private void operate(String node, String operation) {
        awaitSuccess(node, "POST", operation);
    }

    private void awaitSuccess(String node, String method, String page) {
        StringBuilder last = new StringBuilder();
        Await.until(() -> page + " succeeds at " + node + ": " + last, () -> {
            try {
                var answer = Objects.requireNonNull(admins.get(node)).send(method, "/" + page, "");
                last.replace(0, last.length(), answer.body());
                return answer.status() == 200;
            } catch (UncheckedIOException notListening) {
                last.replace(
                        0,
                        last.length(),
                        Objects.requireNonNull(running.get(node)).log());
                return false;
            }
        });
    }

    private boolean has(String node, String pathPattern) {
        return files(node).stream().anyMatch(file -> file.toString().matches(pathPattern));
    }

    private List<Path> files(String name) {
        while (true) {
            try (Stream<Path> files = Files.walk(folder.resolve(name))) {
                return files.filter(Files::isRegularFile).sorted().toList();
            } catch (UncheckedIOException removedMeanwhile) {
                Thread.onSpinWait();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    private static String text(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException removedMeanwhile) {
            return "";
        }
    }

    private void add(ZipOutputStream zip, String name) throws IOException {
        for (Path file : files(name)) {
            assertThat(text(file)).as("%s", file).doesNotContain(folder.toString());
            zip.putNextEntry(new ZipEntry(folder.relativize(file).toString()));
            Files.copy(file, zip);
        }
    }

    private static String property(String name) {
        return Objects.requireNonNull(System.getProperty(name), "set -D" + name);
    }
}
