// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.metrics;

import static io.meridian.server.metrics.MetricFamily.Type.COUNTER;

import io.meridian.kafka.wire.KafkaServer;
import io.meridian.kafka.wire.RequestCounts;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Registers the metrics of the Kafka port. Their only labels are Kafka's names of requests and errors. */
public final class KafkaPortMeters {
    private KafkaPortMeters() {}

    public static void register(KafkaServer port, Meters meters) {
        RequestCounts counts = port.counts();
        meters.gauge("meridian.kafka.connections", "Open connections of Kafka clients.", Map.of(), counts::connections);
        meters.gauge(
                "meridian.kafka.buffered.bytes",
                "Memory of parsed requests and unwritten responses.",
                Map.of(),
                port::heldBytes);
        meters.count(
                "meridian.kafka.refused.frames",
                "Connections that were closed for a malformed, oversized or forbidden request.",
                Map.of(),
                counts::refusedFrames);
        counts.durations()
                .forEach((api, times) -> meters.histogram(
                        "meridian.kafka.request.duration.seconds",
                        "Time from the start of a request to its response, including waits for records or a rebalance.",
                        Map.of("api", api),
                        HistogramView.of(times)));
        meters.families("meridian.kafka", () -> List.of(responsesOf(counts)));
    }

    private static MetricFamily responsesOf(RequestCounts counts) {
        return new MetricFamily(
                "meridian.kafka.responses",
                "Responses to Kafka clients, once for each distinct error code in them. NONE is success.",
                COUNTER,
                counts.responses().entrySet().stream()
                        .collect(Collectors.toMap(
                                entry -> Map.of(
                                        "api",
                                        entry.getKey().api(),
                                        "error",
                                        entry.getKey().error()),
                                Map.Entry::getValue)));
    }
}
