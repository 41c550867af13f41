// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import com.google.protobuf.UnsafeByteOperations;
import io.meridian.engine.ByteWriter;
import io.meridian.proto.ActivityInterval;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * One node's activity samples at one resolution, for a limited time and in limited memory. Not thread-safe.
 *
 * <p>It is organized by interval rather than by database: an idle database takes no space, and the oldest interval is
 * dropped for all databases at once.
 */
final class ActivityRing {
    /** The heap bytes of a closed interval without its arrays' contents. */
    private static final int INTERVAL_BYTES = 96;

    private final int stepSeconds;
    private final long lengthSeconds;
    private final long bytesMax;
    private final Deque<Closed> closed = new ArrayDeque<>();
    private long bytes;
    private NavigableMap<Integer, ActivitySample> open = new TreeMap<>();
    private long openSecond;
    private long sinceSecond;

    /** An interval's encoded samples. Those of {@code databases[i]}, which ascend, end at {@code ends[i]}. */
    private static final class Closed {
        final long startSecond;
        final int[] databases;
        final int[] ends;
        final byte[] samples;

        Closed(long startSecond, NavigableMap<Integer, ActivitySample> all) {
            this.startSecond = startSecond;
            this.databases = new int[all.size()];
            this.ends = new int[all.size()];
            ByteWriter out = new ByteWriter(256);
            int position = 0;
            for (Map.Entry<Integer, ActivitySample> one : all.entrySet()) {
                one.getValue().writeTo(out);
                databases[position] = one.getKey();
                ends[position++] = out.length();
            }
            this.samples = out.toArray();
        }

        long bytes() {
            return INTERVAL_BYTES + 2L * Integer.BYTES * databases.length + samples.length;
        }
    }

    ActivityRing(int stepSeconds, Duration length, long bytesMax, long nowSecond) {
        this.stepSeconds = stepSeconds;
        this.lengthSeconds = length.toSeconds();
        this.bytesMax = bytesMax;
        this.openSecond = startOf(nowSecond);
        this.sinceSecond = nowSecond;
    }

    int stepSeconds() {
        return stepSeconds;
    }

    /** The time before which samples are missing. */
    long sinceSecond() {
        return sinceSecond;
    }

    private long startOf(long second) {
        return second - Math.floorMod(second, stepSeconds);
    }

    /** Adds to the open interval. */
    void add(int database, ActivitySample sample) {
        open.merge(database, sample, ActivitySample::followedBy);
    }

    /** Closes the open interval if the clock has left it, in either direction. */
    void advance(long nowSecond) {
        if (startOf(nowSecond) == openSecond) {
            return;
        }
        if (!open.isEmpty()) {
            closed.add(new Closed(openSecond, open));
            bytes += closed.getLast().bytes();
            open = new TreeMap<>();
        }
        openSecond = startOf(nowSecond);
        while (!closed.isEmpty()
                && (bytes > bytesMax || Math.abs(openSecond - closed.getFirst().startSecond) > lengthSeconds)) {
            Closed oldest = closed.removeFirst();
            bytes -= oldest.bytes();
            sinceSecond = Math.min(nowSecond, oldest.startSecond + stepSeconds);
        }
    }

    /** A database's intervals that start at or after a time, oldest first. */
    List<ActivityInterval> intervalsOf(int database, long fromSecond) {
        List<ActivityInterval> found = new ArrayList<>();
        for (Closed interval : closed) {
            int position = interval.startSecond < fromSecond ? -1 : Arrays.binarySearch(interval.databases, database);
            if (position >= 0) {
                int start = position == 0 ? 0 : interval.ends[position - 1];
                found.add(interval(interval.startSecond, interval.samples, start, interval.ends[position] - start));
            }
        }
        ActivitySample current = open.get(database);
        if (current != null) {
            ByteWriter out = new ByteWriter(256);
            current.writeTo(out);
            found.add(interval(openSecond, out.array(), 0, out.length()));
        }
        return found;
    }

    private static ActivityInterval interval(long startSecond, byte[] array, int offset, int length) {
        return ActivityInterval.newBuilder()
                .setStartSecond(startSecond)
                .setSample(UnsafeByteOperations.unsafeWrap(array, offset, length))
                .build();
    }
}
