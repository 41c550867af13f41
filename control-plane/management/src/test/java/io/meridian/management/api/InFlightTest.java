// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.management.identity.Quota;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class InFlightTest {
    private static final int PER_ACCOUNT = Quota.ofAccount("any").requestsMax();

    private final InFlight inFlight = new InFlight(InFlight.TOTAL_MAX, NodeClock.ofSystem());

    private static List<Quota> account(String name) {
        return List.of(Quota.ofAccount(name));
    }

    private void fill(String caller) {
        for (int i = 0; i < PER_ACCOUNT; i++) {
            inFlight.enter(account(caller));
        }
    }

    @Test
    void oneCallerCannotTakeAllSlots() {
        fill("busy");
        assertThatThrownBy(() -> inFlight.enter(account("busy"))).hasMessageContaining("requests in flight");
        for (int i = 1; i < InFlight.TOTAL_MAX / PER_ACCOUNT; i++) {
            fill("other-" + i);
        }
        assertThatThrownBy(() -> inFlight.enter(account("last"))).hasMessageStartingWith("not applied");

        inFlight.leave(account("busy"));
        inFlight.enter(account("last"));
    }

    @Test
    void drainingRefusesNewRequestsAndWaitsForCurrentOnes() throws InterruptedException {
        inFlight.enter(account("slow"));

        assertThat(inFlight.drain(Duration.ZERO)).isFalse();
        assertThatThrownBy(() -> inFlight.enter(account("late"))).hasMessageContaining("stopping");
        inFlight.leave(account("slow"));
        assertThat(inFlight.drain(Duration.ZERO)).isTrue();
    }
}
