// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.history.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

class TicksTest {
    private final Histories history = new Histories();

    private void tick(String id, long dueMillis, long startMillis) {
        history.arrived(new Arrival("tick-1", id, 0, dueMillis, startMillis, startMillis, 200, ""));
    }

    private String violation() {
        return Histories.violationOf(Ticks.check(history.timeline()));
    }

    @Test
    void aTickMayArriveTwiceButNotAsTwoMessages() {
        tick("a", 1_000, 1_000);
        tick("a", 1_000, 16_000);
        assertThat(violation()).isEmpty();

        tick("b", 1_000, 17_000);
        assertThat(violation()).contains("fired twice");
    }

    @Test
    void earlyCrowdedAndLostTicksAreViolations() {
        tick("a", 1_000, 900);
        tick("b", 1_500, 1_500);
        history.tickMessageIds.addAll(List.of("a", "b", "c"));

        assertThat(violation()).contains("fired early", "500 ms between", "message c of a tick did not arrive");
    }

    @Test
    void aGapMayBeLongerWhileWritesAreSlow() {
        tick("a", 1_000, 1_000);
        tick("b", 5_000, 5_000);
        history.publishes.add(new Publish("plain-1", 2_000, 2_999, 0, Outcome.OK, "c", ""));
        assertThat(violation()).contains("4000 ms between");

        history.publishes.add(new Publish("plain-2", 3_000, 4_000, 0, Outcome.OK, "d", ""));
        assertThat(violation()).isEmpty();
    }

    @Test
    void aLongGapNeedsAnIncident() {
        tick("a", 1_000, 1_000);
        tick("b", 5_000, 5_000);
        assertThat(violation()).contains("4000 ms between");

        history.incident(Incident.Type.KILL, 1_500, 2_000);
        assertThat(violation()).isEmpty();
    }
}
