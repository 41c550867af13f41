// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.queue.check.Kind;
import io.meridian.chaos.queue.check.QueueAudit;
import io.meridian.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads the queue's state from a healed cluster. */
record QueueAuditor(QueueClient client) {
    /** A lease takes 15 s to expire, and the limited lanes must then work off their backlogs. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(3);

    private JsonNode overview() {
        return client.require("GET", "/v2/meridian/overview");
    }

    boolean isPaused() {
        return overview().path("paused").asBoolean();
    }

    /**
     * Waits until no message is left, and reads what the checks need. Requires that clients and schedules have stopped.
     *
     * @param sinceMillis the start of the timeline
     */
    QueueAudit audit(long sinceMillis) {
        boolean isDrained = Await.holdsWithin(DRAIN_TIMEOUT, () -> {
            JsonNode overview = overview();
            return overview.path("backlog").asLong(-1) == 0
                    && overview.path("active").asLong(-1) == 0;
        });
        if (!isDrained) {
            throw new RecoveryException("the queue has not drained within " + DRAIN_TIMEOUT + ": " + overview() + "\n"
                    + client.require("GET", "/v2/meridian/messages?count=5&maxBodyBytes=20"));
        }
        List<String> deadLetters = client.list("/v2/dlq?count=1000", "messages").stream()
                .map(letter -> Receiver.labelOf(letter.path("url").asText()))
                .toList();
        Set<String> ticks =
                client
                        .list("/v2/events?count=1000&maxBodyBytes=20&state=CREATED&fromDate=" + sinceMillis, "events")
                        .stream()
                        .filter(event -> Kind.TICK.has(event.path("scheduleId").asText()))
                        .map(event -> event.path("messageId").asText())
                        .collect(Collectors.toSet());
        List<QueueAudit.Run> runs = client.list("/v2/workflows/logs?count=100", "runs").stream()
                .map(QueueAuditor::runOf)
                .toList();
        return new QueueAudit(System.currentTimeMillis(), deadLetters, committed(), ticks, runs);
    }

    private Set<String> committed() {
        String node = client.cluster().layout().nodes().getFirst();
        try (RespConnection connection =
                RespConnection.open(client.cluster().resp(node), client.token(), QueueClient.TIMEOUT)) {
            connection.require("MERIDIAN", "CONSISTENCY", "linearizable");
            return ((List<?>) connection.require("SMEMBERS", Publisher.COMMITTED))
                    .stream().map(Object::toString).collect(Collectors.toSet());
        }
    }

    private static QueueAudit.Run runOf(JsonNode run) {
        Map<String, List<String>> results = new TreeMap<>();
        run.path("steps")
                .valueStream()
                .flatMap(group -> group.path("steps").valueStream())
                .filter(step -> step.has("out"))
                .forEach(step -> results.computeIfAbsent(step.path("stepName").asText(), _ -> new ArrayList<>())
                        .add(step.path("out").asText().replace("\"", "")));
        return new QueueAudit.Run(
                run.path("workflowRunId").asText(), run.path("workflowState").asText(), results);
    }
}
