// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.edge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FreshnessTest {
    private static final long MILLI = 1_000_000;

    private final Freshness freshness = new Freshness();

    @Test
    void aReadIsStaleFromTheFirstWriteThatItLacks() {
        freshness.wrote(7, 1, 10 * MILLI);
        freshness.wrote(7, 2, 20 * MILLI);

        freshness.readEdge(7, 0, 5 * MILLI);
        freshness.readEdge(7, 0, 50 * MILLI);
        freshness.readEdge(7, 2, 50 * MILLI);
        freshness.readEdge(8, 0, 50 * MILLI);

        assertThat(freshness.figuresOfEdge(3))
                .containsEntry(Figure.ZIPF_HITS, 75.0)
                .containsEntry(Figure.ZIPF_STALE, 25.0)
                .containsEntry(Figure.ZIPF_STALE_MAX, 40.0);
    }

    @Test
    void theTtlCacheIgnoresWritesUntilItsEntryExpires() {
        freshness.readTtlCache(7, 0);
        freshness.wrote(7, 1, 1_000 * MILLI);
        freshness.restartCounting();

        freshness.readTtlCache(7, Freshness.TTL.toNanos() - MILLI);
        freshness.readTtlCache(7, Freshness.TTL.toNanos());

        assertThat(freshness.figuresOfTtlCache())
                .containsEntry(Figure.ZIPF_HITS, 50.0)
                .containsEntry(Figure.ZIPF_STALE, 50.0)
                .containsEntry(Figure.ZIPF_STALE_MAX, 28_999.0);
    }
}
