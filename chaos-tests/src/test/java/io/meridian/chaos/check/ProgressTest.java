// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.history.Place;
import io.meridian.chaos.history.Result;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressTest {
    @Test
    void onlyAcknowledgedOperationsOfTheKindThatStartedLaterCount() {
        List<Operation> history = List.of(
                operation("active", new Call.Increment(), 11, Outcome.OK),
                operation("early", new Call.Increment(), 9, Outcome.OK),
                operation("unknown", new Call.Increment(), 11, Outcome.UNKNOWN),
                operation("reading", new Call.Get(), 11, Outcome.OK));

        assertThat(Progress.WRITE.stalled(history, 10, List.of("active", "early", "unknown", "reading")))
                .containsExactly("WRITE in early", "WRITE in unknown", "WRITE in reading");
    }

    @Test
    void popThatTimesOutIsNoProgress() {
        List<Operation> history = List.of(operation("eu", new Call.Pop(""), 11, Outcome.OK));

        assertThat(Progress.BLOCKING_POP.stalled(history, 10, List.of("eu"))).hasSize(1);
    }

    private static Operation operation(String region, Call call, long callNanos, Outcome outcome) {
        return new Operation(
                1, "s", call, "k", Result.NIL, callNanos, 20, outcome, new Place(region, "n"), Level.LINEARIZABLE, 0);
    }
}
