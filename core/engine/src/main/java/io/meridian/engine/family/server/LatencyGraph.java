// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.server;

import io.meridian.engine.command.CommandDiagnostics.LatencyEvents;
import io.meridian.engine.command.CommandDiagnostics.Sample;
import java.util.List;

/**
 * The ASCII chart of LATENCY GRAPH: one column per spike, scaled to its latency, with its age written vertically below.
 */
final class LatencyGraph {
    private static final int ROWS = 4;
    private static final int WIDTH = 80;
    private static final long MINUTE = 60;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;

    private LatencyGraph() {}

    static String of(LatencyEvents events, long nowSeconds) {
        List<Sample> samples = events.samples();
        long high = samples.stream().mapToLong(Sample::millis).max().orElse(0);
        long low = samples.stream().mapToLong(Sample::millis).min().orElse(0);
        StringBuilder out = new StringBuilder()
                .append(events.kind())
                .append(" - high ")
                .append(high)
                .append(" ms, low ")
                .append(low)
                .append(" ms (all time high ")
                .append(events.millisMax())
                .append(" ms)\n")
                .repeat('-', WIDTH)
                .append('\n');
        List<Sample> shown = samples.subList(Math.max(0, samples.size() - WIDTH), samples.size());
        for (int row = ROWS; row > 0; row--) {
            for (Sample sample : shown) {
                out.append(sample.millis() * ROWS > (row - 1) * high ? '#' : ' ');
            }
            out.append('\n');
        }
        out.append('\n');
        List<String> ages = shown.stream()
                .map(sample -> age(nowSeconds - sample.epochSeconds()))
                .toList();
        int longest = ages.stream().mapToInt(String::length).max().orElse(0);
        for (int at = 0; at < longest; at++) {
            for (String age : ages) {
                out.append(at < age.length() ? age.charAt(at) : ' ');
            }
            out.append('\n');
        }
        return out.toString();
    }

    private static String age(long seconds) {
        if (seconds < MINUTE) {
            return Math.max(0, seconds) + "s";
        }
        if (seconds < HOUR) {
            return seconds / MINUTE + "m";
        }
        return seconds < DAY ? seconds / HOUR + "h" : seconds / DAY + "d";
    }
}
