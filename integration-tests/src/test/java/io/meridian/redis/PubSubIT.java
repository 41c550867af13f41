// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.differential.RedisServer;
import io.meridian.engine.testing.differential.RespConnection;
import io.meridian.testkit.Await;
import io.meridian.testkit.Suite;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests pub/sub between clients of different nodes. */
final class PubSubIT {
    private static final int MESSAGES = Suite.scaled(40, 300);

    @RegisterExtension
    private static final RunningCluster CLUSTER = new RunningCluster(new ClusterPlan(List.of("us", "eu"), 2, 0, ""));

    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();

    @AfterEach
    void stopClients() {
        clients.shutdownNow();
    }

    /** All subscribers see the same order, and the delivering node already has the write that preceded each message. */
    @Test
    @Tag("scaled")
    void everyRegionReceivesMessagesInOneSequenceAfterEarlierWrites() throws Exception {
        List<CompletableFuture<List<String>>> received = new ArrayList<>();
        List<Client> listeners = new ArrayList<>();
        for (String node : List.of("us-1", "us-2", "eu-1", "eu-2")) {
            Client listener = CLUSTER.get().client(node);
            listeners.add(listener);
            assertThat(listener.run("SUBSCRIBE news")).isEqualTo("[subscribe, news, 1]");
            received.add(CompletableFuture.supplyAsync(() -> listen(listener, node), clients));
        }
        List<CompletableFuture<Void>> writers = new ArrayList<>();
        for (String node : List.of("us-2", "eu-1")) {
            writers.add(CompletableFuture.runAsync(() -> publish(node), clients));
        }
        for (CompletableFuture<Void> writer : writers) {
            writer.get();
        }

        List<String> first = received.getFirst().get();
        assertThat(first).hasSize(2 * MESSAGES).doesNotHaveDuplicates();
        for (CompletableFuture<List<String>> one : received) {
            assertThat(one.get()).isEqualTo(first);
        }
        listeners.forEach(Client::close);
    }

    private static void publish(String node) {
        try (Client client = CLUSTER.get().client(node)) {
            for (int i = 0; i < MESSAGES; i++) {
                client.run("SET " + node + " " + i);
                client.run("PUBLISH news " + node + ":" + i);
            }
        }
    }

    private static List<String> listen(Client listener, String node) {
        List<String> received = new ArrayList<>();
        try (Client reader = CLUSTER.get().client(node)) {
            reader.run("MERIDIAN CONSISTENCY eventual");
            while (received.size() < 2 * MESSAGES) {
                String message = Client.text(listener.connection().receive());
                String text = message.substring("[message, news, ".length(), message.length() - 1);
                received.add(text);
                int colon = text.indexOf(':');
                assertThat(Long.parseLong(reader.run("GET " + text.substring(0, colon))))
                        .isGreaterThanOrEqualTo(Long.parseLong(text.substring(colon + 1)));
            }
        }
        return received;
    }

    /** Subscribes the way applications do that keep sessions or timers in Redis. */
    @Test
    void expiryNotificationReachesEveryRegion() {
        try (Client listener = CLUSTER.get().client("eu-1");
                Client writer = CLUSTER.get().client("us-1")) {
            assertThat(listener.run("CONFIG SET notify-keyspace-events Ex")).isEqualTo("OK");
            var _ = listener.run("PSUBSCRIBE __keyevent@*__:expired");
            writer.run("SET session:7 x PX 20");
            assertThat(Client.text(listener.connection().receive()))
                    .isEqualTo("[pmessage, __keyevent@*__:expired, __keyevent@0__:expired, session:7]");
        }
    }

    /** The old messages are in the node's log, which is replayed on restart. */
    @Test
    void restartedNodeDeliversNoOldMessages() throws Exception {
        try (Client writer = CLUSTER.get().client("us-1")) {
            writer.run("PUBLISH restart old");
            CLUSTER.get().stop("eu-2");
            CLUSTER.get().start("eu-2");
            CLUSTER.get().awaitServing();
            try (Client listener = CLUSTER.get().client("eu-2")) {
                assertThat(listener.run("SUBSCRIBE restart")).isEqualTo("[subscribe, restart, 1]");
                writer.run("PUBLISH restart new");
                assertThat(Client.text(listener.connection().receive())).isEqualTo("[message, restart, new]");
            }
        }
    }

    /** Reads the stream as {@code fetch} does in an edge function. */
    @Test
    void httpSubscriberReceivesServerSentEvents() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(CLUSTER.get().restUrl("eu-1") + "/subscribe/chat/room%201"))
                .header("Authorization", "Bearer " + LocalCluster.token("us"))
                .header("Accept", "text/event-stream")
                .POST(HttpRequest.BodyPublishers.ofString("[]"))
                .build();
        try (HttpClient http = HttpClient.newHttpClient();
                Client writer = CLUSTER.get().client("us-1")) {
            HttpResponse<InputStream> response = http.send(request, HttpResponse.BodyHandlers.ofInputStream());
            assertThat(response.headers().firstValue("content-type")).hasValue("text/event-stream");
            assertThat(response.headers().firstValue("upstash-sync-token")).isPresent();
            try (BufferedReader events =
                    new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
                assertThat(events.readLine()).isEqualTo("data: subscribe,chat/room 1,1");
                assertThat(events.readLine()).isEmpty();

                writer.run("PUBLISH \"chat/room 1\" \"hello, world\\nand others\"");

                assertThat(events.readLine()).isEqualTo("data: message,chat/room 1,hello, world");
                assertThat(events.readLine()).isEqualTo("data: and others");
            }
            http.shutdownNow();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void pubSubRepliesMatchRedis(int protocol) {
        try (Client client = CLUSTER.get().client("us-1")) {
            Await.until(
                    "the subscribers of other tests are gone",
                    () -> client.pipeline(List.of("PUBSUB CHANNELS", "PUBSUB NUMPAT"))
                            .equals(List.of("[]", "0")));
        }
        try (RedisServer server = RedisServer.start();
                RespConnection redis = server.connect(protocol);
                RespConnection node = RespConnection.open(
                        "node",
                        CLUSTER.get().resp("us-1"),
                        protocol,
                        "AUTH",
                        "default+linearizable",
                        LocalCluster.token("us"))) {
            for (String line : List.of(
                    "PUBSUB CHANNELS",
                    "PUBSUB NUMPAT",
                    "PUBSUB NUMSUB a b",
                    "PUBSUB SHARDNUMSUB a",
                    "PUBSUB CHANNELS a b",
                    "PUBSUB NONE",
                    "PUBLISH a",
                    "PUBLISH a message",
                    "UNSUBSCRIBE",
                    "PUNSUBSCRIBE",
                    "SUNSUBSCRIBE",
                    "SUBSCRIBE a",
                    "SUBSCRIBE a",
                    "PSUBSCRIBE a*",
                    "SSUBSCRIBE a",
                    "PING",
                    "PING there",
                    "GET k",
                    "CLIENT LIST X",
                    "UNSUBSCRIBE b",
                    "UNSUBSCRIBE a",
                    "PUNSUBSCRIBE a*",
                    "SUNSUBSCRIBE a",
                    "GET k",
                    "SUBSCRIBE again",
                    "RESET")) {
                assertThat(node.send(List.of(CommandLine.split(line))))
                        .as(line)
                        .isEqualTo(redis.send(List.of(CommandLine.split(line))));
            }
        }
    }
}
