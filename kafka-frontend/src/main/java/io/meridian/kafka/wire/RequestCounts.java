// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.wire;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Counts the requests of a Kafka port, and the errors in its responses. Thread-safe. */
public final class RequestCounts {
    private final Map<Outcome, LongAdder> responses = new ConcurrentHashMap<>();
    private final LongAdder refusedFrames = new LongAdder();

    /** A kind of request and one of the error codes in its response, by Kafka's names: Produce and NONE. */
    public record Outcome(String api, String error) {}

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

    /** How many connections were closed for a frame that was malformed, too large or not allowed. */
    public long refusedFrames() {
        return refusedFrames.sum();
    }
}
