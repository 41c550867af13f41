// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.edge;

import io.meridian.bench.docs.Samples;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Judges the edge's reads of counters by the acknowledged writes, and simulates a TTL cache on the same reads.
 * Thread-safe.
 *
 * <p>A read is stale if it lacks a write that was acknowledged before it was sent. Its staleness is the time since the
 * first such write. The simulated cache has no size limit, and a miss fills it at once with the latest value.
 */
final class Freshness {
    static final Duration TTL = Duration.ofSeconds(30);

    private record Entry(long value, long filledNanos) {}

    /** For each key, the time at which each of its values was acknowledged. */
    private final Map<Integer, NavigableMap<Long, Long>> acknowledged = new HashMap<>();

    private final Map<Integer, Entry> ttlCache = new HashMap<>();
    private Tally ofEdge = new Tally();
    private Tally ofTtlCache = new Tally();
    private long ttlCacheHits;

    /** The reads of one cache. */
    private static final class Tally {
        private final Samples stalenessMillis = new Samples();
        private long reads;
        private long stale;

        Map<Figure, Double> figures(long hits) {
            return Map.of(
                    Figure.ZIPF_HITS,
                    100.0 * hits / reads,
                    Figure.ZIPF_STALE,
                    100.0 * stale / reads,
                    Figure.ZIPF_STALE_P50,
                    stale == 0 ? 0 : stalenessMillis.median(),
                    Figure.ZIPF_STALE_MAX,
                    stale == 0 ? 0 : stalenessMillis.percentile(100));
        }
    }

    /** Forgets the reads so far, but not what is cached. */
    synchronized void restartCounting() {
        ofEdge = new Tally();
        ofTtlCache = new Tally();
        ttlCacheHits = 0;
    }

    synchronized void wrote(int key, long value, long nanos) {
        valuesOf(key).put(value, nanos);
    }

    /** Records a read that is being sent to the edge, for the simulated cache. */
    synchronized void readTtlCache(int key, long nanos) {
        Entry entry = ttlCache.get(key);
        if (entry != null && nanos - entry.filledNanos() < TTL.toNanos()) {
            ttlCacheHits++;
        } else {
            NavigableMap<Long, Long> values = valuesOf(key);
            entry = new Entry(values.isEmpty() ? 0 : values.lastKey(), nanos);
            ttlCache.put(key, entry);
        }
        count(ofTtlCache, key, entry.value(), nanos);
    }

    synchronized void readEdge(int key, long value, long sentNanos) {
        count(ofEdge, key, value, sentNanos);
    }

    private void count(Tally tally, int key, long value, long sentNanos) {
        tally.reads++;
        Map.Entry<Long, Long> missed = valuesOf(key).higherEntry(value);
        if (missed != null && missed.getValue() - sentNanos < 0) {
            tally.stale++;
            tally.stalenessMillis.add((sentNanos - missed.getValue()) / 1e6);
        }
    }

    private NavigableMap<Long, Long> valuesOf(int key) {
        return acknowledged.computeIfAbsent(key, _ -> new TreeMap<>());
    }

    synchronized Map<Figure, Double> figuresOfEdge(long hits) {
        return ofEdge.figures(hits);
    }

    synchronized Map<Figure, Double> figuresOfTtlCache() {
        return ofTtlCache.figures(ttlCacheHits);
    }
}
