// SPDX-License-Identifier: Apache-2.0
package io.meridian.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.meridian.cluster.ManagementClient.Answer;
import io.meridian.kafka.KafkaClients;
import io.meridian.kafka.RawKafka;
import io.meridian.kafka.SaslUser;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Writes and reads a managed database through a node's public ports only, so that it works with any release. A request
 * is one line. Recorded fixtures contain such lines, so their meaning must not change:
 *
 * <ul>
 *   <li>{@code SELECT 3; GET k}: Redis commands on one connection.
 *   <li>{@code POST /path | Header: value | body -> /pointer >= 5}: an HTTP request. A JSON pointer selects a part of
 *       the response, and a minimum turns that part into a boolean.
 *   <li>{@code KAFKA TRANSACT topic} commits one record and aborts another; {@code KAFKA RESEND topic} sends an
 *       idempotent producer's first batch, and returns its offset.
 *   <li>{@code AWAIT} repeats the request after it until the result is true, and {@code TRY} ignores its result.
 * </ul>
 *
 * @param variables replace their names in braces: the database's id, name and token, the month of its usage, the
 *     receiver of its messages, and a nonce
 */
public record DatabaseProbe(Ports ports, Map<String, String> variables) {
    /** What the requests of {@link StateKind} need in a plan {@link ClusterPlan#withKafka}. */
    public static final String SETTINGS = """
            operators: {root: {token: none, role: admin}}
            management:
              token-key: a-key-for-tests-0123456789-0123456789
              accounts: {alice: {key: alice-key}}
            queue: {delay-max: 3650d, destinations: {allow: "no-public, 127.0.0.1"}}
            timeouts: {request: 20s}""";

    private static final long PRODUCER_ID = 4711;
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final Pattern HTTP =
            Pattern.compile("(GET|POST|PATCH) (/\\S*)(?: \\| (.*?))?(?: -> (\\S+)(?: >= (\\d+))?)?");
    private static final Pattern HEADER = Pattern.compile("([A-Za-z-]+): (.*)");

    /** The addresses of one node. */
    public record Ports(InetSocketAddress resp, String restUrl, String consoleUrl, String kafka) {
        public static Ports of(LocalCluster cluster, String node) {
            return new Ports(cluster.resp(node), cluster.restUrl(node), cluster.consoleUrl(node), cluster.kafka(node));
        }

        public ManagementClient owner() {
            return new ManagementClient(consoleUrl, Map.of()).as("alice", "alice-key");
        }
    }

    /** Creates a database with its home in "us", and "west" as its read region. */
    public static DatabaseProbe create(Ports ports, String label) {
        JsonNode database = ports.owner().create(label, ",'read_regions':['west']");
        return new DatabaseProbe(ports, Map.of())
                .with("id", ManagementClient.idOf(database))
                .with("name", database.get("name").asText())
                .with("token", database.get("password").asText())
                .with("month", YearMonth.now(ZoneOffset.UTC).toString());
    }

    /** Starts a receiver of messages that fails every delivery. The caller stops it. */
    public static HttpServer startReceiver() throws IOException {
        HttpServer receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(500, -1);
            }
        });
        receiver.start();
        return receiver;
    }

    public DatabaseProbe at(Ports other) {
        return new DatabaseProbe(other, variables);
    }

    public DatabaseProbe with(String variable, String value) {
        Map<String, String> more = new HashMap<>(variables);
        more.put(variable, value);
        return new DatabaseProbe(ports, more);
    }

    public DatabaseProbe withReceiver(HttpServer receiver) {
        return with("receiver", "http://127.0.0.1:" + receiver.getAddress().getPort());
    }

    public DatabaseProbe withNewNonce() {
        long random = ThreadLocalRandom.current().nextLong();
        return with("nonce", "%d-%016x".formatted(System.currentTimeMillis() / 1000, random));
    }

    /** Replaces the variables in a text. */
    public String expand(String text) {
        String expanded = text;
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            expanded = expanded.replace("{" + variable.getKey() + "}", variable.getValue());
        }
        return expanded;
    }

    /** Waits until the node knows the database, and its group has a leader. */
    public void awaitServed() {
        write("AWAIT POST /exists/none | Meridian-Consistency: linearizable -> /result >= 0");
    }

    /** Writes every kind of state. */
    public void fill() {
        awaitServed();
        for (StateKind kind : StateKind.values()) {
            kind.writes().forEach(this::write);
        }
    }

    /** Sends a request that must succeed. */
    public JsonNode write(String request) {
        JsonNode result = send(request);
        assertThat(result.findValues("failure")).as(request).isEmpty();
        return result;
    }

    /** Returns the results of the requests, by request. */
    public ObjectNode read(Iterable<String> requests) {
        ObjectNode results = JSON.objectNode();
        requests.forEach(request -> results.set(request, send(request)));
        return results;
    }

    /** Returns a request's result, in which an error is an object with the field "failure". */
    public JsonNode send(String request) {
        String line = expand(request);
        String[] words = line.split(" ", 2);
        Matcher http = HTTP.matcher(line);
        return switch (words[0]) {
            case "AWAIT" -> {
                Await.until(line, () -> send(words[1]).asBoolean());
                yield JSON.nullNode();
            }
            case "TRY" -> {
                var _ = send(words[1]);
                yield JSON.nullNode();
            }
            case "KAFKA" -> kafka(words[1].split(" ", 2));
            default -> http.matches() ? http(http) : redis(List.of(line.split("; ")));
        };
    }

    private JsonNode redis(List<String> commands) {
        ArrayNode replies = JSON.arrayNode();
        try (Client client = Client.open("probe", ports.resp(), 2, "default+linearizable", expand("{token}"))) {
            for (String reply : client.pipeline(commands)) {
                replies.add(reply.matches("(?s)-[A-Z].*") ? failure(reply) : JSON.textNode(reply));
            }
        }
        return replies;
    }

    private JsonNode http(Matcher request) {
        String path = request.group(2);
        ManagementClient client = clientFor(path);
        String body = "";
        for (String part :
                request.group(3) == null ? new String[0] : request.group(3).split(" \\| ")) {
            Matcher header = HEADER.matcher(part);
            if (header.matches()) {
                client = client.with(header.group(1), header.group(2));
            } else {
                body = part;
            }
        }
        Answer answer = sendUntilAvailable(client, request.group(1), path, body);
        if (answer.status() >= 300) {
            return failure(answer.status() + " " + answer.body());
        }
        JsonNode whole = answer.body().isEmpty() ? JSON.nullNode() : answer.json();
        JsonNode part = request.group(4) == null ? whole : whole.at(request.group(4));
        if (part.isMissingNode()) {
            return failure("no such part: " + whole);
        }
        return request.group(5) == null ? part : JSON.booleanNode(part.asLong() >= Long.parseLong(request.group(5)));
    }

    private ManagementClient clientFor(String path) {
        if (path.startsWith("/v2/redis/") || path.startsWith("/v2/kafka/")) {
            return ports.owner();
        }
        ManagementClient rest = new ManagementClient(ports.restUrl(), Map.of());
        return path.startsWith("/commit")
                ? rest.as(expand("{name}"), expand("{token}"))
                : rest.with("Authorization", expand("Bearer {token}"));
    }

    /** Status 503 without UNKNOWN says that nothing was applied, as during an election. */
    private static Answer sendUntilAvailable(ManagementClient client, String method, String path, String body) {
        List<Answer> answers = new ArrayList<>();
        Await.until(() -> path + " is available: " + answers.getLast().body(), () -> {
            answers.add(client.send(method, path, body));
            return answers.getLast().status() != 503 || answers.getLast().body().contains("UNKNOWN");
        });
        return answers.getLast();
    }

    private JsonNode kafka(String[] words) {
        SaslUser user = new SaslUser(expand("{name}"), expand("{token}"));
        KafkaClients clients = new KafkaClients(ports.kafka(), Map.of());
        if (words[0].equals("TRANSACT")) {
            return transact(user.on(clients, SaslUser.PLAIN), words[1]);
        }
        try (RawKafka raw = user.connect(clients)) {
            return resend(raw, words[1]);
        }
    }

    private static JsonNode transact(KafkaClients clients, String topic) {
        try (KafkaProducer<String, String> producer =
                clients.with("transactional.id", "till").producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>(topic, "aborted"));
            producer.flush();
            producer.abortTransaction();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>(topic, "committed"));
            producer.commitTransaction();
        }
        return JSON.nullNode();
    }

    private static JsonNode resend(RawKafka raw, String topic) {
        MemoryRecords batch = MemoryRecords.withIdempotentRecords(
                Compression.NONE, PRODUCER_ID, (short) 0, 0, new SimpleRecord(1, new byte[] {1}));
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(20_000);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(batch))));
        PartitionProduceResponse response = raw.call(request, 11, ProduceResponseData.class)
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst();
        return response.errorCode() == 0
                ? JSON.textNode("offset " + response.baseOffset())
                : failure(Errors.forCode(response.errorCode()).name());
    }

    private static JsonNode failure(String text) {
        return JSON.objectNode().put("failure", text);
    }
}
