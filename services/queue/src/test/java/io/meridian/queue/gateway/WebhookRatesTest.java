// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class WebhookRatesTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final WebhookRates rates = new WebhookRates();

    private long misses(String userId, String client, long nowNanos) {
        return IntStream.range(0, 1_000)
                .filter(_ -> rates.admits(userId, client, nowNanos))
                .count();
    }

    private int hits(String userId, String client, long nowNanos) {
        int count = 0;
        for (; rates.admits(userId, client, nowNanos); count++) {
            rates.found(userId, client);
        }
        return count;
    }

    @Test
    void aClientThatMissesGetsOneRequestASecondAndLeavesTheRestToOthers() {
        assertThat(misses("shop", "guesser", 0)).isEqualTo(WebhookRates.MISSES_BURST);
        assertThat(misses("shop", "guesser", 3 * SECOND)).isEqualTo(3);
        assertThat(hits("shop", "partner", 3 * SECOND)).isEqualTo(WebhookRates.BURST - 3);
        assertThat(misses("blog", "guesser", 3 * SECOND)).isEqualTo(WebhookRates.MISSES_BURST);
    }

    @Test
    void aClientThatHitsGetsTheWholeRate() {
        assertThat(hits("shop", "partner", 0)).isEqualTo(WebhookRates.BURST);
        assertThat(hits("shop", "partner", SECOND)).isEqualTo(WebhookRates.REQUESTS_PER_SECOND);
    }

    @Test
    void manyUnknownIdsBlockNobodyAndPushOutOldEntries() {
        assertThat(misses("shop", "guesser", 0)).isEqualTo(WebhookRates.MISSES_BURST);
        for (int i = 0; i < WebhookRates.ENTRIES_MAX; i++) {
            assertThat(rates.admits("id-" + i, "guesser", 0)).isTrue();
        }
        assertThat(rates.admits("shop", "guesser", 0)).isTrue();
    }
}
