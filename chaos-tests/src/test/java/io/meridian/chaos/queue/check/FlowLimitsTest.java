// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.history.Outcome;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FlowLimitsTest {
    private final Histories history = new Histories();

    private String violationOf(Function<Timeline, Verdict> check) {
        return Histories.violationOf(check.apply(history.timeline()));
    }

    @Test
    void onlyConcurrentAndUnknownPublishesMayBeOvertaken() {
        history.published("fifo-1", 0, Outcome.UNKNOWN).accepted("fifo-2", 10).accepted("fifo-3", 12);
        history.delivered("fifo-3", 100).delivered("fifo-2", 200).delivered("fifo-1", 300);
        assertThat(violationOf(FlowLimits::fifoOrder)).isEmpty();

        history.accepted("fifo-4", 0).delivered("fifo-4", 400).incident(Incident.Type.PAUSE, 0, 400);
        assertThat(violationOf(FlowLimits::fifoOrder)).contains("overtaken by fifo-3", "fifo-4");
    }

    @Test
    void aDuplicateMayBeLateOnlyAfterAPause() {
        history.accepted("fifo-1", 0).accepted("fifo-2", 10);
        history.delivered("fifo-1", 100).delivered("fifo-2", 200).delivered("fifo-1", 20_000);
        assertThat(violationOf(FlowLimits::fifoOrder)).contains("overtaken by fifo-2");

        history.incident(Incident.Type.PAUSE, 50, 19_900);
        assertThat(violationOf(FlowLimits::fifoOrder)).isEmpty();
    }

    @Test
    void fullWindowsKeepToTheRateAndTwiceAsManyDoNot() {
        IntStream.range(0, 30).forEach(i -> history.delivered("throttled-" + i, i / Kind.RATE * 1_000L));
        assertThat(violationOf(FlowLimits::rate)).isEmpty();

        history.arrivals.clear();
        history.incident(Incident.Type.CUT, 0, 1_000);
        IntStream.range(0, 60).forEach(i -> history.delivered("throttled-" + i, i / Kind.RATE * 500L));
        assertThat(violationOf(FlowLimits::rate)).contains("requests within");
    }

    @Test
    void aFaultAllowsOneMoreWindow() {
        IntStream.range(0, 4 * Kind.RATE).forEach(i -> history.delivered("throttled-" + i, 0));
        assertThat(violationOf(FlowLimits::rate)).contains("16 requests within 0 ms");

        history.incident(Incident.Type.PAUSE, 0, 10);
        assertThat(violationOf(FlowLimits::rate)).isEmpty();
    }

    @Test
    void overlappingRequestsMustNotExceedTheParallelism() {
        Function<Timeline, Verdict> check = timeline -> FlowLimits.parallelism(timeline, Kind.PARALLEL, 2);
        history.delivered("parallel-1", 0).delivered("parallel-2", 50).delivered("parallel-3", 100);
        assertThat(violationOf(check)).isEmpty();

        history.delivered("parallel-4", 149);
        assertThat(violationOf(check)).contains("3 requests at once");
    }
}
