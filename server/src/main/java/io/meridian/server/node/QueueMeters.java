// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import static io.meridian.server.metrics.MetricFamily.Type.GAUGE;

import io.meridian.control.doctor.QueueStatuses;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.usage.QueueUsage;
import io.meridian.queue.dispatch.DispatchStats;
import io.meridian.queue.gateway.ResponseCounts;
import io.meridian.server.metrics.HistogramView;
import io.meridian.server.metrics.Meters;
import io.meridian.server.metrics.MetricFamily;
import io.meridian.store.Replica;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Registers the metrics of the queue. Their number does not depend on that of the databases. */
final class QueueMeters {
    private final Meters meters;
    private final Serving serving;
    // Each group's sums as last read. They stand in while a long entry holds its lock. Guarded by the monitor.
    private Map<String, Sums> sums = Map.of();

    private record Sums(long backlog, long deadLetters, long pausedOnRequest, long pausedByRestore) {
        static Sums of(Collection<QueueUsage.Status> queues) {
            return new Sums(
                    queues.stream().mapToLong(QueueUsage.Status::backlog).sum(),
                    queues.stream().mapToLong(QueueUsage.Status::deadLetters).sum(),
                    queues.stream()
                            .filter(queue -> queue.pause() == QueueUsage.Pause.REQUESTED)
                            .count(),
                    queues.stream()
                            .filter(queue -> queue.pause() == QueueUsage.Pause.RESTORED)
                            .count());
        }
    }

    QueueMeters(Meters meters, Serving serving) {
        this.meters = meters;
        this.serving = serving;
    }

    void register() {
        for (int status : ResponseCounts.STATUSES) {
            meters.count(
                    "meridian.queue.requests",
                    "Authenticated requests to the queue's HTTP API, by the status of the response.",
                    Map.of("status", Integer.toString(status)),
                    () -> serving.queue().responses().of(status));
        }
        registerDeliveries(serving.queue().deliveries());
        meters.families("meridian.queue", this::collect);
    }

    private void registerDeliveries(DeliveryParts deliveries) {
        DispatchStats stats = deliveries.stats();
        for (Attempt.Outcome outcome : Attempt.Outcome.values()) {
            meters.count(
                    "meridian.queue.attempts",
                    "Delivery attempts that this node has ended. The result is 'returned' if it aborted or never "
                            + "started the request.",
                    Map.of("result", outcome.name().toLowerCase(Locale.ROOT)),
                    () -> stats.attempts(outcome));
        }
        meters.gauge(
                "meridian.queue.deliveries.in.flight",
                "Deliveries that wait for a response.",
                Map.of(),
                stats::inFlight);
        meters.gauge(
                "meridian.queue.deliveries.max",
                "This node's limit on deliveries in flight.",
                Map.of(),
                deliveries::requestsMax);
        meters.gauge(
                "meridian.queue.overdue.seconds",
                "The longest time for which a database has had due work that this node could not begin.",
                Map.of(),
                () -> stats.overdueMillis() / 1e3);
        meters.count(
                "meridian.queue.leases.expired",
                "Leases of other nodes that this node has found expired. They cause duplicate deliveries.",
                Map.of(),
                stats::expiredLeases);
        meters.count(
                "meridian.queue.leases.abandoned",
                "Times that this node could not renew a lease, and aborted its requests. They cause duplicate "
                        + "deliveries.",
                Map.of(),
                stats::abandonedLeases);
        meters.count(
                "meridian.queue.syncs",
                "Writes with which this node has claimed and reported messages.",
                Map.of(),
                stats::syncs);
        meters.count(
                "meridian.queue.syncs.failed",
                "Writes to claim and report messages that were refused or not answered.",
                Map.of(),
                stats::failedSyncs);
        meters.histogram(
                "meridian.queue.lateness.seconds",
                "Time from when a message was due until its request began.",
                Map.of(),
                HistogramView.of(stats.lateness()));
        meters.histogram(
                "meridian.queue.delivery.duration.seconds",
                "Time from the start of a delivery's request to its end.",
                Map.of(),
                HistogramView.of(stats.duration()));
    }

    private synchronized List<MetricFamily> collect() {
        Map<String, Sums> now = new HashMap<>();
        for (Replica replica : serving.store().replicas()) {
            QueueStatuses.ifUnlocked(replica)
                    .map(queues -> Sums.of(queues.values()))
                    .or(() -> Optional.ofNullable(sums.get(replica.group())))
                    .ifPresent(known -> now.put(replica.group(), known));
        }
        sums = now;
        Map<Map<String, String>, Long> backlog = new HashMap<>();
        Map<Map<String, String>, Long> deadLetters = new HashMap<>();
        Map<Map<String, String>, Long> paused = new HashMap<>();
        now.forEach((group, sum) -> {
            backlog.put(Map.of(Meters.GROUP, group), sum.backlog);
            deadLetters.put(Map.of(Meters.GROUP, group), sum.deadLetters);
            paused.put(Map.of(Meters.GROUP, group, "cause", "request"), sum.pausedOnRequest);
            paused.put(Map.of(Meters.GROUP, group, "cause", "restore"), sum.pausedByRestore);
        });
        return List.of(
                new MetricFamily(
                        "meridian.queue.backlog", "Messages that wait, whether or not they are due.", GAUGE, backlog),
                new MetricFamily(
                        "meridian.queue.dead.letters",
                        "Messages and workflow runs that have failed for good.",
                        GAUGE,
                        deadLetters),
                new MetricFamily("meridian.queue.paused", "Databases whose queues are paused.", GAUGE, paused));
    }
}
