// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.history.Outcome;
import io.meridian.simulation.check.History;
import io.meridian.simulation.check.Write;
import io.meridian.simulation.client.Http;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.plan.Clients;
import io.meridian.simulation.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** The client of one database's queue: it publishes, enqueues and schedules messages, and checks their deliveries. */
final class Publisher {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration TICK = Duration.ofSeconds(2);
    private static final List<Receiver.Answers> ANSWERS = List.of(Receiver.Answers.values());

    /** How far a group's time may be ahead of the true time, without a wrong clock. */
    private static final long SLACK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Cluster cluster;
    private final Scheduler scheduler;
    private final History history;
    private final Database database;
    private final Receiver receiver;
    private final SplittableRandom random;
    private final Map<String, Long> dueNanos = new HashMap<>();
    private final Set<String> doomed = new HashSet<>();
    /** The acknowledged messages of the FIFO queue. */
    private final List<String> enqueued = new ArrayList<>();

    private long scheduledNanos = Long.MAX_VALUE;

    Publisher(Cluster cluster, History history, Database database, Receiver receiver, SplittableRandom random) {
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        this.history = history;
        this.database = database;
        this.receiver = receiver;
        this.random = random;
    }

    private Http.Response send(Machine node, String request, String body, List<String> headers) {
        List<String> all = new ArrayList<>(headers);
        all.add("Authorization: Bearer " + database.token());
        return new Http(cluster.network()).send(node.address(Machine.REST_PORT), request, all, body, TIMEOUT);
    }

    /** Some messages are delayed or fail at first, so that they are in the queue during the steps. */
    void publish() {
        Machine node = cluster.anyServing();
        String value = history.nextValue();
        long callNanos = scheduler.nowNanos();
        Receiver.Answers answers =
                random.nextBoolean() ? Receiver.Answers.SLOWLY : ANSWERS.get(random.nextInt(ANSWERS.size()));
        boolean isOrdered = answers != Receiver.Answers.AFTER_A_TIMEOUT && random.nextInt(6) == 0;
        int delay = isOrdered ? 0 : random.nextInt(4);
        List<String> headers = new ArrayList<>(List.of("Upstash-Retry-Delay: 1000", "Upstash-Timeout: 2s"));

        if (delay > 0) {
            headers.add("Upstash-Delay: " + delay + "s");
        }
        String url = receiver.url(answers);
        switch (random.nextInt(30)) {
            // These must be refused, or never be sent.
            case 0, 1 -> url = receiver.forbiddenUrl();
            case 2 -> headers.add("Upstash-Callback: " + receiver.forbiddenUrl());
            case 3 -> headers.add("Upstash-Failure-Callback: " + receiver.forbiddenUrl());
            // A message waits for these, or holds others back.
            case 4, 5, 6 -> headers.add("Upstash-Callback: " + receiver.url(Receiver.Answers.AT_ONCE));
            case 7, 8, 9 -> headers.add("Upstash-Failure-Callback: " + receiver.url(Receiver.Answers.AT_ONCE));
            case 10, 11, 12, 13 -> {
                if (!isOrdered) {
                    headers.addAll(
                            List.of("Upstash-Flow-Control-Key: few", "Upstash-Flow-Control-Value: parallelism=2"));
                }
            }
            default -> {}
        }
        if (answers.isDoomed() || !url.equals(receiver.url(answers))) {
            doomed.add(value);
        }
        headers.add("Upstash-Retries: " + (doomed.contains(value) ? 1 : 100));
        dueNanos.put(value, callNanos + TimeUnit.SECONDS.toNanos(delay));
        Http.Response response =
                send(node, (isOrdered ? "POST /v2/enqueue/ordered/" : "POST /v2/publish/") + url, value, headers);
        Write write = new Write(
                database,
                Clients.QUEUE,
                "",
                value,
                node.name(),
                callNanos,
                scheduler.nowNanos(),
                response.outcome(),
                response.toString());
        history.add(write);
        if (isOrdered && write.isAcknowledged()) {
            enqueued.add(value);
        }
    }

    /** Creates the schedule, or replaces it with an equal one, as an application does at each start. */
    void schedule() {
        if (scheduledNanos == Long.MAX_VALUE || random.nextInt(10) == 0) {
            List<String> headers =
                    List.of("Upstash-Cron: @every " + TICK.toSeconds() + "s", "Upstash-Schedule-Id: " + database);
            if (send(
                                    cluster.anyServing(),
                                    "POST /v2/schedules/" + receiver.url(Receiver.Answers.AT_ONCE),
                                    "tick",
                                    headers)
                            .outcome()
                    == Outcome.OK) {
                scheduledNanos = Math.min(scheduledNanos, scheduler.nowNanos());
            }
        }
    }

    /** The messages that could not be delivered, and are dead letters. Empty if the node does not answer. */
    List<String> deadLetters() {
        return doomed.isEmpty()
                ? List.of()
                : send(cluster.anyServing(), "GET /v2/dlq?count=100", "", List.of())
                        .json()
                        .path("messages")
                        .valueStream()
                        .map(message -> message.path("body").asText())
                        .filter(doomed::contains)
                        .toList();
    }

    /** Checks a cluster that has recovered. */
    void requireDeliveries(boolean haveClocksBeenRight) {
        for (Receiver.Arrival arrival : receiver.arrivals()) {
            long earlyNanos = dueNanos.getOrDefault(arrival.message().body(), 0L) - arrival.nanos();
            if (haveClocksBeenRight && earlyNanos > SLACK_NANOS) {
                throw Invariant.DELIVERIES.violated(
                        arrival.message().body() + " arrives " + earlyNanos / 1_000_000 + " ms early");
            }
        }
        if (history.cutNanos(database) < Long.MAX_VALUE) {
            return;
        }
        List<String> order =
                receiver.accepted().stream().filter(enqueued::contains).toList();
        if (!order.equals(enqueued.stream().filter(order::contains).toList())) {
            throw Invariant.DELIVERIES.violated(database + " has enqueued " + enqueued + ", but delivers " + order);
        }
        List<String> ticks = ticks();
        if (Set.copyOf(ticks).size() < ticks.size()) {
            throw Invariant.DELIVERIES.violated(database + " publishes several messages for one tick: " + ticks);
        }
        if (scheduledNanos < Long.MAX_VALUE
                && haveClocksBeenRight
                && !scheduler.await(() -> ticks().size() > ticks.size(), Duration.ofMinutes(1))) {
            throw Invariant.LIVENESS.violated("the schedule of " + database + " has stopped");
        }
    }

    /** The due time of each message of the schedule. */
    private List<String> ticks() {
        return receiver.arrivals().stream()
                .map(arrival -> arrival.message().headers())
                .filter(headers -> database.label().equals(headers.get("upstash-schedule-id")))
                .map(headers -> headers.getOrDefault("upstash-schedule-time", ""))
                .toList();
    }
}
