// SPDX-License-Identifier: Apache-2.0
package io.meridian.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ManagementClient;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.testing.ValueShape;
import io.meridian.server.CommandLines;
import io.meridian.testkit.Await;
import io.meridian.testkit.Configs;
import io.meridian.testkit.Program;
import io.meridian.testkit.ServerProcess;
import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A node whose heap cannot hold its largest key twice backs it up, restores, exports and imports it.
 * {@code FullDatabaseTest} covers every type without a node.
 */
@Tag("long")
@Timeout(900)
final class FullNodeCopiesIT {
    private static final int HEAP_MIB = 256;

    /** Of the default limit of 153 MiB, of which a database that shares its node gets eight ninths. */
    private static final long LARGE_BYTES = 125 << 20;

    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final String REDIS = "/v2/redis/";

    @TempDir
    private Path folder;

    private ServerProcess node;
    private ManagementClient owner;
    private JsonNode database = MissingNode.getInstance();

    @BeforeEach
    void start() throws IOException {
        String settings = Configs.singleNode("us-1", folder.resolve("data"))
                        .replace("listen: {", "listen: {console: \"127.0.0.1:0\", ")
                + ManagementClient.SETTINGS
                + "\nbackup: {folder: " + Files.createDirectories(folder.resolve("saved")) + "}\n";
        Path config = Files.writeString(folder.resolve("node.yaml"), settings);
        node = ServerProcess.start(
                List.of(SourceTree.LAUNCHER.toString(), "server", "--config", config.toString()),
                Map.of("MERIDIAN_JAVA_OPTS", "-Xmx" + HEAP_MIB + "m -XX:TieredStopAtLevel=1"));
        var _ = node.awaitLine(line -> line.contains(" has started"));
        owner = new ManagementClient("http://127.0.0.1:" + port("console"), Map.of()).as("alice", "alice-key");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"VECTOR_INDEX", "DOCUMENT_OF_DOUBLES"})
    void aKeyNearTheLimitIsRestoredOverItselfAndImported(ValueShape shape) throws IOException {
        database = owner.create("full", ",'limits':{'cold_values':0,'memory_bytes':" + (136 << 20) + "}");
        fill(shape, "large", LARGE_BYTES);
        Path before = export("before");

        restore(backUp());
        assertSameKeys(export("restored"), before);

        String url = "redis://:" + database.get("rest_token").asText() + "@127.0.0.1:" + port("RESP");
        succeeds("admin", "import", before.toString(), "--into", url, "--flush");
        assertSameKeys(export("imported"), before);
    }

    /** The parts of the document are small, so the values that can go cold fill the memory before it is decoded. */
    @Test
    void coldValuesMakeRoomForALargeKey() throws IOException {
        database = owner.create("cold", ",'limits':{'cold_values':1}");
        try (Client client = client()) {
            for (int i = 0; i < 2_000; i++) {
                assertThat(client.run("SETRANGE small:" + i + " 100000 x")).isEqualTo("100001");
            }
            assertThat(client.run("SELECT 1")).isEqualTo("OK");
            fill(client, ValueShape.DOCUMENT_OF_ESCAPES, "large", 110 << 20);
        }
        String size = sizes();
        String backup = backUp();
        try (Client client = client()) {
            assertThat(client.run("FLUSHALL")).isEqualTo("OK");
        }

        restore(backup);

        assertThat(sizes()).isEqualTo(size);
    }

    private String sizes() {
        try (Client client = client()) {
            return client.pipeline(List.of("DBSIZE", "STRLEN small:7", "SELECT 1", "JSON.ARRLEN large .items"))
                    .toString();
        }
    }

    private int port(String name) {
        Matcher line = Pattern.compile(" has started.* " + name + " /?[0-9.]+:([0-9]+)")
                .matcher(node.log());
        assertThat(line.find()).as(node.log()).isTrue();
        return Integer.parseInt(line.group(1));
    }

    private Client client() {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port("RESP"));
        return Client.open(
                "node", address, 3, "default", database.get("rest_token").asText());
    }

    private void fill(ValueShape shape, String key, long bytes) {
        try (Client client = client()) {
            fill(client, shape, key, bytes);
        }
    }

    /** Pipelines the writes between two requests for the key's size. */
    private static void fill(Client client, ValueShape shape, String key, long bytes) {
        List<List<Bytes>> pipeline = new ArrayList<>();
        shape.fill(
                args -> {
                    pipeline.add(args);
                    boolean asksForSize = args.getFirst().isWord("MEMORY");
                    if (!asksForSize && pipeline.size() < 50) {
                        return Reply.OK;
                    }
                    List<String> replies = client.connection().send(pipeline).stream()
                            .map(Client::text)
                            .toList();
                    pipeline.clear();
                    assertThat(replies).noneMatch(reply -> reply.startsWith("-"));
                    return asksForSize ? Reply.Int.of(Long.parseLong(replies.getLast())) : Reply.OK;
                },
                key,
                bytes);
    }

    private String backUp() {
        String id = ManagementClient.idOf(database);
        var _ = owner.post(REDIS + "create-backup/" + id, "{'name':'full'}").ok();
        return awaitCompleted(() -> owner.get(REDIS + "list-backup/" + id).ok().get(0))
                .get("backup_id")
                .asText();
    }

    private void restore(String backup) {
        String path = REDIS + "restore-backup/" + ManagementClient.idOf(database);
        var _ = owner.post(path + "?wait=0", "{'backup_id':'" + backup + "'}").ok();
        var _ = awaitCompleted(() -> owner.get(path).json());
    }

    private JsonNode awaitCompleted(Supplier<JsonNode> job) {
        var _ = Await.holdsWithin(PATIENCE, Duration.ofMillis(500), () -> {
            node.requireAlive();
            return !job.get().path("state").asText("pending").equals("pending");
        });
        JsonNode ended = job.get();
        assertThat(ended.path("state").asText()).as(ended + "\n" + node.log()).isEqualTo("completed");
        return ended;
    }

    private Path export(String name) {
        Path file = folder.resolve(name + ".rdb");
        succeeds(
                "admin",
                "export",
                file.toString(),
                "--database",
                database.get("name").asText(),
                "--admin",
                "http://127.0.0.1:" + port("admin"),
                "--admin-token",
                "root-key");
        return file;
    }

    private void succeeds(String... command) {
        Program.Result result = CommandLines.run(List.of(command));
        assertThat(result.status()).as(result + "\n" + node.log()).isZero();
    }

    /** Compares two exports without their time of creation, which is at the start, and their checksum. */
    private static void assertSameKeys(Path actual, Path expected) throws IOException {
        long bytes = Files.size(expected);
        assertThat(actual).hasSize(bytes);
        try (FileChannel one = FileChannel.open(actual);
                FileChannel other = FileChannel.open(expected)) {
            int from = 32;
            long length = bytes - from - Long.BYTES;
            assertThat(one.map(FileChannel.MapMode.READ_ONLY, from, length)
                            .mismatch(other.map(FileChannel.MapMode.READ_ONLY, from, length)))
                    .isEqualTo(-1);
        }
    }
}
