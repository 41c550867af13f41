// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.engine.Casing;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The largest loss after which a group still accepts writes without an operator, from the least to the most. */
public enum Survival {
    NOTHING,
    NODE,
    REGION;

    /** The words that a database can ask for. */
    public static final String EXPECTED = "node or region";

    /** What a record with this flag asks for. */
    public static Survival of(boolean survivesRegion) {
        return survivesRegion ? REGION : NODE;
    }

    /** What a group with these voters survives, beyond the loss of those that are not healthy. */
    public static Survival of(List<NodeId> voters, Predicate<NodeId> isHealthy, Topology topology) {
        List<NodeId> healthy = voters.stream().filter(isHealthy).toList();
        int spare = healthy.size() - (voters.size() / 2 + 1);
        Map<Optional<RegionId>, Long> byRegion = healthy.stream()
                .collect(Collectors.groupingBy(voter -> topology.regionOf(voter.name()), Collectors.counting()));
        return spare < 1 ? NOTHING : of(Collections.max(byRegion.values()) <= spare);
    }

    /** Parses what a database asks for; throws IllegalArgumentException for any other word. */
    public static Survival parse(String word) {
        return switch (Casing.lower(word)) {
            case "node" -> NODE;
            case "region" -> REGION;
            default -> throw new IllegalArgumentException("'survive' must be " + EXPECTED);
        };
    }

    public boolean isLessThan(Survival other) {
        return compareTo(other) < 0;
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
