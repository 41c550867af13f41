// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.meridian.control.usage.ActivitySample.Commands;
import io.meridian.engine.Bytes;
import io.meridian.proto.NodeUsage;
import io.meridian.router.stats.ActivityCounts;
import io.meridian.router.stats.LatencyBuckets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TimeSeriesTest {
    private static final long START = 1_800_000_000;
    private static final int DATABASE = 70_000;

    private static ActivityRing ring(long bytesMax) {
        return new ActivityRing(10, Duration.ofHours(1), bytesMax, START);
    }

    /** Some reads that all took the same time, by a command with this spec id. */
    private static ActivitySample reads(long count, long nanos, int specId) {
        return new ActivitySample(
                new ActivityCounts.Builder()
                        .add(ActivityCounts.READS, count)
                        .add(ActivityCounts.READ_NANOS, count * nanos)
                        .add(ActivityCounts.READ_BUCKETS + LatencyBuckets.of(nanos), count)
                        .add(ActivityCounts.COMMANDS + specId, count)
                        .build(),
                2,
                count,
                100);
    }

    private static NodeUsage answer(ActivityRing ring, int specId) {
        return NodeUsage.newBuilder()
                .addAllIntervals(ring.intervalsOf(DATABASE, 0))
                .putCommands(ActivityCounts.COMMANDS + specId, "GET")
                .setSinceSecond(ring.sinceSecond())
                .build();
    }

    @Test
    void everyLatencyLiesInItsBucket() {
        for (long nanos = 0; nanos < 100_000_000_000L; nanos += 1 + nanos / 50) {
            int bucket = LatencyBuckets.of(nanos);
            assertThat(nanos).isBetween(LatencyBuckets.startNanos(bucket), LatencyBuckets.startNanos(bucket + 1) - 1);
        }
        assertThat(LatencyBuckets.of(Long.MAX_VALUE)).isEqualTo(LatencyBuckets.COUNT - 1);
    }

    @Test
    void percentilesComeFromTheMergedHistogram() {
        ActivityRing busy = ring(1 << 20);
        ActivityRing slow = ring(1 << 20);
        busy.add(DATABASE, reads(500, 100_000, 1));
        busy.add(DATABASE, reads(495, 100_000, 1));
        busy.add(DATABASE + 1, reads(7, 1, 1));
        slow.add(DATABASE, reads(5, 1_000_000_000, 2));
        busy.advance(START + 10);

        TimeSeries series = TimeSeries.merge(
                new ActivityRecorder.Answers(Map.of("a", answer(busy, 1), "b", answer(slow, 2)), List.of("c")),
                Period.HOUR,
                (START + 12) * 1_000);

        TimeSeries.Point point = series.points().get(358);
        assertThat(point.startSecond()).isEqualTo(START);
        assertThat(point.rate(ActivityCounts.READS)).isEqualTo(100);
        assertThat(point.calls()).isEqualTo(Map.of("GET", 1_000L));
        assertThat(point.sample().connections()).isEqualTo(4);
        assertThat(point.sample().keys()).isEqualTo(495);
        assertThat(point.sample().quantileSeconds(Commands.ALL, 0.99)).isBetween(0.00008, 0.000125);
        assertThat(point.sample().quantileSeconds(Commands.READS, 0.999)).isBetween(0.8, 1.25);
        assertThat(point.sample().meanSeconds(Commands.ALL)).isCloseTo(0.0050995, within(1e-9));
        assertThat(point.sample().meanSeconds(Commands.WRITES)).isNaN();
        assertThat(series.points().getLast().seconds()).isEqualTo(2);
        assertThat(series.missingNodes()).containsExactly("c");
    }

    @Test
    void aRingKeepsItsPeriodAndSaysWhatItDroppedForMemory() {
        ActivityRing roomy = ring(1 << 20);
        ActivityRing tight = ring(2_000);
        for (long second = START + 10; second <= START + 7_200; second += 10) {
            for (ActivityRing ring : List.of(roomy, tight)) {
                ring.add(DATABASE, reads(1, 1, 1));
                ring.advance(second);
            }
        }

        assertThat(roomy.intervalsOf(DATABASE, 0)).hasSize(360);
        assertThat(roomy.intervalsOf(DATABASE, START + 7_180)).hasSize(2);
        assertThat(roomy.intervalsOf(DATABASE - 1, 0)).isEmpty();
        assertThat(tight.intervalsOf(DATABASE, 0)).hasSizeBetween(10, 20);
        assertThat(tight.sinceSecond())
                .isEqualTo(tight.intervalsOf(DATABASE, 0).getFirst().getStartSecond());
    }

    @Test
    void theOpenIntervalOfManyDatabasesCountsTowardsTheLimitAndKeepsItsSums() {
        ActivityRing ring = ring(10_000);
        ring.add(DATABASE, reads(1, 1_000, 1));
        ring.advance(START + 10);
        for (int round = 0; round < 2; round++) {
            for (int i = -500; i < 500; i++) {
                ring.add(DATABASE + i, reads(1_000 + i, 1_000, 1));
            }
            ring.advance(START + 11);
        }
        ring.add(DATABASE, reads(7, 1_000, 1));

        assertThat(ring.sinceSecond()).isEqualTo(START + 10);
        assertThat(ring.intervalsOf(DATABASE, 0))
                .extracting(interval -> ActivitySample.decoded(
                                Bytes.of(interval.getSample().toByteArray()))
                        .counts()
                        .at(ActivityCounts.READS))
                .containsExactly(2_007L);
    }
}
