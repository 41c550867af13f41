// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.chaos.client.Answer;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.queue.check.Kind;
import io.meridian.chaos.queue.check.Publish;
import io.meridian.chaos.queue.check.Requests;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import redis.clients.jedis.exceptions.JedisException;

/** One client, which publishes at random nodes and records each outcome. For use by one thread. */
final class Publisher {
    /** The set to which transactions add their labels. */
    static final String COMMITTED = "committed";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int DELAY_MILLIS_MAX = 6_000;
    private static final int TRANSACTIONS_PER_INVALID = 10;
    private static final int DEDUPLICATED_ATTEMPTS_MAX = 5;
    private static final Map<String, String> RETRIES = Map.of("Upstash-Retries", "3", "Upstash-Retry-Delay", "200");

    private final QueueClient client;
    private final Receiver receiver;
    private final QueueEvents events;
    private final AtomicInteger numbers;
    private final Random random;

    /** @param numbers shared by all publishers, so that labels are unique */
    Publisher(QueueClient client, Receiver receiver, QueueEvents events, AtomicInteger numbers, Random random) {
        this.client = client;
        this.receiver = receiver;
        this.events = events;
        this.numbers = numbers;
        this.random = random;
    }

    /** Publishes a message whose kind needs no option, or has it in the path. */
    void publish(Kind kind) {
        String label = nextLabel(kind);
        long delayMillis = kind == Kind.DELAYED ? 1 + random.nextInt(DELAY_MILLIS_MAX) : 0;
        Map<String, String> headers = new HashMap<>(RETRIES);
        if (kind == Kind.DELAYED || kind == Kind.INVALID) {
            headers.put("Upstash-Delay", kind == Kind.INVALID ? "soon" : delayMillis + "ms");
        }
        long callMillis = System.currentTimeMillis();
        QueueClient.Response response = post(kind == Kind.FIFO ? "/v2/enqueue/fifo/" : "/v2/publish/", label, headers);
        record(label, callMillis, delayMillis, response, response.body());
    }

    /** Publishes one message until that has succeeded twice. It counts as one publish, with the first id. */
    void publishRepeatedly() {
        String label = nextLabel(Kind.DEDUPLICATED);
        Map<String, String> headers = new HashMap<>(RETRIES);
        headers.put("Upstash-Deduplication-Id", label);
        long callMillis = System.currentTimeMillis();
        QueueClient.Response best = post("/v2/publish/", label, headers);
        for (int i = 1; i < DEDUPLICATED_ATTEMPTS_MAX; i++) {
            QueueClient.Response next = post("/v2/publish/", label, headers);
            if (best.outcome() == Outcome.OK && next.outcome() == Outcome.OK) {
                break;
            }
            if (best.outcome() == Outcome.FAIL || next.outcome() == Outcome.OK) {
                best = next;
            }
        }
        record(label, callMillis, 0, best, best.body());
    }

    /** Publishes a burst with one flow-control key, so that its limit is reached. */
    void publishBatch(Kind kind, int count, String limits) {
        Map<String, String> headers = new HashMap<>(RETRIES);
        headers.put("Upstash-Flow-Control-Key", kind.name());
        headers.put("Upstash-Flow-Control-Value", limits);
        List<String> labels =
                Stream.generate(() -> nextLabel(kind)).limit(count).toList();
        JsonNode batch = JSON.valueToTree(labels.stream()
                .map(label -> Map.of(
                        "destination", receiver.urlOf(label), "headers", headers, "body", Requests.bodyOf(label)))
                .toList());
        long callMillis = System.currentTimeMillis();
        QueueClient.Response response = client.send(anyNode(), "POST", "/v2/batch", Map.of(), batch.toString());
        for (int i = 0; i < count; i++) {
            record(labels.get(i), callMillis, 0, response, response.body().path(i));
        }
    }

    /** Starts a run. It has enough retries to outlast any fault. */
    void startWorkflow(String url) {
        String label = nextLabel(Kind.WORKFLOW);
        Map<String, String> headers =
                Map.of("Upstash-Workflow-RunId", label, "Upstash-Retries", "100", "Upstash-Retry-Delay", "500");
        long callMillis = System.currentTimeMillis();
        QueueClient.Response response = client.send(anyNode(), "POST", "/v2/trigger/" + url, headers, "{}");
        record(label, callMillis, 0, response, response.body());
    }

    /** Writes and publishes in one transaction. Some have an invalid message, which must undo the write too. */
    void publishInTransaction() {
        String label = nextLabel(Kind.TRANSACTION);
        String retries = random.nextInt(TRANSACTIONS_PER_INVALID) == 0 ? "1000000" : "3";
        List<List<String>> commands = List.of(
                List.of("SADD", COMMITTED, label),
                List.of(
                        "QUEUE.PUBLISH",
                        receiver.urlOf(label),
                        Requests.bodyOf(label),
                        "RETRIES",
                        retries,
                        "RETRYDELAY",
                        "200"),
                List.of("EXEC"));
        long callMillis = System.currentTimeMillis();
        Answer answer;
        try (RespConnection connection =
                RespConnection.open(client.cluster().resp(anyNode()), client.token(), QueueClient.TIMEOUT)) {
            connection.require("MULTI");
            answer = connection.pipeline(commands).getLast();
        } catch (JedisException e) {
            // Closing a broken connection throws too, so EXEC may have been sent.
            answer = new Answer.Lost(e.toString());
        }
        String id =
                answer instanceof Answer.Value(List<?> replies) && replies.getLast() instanceof String text ? text : "";
        boolean isRefused = answer instanceof Answer.Refused(String error) && !error.startsWith("UNKNOWN");
        Outcome outcome = !id.isEmpty() ? Outcome.OK : isRefused ? Outcome.FAIL : Outcome.UNKNOWN;
        events.add(new Publish(
                label, callMillis, System.currentTimeMillis(), 0, outcome, id, id.isEmpty() ? answer.toString() : ""));
    }

    private QueueClient.Response post(String route, String label, Map<String, String> headers) {
        return client.send(anyNode(), "POST", route + receiver.urlOf(label), headers, Requests.bodyOf(label));
    }

    private void record(
            String label, long callMillis, long delayMillis, QueueClient.Response response, JsonNode receipt) {
        String id = receipt.path("messageId").asText("");
        events.add(new Publish(
                label, callMillis, System.currentTimeMillis(), delayMillis, response.outcome(), id, response.error()));
    }

    private String nextLabel(Kind kind) {
        return kind.label(numbers.incrementAndGet());
    }

    private String anyNode() {
        List<String> nodes = client.cluster().layout().nodes();
        return nodes.get(random.nextInt(nodes.size()));
    }
}
