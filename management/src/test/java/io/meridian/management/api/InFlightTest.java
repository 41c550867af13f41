// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class InFlightTest {
    private final InFlight inFlight = new InFlight(InFlight.TOTAL_MAX);

    private void fill(String caller) {
        for (int i = 0; i < InFlight.PER_CALLER_MAX; i++) {
            inFlight.enter(caller);
        }
    }

    @Test
    void oneCallerCannotTakeAllSlots() {
        fill("busy");
        assertThatThrownBy(() -> inFlight.enter("busy")).hasMessageContaining("requests in flight");
        for (int i = 1; i < InFlight.TOTAL_MAX / InFlight.PER_CALLER_MAX; i++) {
            fill("other-" + i);
        }
        assertThatThrownBy(() -> inFlight.enter("last")).hasMessageStartingWith("not applied");

        inFlight.leave("busy");
        inFlight.enter("last");
    }

    @Test
    void drainingRefusesNewRequestsAndWaitsForCurrentOnes() throws InterruptedException {
        inFlight.enter("slow");

        assertThat(inFlight.drain(Duration.ZERO)).isFalse();
        assertThatThrownBy(() -> inFlight.enter("late")).hasMessageContaining("stopping");
        inFlight.leave("slow");
        assertThat(inFlight.drain(Duration.ZERO)).isTrue();
    }
}
