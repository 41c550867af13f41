// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The voter b1 of a group whose home is region a. An election timeout and a tick are one second. */
final class HomeReturnTest {
    private static final long SECOND = 1_000_000_000;
    private static final List<String> OTHERS = List.of("a1", "a2", "b2", "c1");

    private final Set<String> down = new HashSet<>();
    private final Set<String> unready = new HashSet<>();
    private final HomeReturn home = new HomeReturn(
            "b1",
            (one, other) -> one.charAt(0) == other.charAt(0),
            node -> !down.contains(node),
            node -> !unready.contains(node),
            SECOND);
    private String preferred = "a1";
    private long nowNanos;

    private Optional<String> tick(String leader) {
        nowNanos += SECOND;
        return home.tick(Optional.of(preferred), leader, OTHERS, nowNanos);
    }

    private void outage() {
        down.addAll(List.of("a1", "a2"));
        for (int i = 0; i < 3; i++) {
            assertThat(tick("b1")).isEmpty();
        }
        down.clear();
    }

    private int secondsUntilReturn() {
        return IntStream.rangeClosed(1, 10_000)
                .filter(_ -> tick("b1").isPresent())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void eachLossDoublesTheWaitUntilTheHomeHasLedForLong() {
        List<Integer> waits = new ArrayList<>();
        for (int loss = 0; loss < 8; loss++) {
            assertThat(tick("a1")).isEmpty();
            nowNanos += loss == 7 ? 600 * SECOND : 0;
            outage();
            waits.add(secondsUntilReturn());
        }

        assertThat(waits).containsExactly(16, 32, 64, 128, 256, 512, 512, 16);
    }

    @Test
    void aPreferredVoterThatIsNotReadyDoesNotKeepTheLeaderAway() {
        assertThat(tick("b1")).contains("a1");

        unready.add("a1");

        assertThat(tick("b1")).contains("a2");
    }

    @Test
    void aFlappingHomeNeverGetsTheLeadership() {
        assertThat(tick("a1")).isEmpty();
        for (int second = 0; second < 300; second++) {
            if (second % 15 == 0) {
                outage();
            }
            assertThat(tick("b1")).isEmpty();
        }
    }

    @Test
    void theOtherVoterAtHomeTakesOverIfOnlyTheLeaderHasFailed() {
        assertThat(tick("a1")).isEmpty();
        down.add("a1");

        assertThat(tick("b1")).contains("a2");
    }

    @Test
    void aNewHomeDoesNotInheritTheWait() {
        assertThat(tick("a1")).isEmpty();
        outage();
        preferred = "c1";

        assertThat(tick("b1")).contains("c1");
    }
}
