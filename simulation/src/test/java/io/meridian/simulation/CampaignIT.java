// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation;

import static io.meridian.simulation.Simulator.simulate;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.simulation.Simulator.Run;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The nightly campaign. It prints its first seed, which is new each time. */
@Tag("long")
class CampaignIT {
    @Test
    @Timeout(value = 75, unit = TimeUnit.MINUTES)
    void anHourOfNewSeedsViolatesNothingAndKeepsItsReach() {
        Run run = simulate("--minutes", "60", "--reach", "--failures", "10", "--no-shrink");

        System.out.println(run.output());
        assertThat(run.status()).isZero();
        assertThat(run.output()).contains("no invariant was violated", "raft-store: ");
    }
}
