// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.history.Place;
import io.meridian.chaos.history.Result;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChaosScenarioTest {
    private static boolean isTimeout(String error) {
        return ChaosScenario.isTimeout(failure(1, error));
    }

    private static Operation failure(int client, String error) {
        return new Operation(
                client,
                "s",
                new Call.Get(),
                "k",
                new Result.Failure(error),
                0,
                1,
                Outcome.UNKNOWN,
                new Place("us", "us-1"),
                Level.LINEARIZABLE,
                0);
    }

    @Test
    void aMissingLeaderIsExcusedOnlyBesideTimeoutsOrOverload() {
        Operation noLeader = failure(2, "CLUSTERDOWN no leader of group us/0 answered in time, nothing was applied");

        assertThat(ChaosScenario.areDueToTimeouts(List.of(noLeader), false)).isFalse();
        assertThat(ChaosScenario.areDueToTimeouts(List.of(noLeader), true)).isTrue();
        assertThat(ChaosScenario.areDueToTimeouts(List.of(failure(2, "ERR internal error")), true))
                .isFalse();
        assertThat(ChaosScenario.areDueToTimeouts(List.of(noLeader, failure(1, "Read timed out")), false))
                .isTrue();
    }

    @Test
    void aTimeoutDoesNotExcuseAnotherClientsError() {
        Operation timeout = failure(1, "Read timed out");

        assertThat(ChaosScenario.areDueToTimeouts(List.of(timeout, failure(1, "Broken pipe")), false))
                .isTrue();
        assertThat(ChaosScenario.areDueToTimeouts(List.of(timeout, failure(2, "ERR internal error")), false))
                .isFalse();
    }

    @Test
    void timeoutAtTheNodeCountsLikeOneAtTheClient() {
        assertThat(isTimeout("Read timed out")).isTrue();
        assertThat(isTimeout(
                        "UNKNOWN no answer from the leader of group us/0 in time, the write may have been applied"))
                .isTrue();
        assertThat(isTimeout("Unexpected end of stream")).isFalse();
    }
}
