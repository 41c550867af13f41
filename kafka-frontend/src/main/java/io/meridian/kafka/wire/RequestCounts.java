// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.wire;

import io.meridian.kafka.api.KafkaApi;
import io.meridian.router.stats.LatencyHistogram;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Counts the connections and requests of a Kafka port, and the errors in its responses. Thread-safe. */
public final class RequestCounts {
    private final Map<Outcome, LongAdder> responses = new ConcurrentHashMap<>();
    private final LongAdder refusedFrames = new LongAdder();
    private final Map<ApiKeys, LatencyHistogram> durations;
    private final LongAdder connections = new LongAdder();

    /** A kind of request and one of the error codes in its response, by Kafka's names: Produce and NONE. */
    public record Outcome(String api, String error) {}

    RequestCounts(List<KafkaApi> apis) {
        this.durations =
                apis.stream().collect(Collectors.toUnmodifiableMap(KafkaApi::key, _ -> new LatencyHistogram()));
    }

    void connected() {
        connections.increment();
    }

    void disconnected() {
        connections.decrement();
    }

    void took(ApiKeys api, long nanos) {
        Objects.requireNonNull(durations.get(api)).add(nanos);
    }

    void answered(ApiKeys api, Set<Errors> errors) {
        for (Errors error : errors.isEmpty() ? Set.of(Errors.NONE) : errors) {
            responses
                    .computeIfAbsent(new Outcome(api.name, error.name()), _ -> new LongAdder())
                    .increment();
        }
    }

    void refusedFrame() {
        refusedFrames.increment();
    }

    /** The number of responses with each outcome. A response counts once for each distinct code in it. */
    public Map<Outcome, Long> responses() {
        return responses.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().sum()));
    }

    /** The time from the start of each request to its response, by Kafka's name of the request. */
    public Map<String, LatencyHistogram> durations() {
        return durations.entrySet().stream()
                .collect(Collectors.toMap(entry -> entry.getKey().name, Map.Entry::getValue));
    }

    /** The number of open connections. */
    public long connections() {
        return connections.sum();
    }

    /** How many connections were closed for a frame that was malformed, too large or not allowed. */
    public long refusedFrames() {
        return refusedFrames.sum();
    }
}
