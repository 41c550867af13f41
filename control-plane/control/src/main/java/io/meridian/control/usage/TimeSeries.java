// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import io.meridian.proto.ActivityInterval;
import io.meridian.proto.NodeUsage;
import io.meridian.router.route.FeedWire;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A database's activity on all nodes that answered, in the intervals of a period.
 *
 * @param connections the number that are open now
 * @param missingNodes the nodes whose activity is missing altogether
 * @param completeSinceSecond the time from which all other nodes have samples
 */
public record TimeSeries(List<Point> points, long connections, List<String> missingNodes, long completeSinceSecond) {
    /**
     * One interval.
     *
     * @param seconds its length, or the part that has passed
     * @param sample its counts by spec id are meaningless, because those ids differ between versions
     * @param calls by command name
     */
    public record Point(long startSecond, double seconds, ActivitySample sample, Map<String, Long> calls) {
        /** The sum of some slots of {@link ActivityCounts}, per second. */
        public double rate(int... slots) {
            return Arrays.stream(slots)
                            .mapToDouble(slot -> (double) sample.counts().at(slot))
                            .sum()
                    / seconds;
        }

        private Point followedBy(Point later) {
            Map<String, Long> all = new HashMap<>(calls);
            later.calls.forEach((name, count) -> all.merge(name, count, Long::sum));
            return new Point(startSecond, seconds + later.seconds, sample.followedBy(later.sample), all);
        }
    }

    static TimeSeries merge(ActivityRecorder.Answers answers, Period period, long nowMillis) {
        long startSecond = period.startSecond(TimeUnit.MILLISECONDS.toSeconds(nowMillis));
        ActivitySample[] samples = new ActivitySample[period.points()];
        Arrays.fill(samples, ActivitySample.NONE);
        List<Map<String, Long>> calls = Stream.<Map<String, Long>>generate(HashMap::new)
                .limit(samples.length)
                .toList();
        for (NodeUsage node : answers.replies().values()) {
            Map<Integer, ActivitySample> own = new HashMap<>();
            for (ActivityInterval interval : node.getIntervalsList()) {
                long index = Math.floorDiv(interval.getStartSecond() - startSecond, period.stepSeconds());
                // The next interval may have begun while the node was asked.
                if (index >= 0 && index <= samples.length) {
                    own.merge(
                            (int) Math.min(index, samples.length - 1),
                            ActivitySample.decoded(FeedWire.bytes(interval.getSample())),
                            ActivitySample::followedBy);
                }
            }
            own.forEach((index, sample) -> {
                samples[index] = samples[index].plusNode(sample);
                sample.counts().forEach((slot, count) -> {
                    if (node.containsCommands(slot)) {
                        calls.get(index).merge(node.getCommandsOrThrow(slot), count, Long::sum);
                    }
                });
            });
        }
        List<Point> points = new ArrayList<>();
        for (int index = 0; index < samples.length; index++) {
            long second = startSecond + (long) index * period.stepSeconds();
            double passed = (double) (nowMillis - TimeUnit.SECONDS.toMillis(second)) / 1_000;
            points.add(
                    new Point(second, Math.clamp(passed, 1, period.stepSeconds()), samples[index], calls.get(index)));
        }
        Collection<NodeUsage> nodes = answers.replies().values();
        return new TimeSeries(
                List.copyOf(points),
                nodes.stream().mapToLong(NodeUsage::getConnections).sum(),
                answers.missing(),
                nodes.stream().mapToLong(NodeUsage::getSinceSecond).reduce(startSecond, Math::max));
    }

    /** The whole period as one interval. */
    public Point whole() {
        return points.stream().reduce(Point::followedBy).orElseThrow();
    }
}
