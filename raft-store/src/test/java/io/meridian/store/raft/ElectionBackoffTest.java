// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ElectionBackoffTest {
    private final ElectionBackoff backoff = new ElectionBackoff(1_000);
    private long term;
    private long nowMillis;

    @Test
    void theTimeoutDoublesFromTheThirdElectionUpToEightTimes() {
        assertThat(IntStream.range(0, 7).map(_ -> elect()).toArray())
                .containsExactly(1_000, 1_000, 2_000, 4_000, 8_000, 8_000, 8_000);
    }

    @Test
    void occasionalFailoversKeepTheConfiguredTimeout() {
        for (int i = 0; i < 10; i++) {
            assertThat(elect()).isEqualTo(1_000);
            assertThat(pass(10_000, 100)).isEqualTo(1_000);
        }
    }

    @Test
    void transfersAndPreVotesWithoutAMajorityDoNotCount() {
        for (int i = 0; i < 10; i++) {
            assertThat(backoff.update(++term, true, 0, nowMillis)).isEqualTo(1_000);
        }
        for (int i = 0; i < 10; i++) {
            backoff.preVoted(term + 1);
            assertThat(backoff.update(term, false, 60_000, nowMillis)).isEqualTo(1_000);
        }
    }

    @Test
    void theTimeoutIsHalvedOnlyWhileTheShorterOneWouldDo() {
        IntStream.range(0, 5).forEach(_ -> elect());

        assertThat(pass(60_000, 3_000)).isEqualTo(4_000);
        assertThat(pass(10_000, 100)).isEqualTo(2_000);
        assertThat(pass(10_000, 100)).isEqualTo(1_000);
    }

    private int elect() {
        backoff.preVoted(++term);
        return backoff.update(term, false, 0, nowMillis);
    }

    private int pass(long millis, long silentMillis) {
        int timeout = 0;
        for (long end = nowMillis + millis; nowMillis < end; ) {
            nowMillis += 100;
            timeout = backoff.update(term, true, silentMillis, nowMillis);
        }
        return timeout;
    }
}
