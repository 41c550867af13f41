// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The latest measured round trip between each two regions. Thread-safe. */
public final class RoundTrips {
    private static final Duration UNKNOWN = Duration.ofDays(1);

    private final Map<Set<RegionId>, Duration> latest = new ConcurrentHashMap<>();

    /** Records a node's measurements, by the name of the other region. */
    public void record(RegionId from, Map<String, Long> micros) {
        micros.forEach((to, time) -> latest.put(pair(from, new RegionId(to)), Duration.of(time, ChronoUnit.MICROS)));
    }

    private static Set<RegionId> pair(RegionId one, RegionId other) {
        return Set.copyOf(List.of(one, other));
    }

    /** Empty if no node has reported it. */
    public Optional<Duration> between(RegionId one, RegionId other) {
        return Optional.ofNullable(latest.get(pair(one, other)));
    }

    /** Those of the regions that differ from one, nearest first. Those without a measurement follow by name. */
    public List<RegionId> nearestTo(RegionId from, Collection<RegionId> regions) {
        return regions.stream()
                .filter(region -> !region.equals(from))
                .sorted()
                .map(region -> Map.entry(region, between(from, region).orElse(UNKNOWN)))
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
    }
}
