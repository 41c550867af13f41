// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The number of requests answered over the time of a run, interpolated between readings. Not thread-safe. */
public final class Timeline {
    private record Point(double seconds, double requests) {}

    private final List<Point> points = new ArrayList<>(List.of(new Point(0, 0)));

    /** Adds a reading; both figures count from the start of the run. */
    void add(double seconds, long requests) {
        points.add(new Point(seconds, (double) requests));
    }

    /** The time of the last reading. */
    public double seconds() {
        return points.getLast().seconds;
    }

    /** The requests answered until the last reading. */
    public long requests() {
        return (long) points.getLast().requests;
    }

    /** The time that the first requests took; that many must have been answered. */
    public double secondsFor(long requests) {
        return interpolate(Point::requests, (double) requests, Point::seconds);
    }

    /** The requests answered in one second of the run, counted from 1; that second must be over. */
    public double requestsInSecond(int second) {
        return interpolate(Point::seconds, second, Point::requests)
                - interpolate(Point::seconds, second - 1, Point::requests);
    }

    private double interpolate(ToDoubleFunction<Point> x, double at, ToDoubleFunction<Point> y) {
        for (int i = 1; i < points.size(); i++) {
            Point before = points.get(i - 1);
            Point after = points.get(i);
            if (x.applyAsDouble(after) >= at) {
                double share = (at - x.applyAsDouble(before)) / (x.applyAsDouble(after) - x.applyAsDouble(before));
                return y.applyAsDouble(before) + share * (y.applyAsDouble(after) - y.applyAsDouble(before));
            }
        }
        throw new IllegalArgumentException("the run ended before " + at);
    }
}
