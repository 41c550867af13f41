// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import com.google.protobuf.UnsafeByteOperations;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.proto.ActivityInterval;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One node's activity samples at one resolution, for a limited time and in limited memory. Not thread-safe.
 *
 * <p>It is organized by interval rather than by database: an idle database takes no space, and the oldest interval is
 * dropped for all databases at once.
 */
final class ActivityRing {
    /** The heap bytes of an encoded interval without its arrays' contents. */
    private static final int INTERVAL_BYTES = 96;

    /** Beyond this many samples, the open interval's are encoded, which takes a tenth of the memory. */
    private static final int UNPACKED_MAX = 256;

    private final int stepSeconds;
    private final long lengthSeconds;
    private final long bytesMax;
    private final Deque<Packed> closed = new ArrayDeque<>();
    private long bytes;
    private NavigableMap<Integer, ActivitySample> open = new TreeMap<>();
    // The earlier samples of the open interval.
    private Packed packed;
    private long openSecond;
    private long sinceSecond;

    /** An interval's encoded samples. Those of {@code databases[i]}, which ascend, end at {@code ends[i]}. */
    private static final class Packed {
        final long startSecond;
        private final int[] databases;
        private final int[] ends;
        private final byte[] samples;

        Packed(long startSecond) {
            this(startSecond, new int[0], new int[0], new byte[0]);
        }

        private Packed(long startSecond, int[] databases, int[] ends, byte[] samples) {
            this.startSecond = startSecond;
            this.databases = databases;
            this.ends = ends;
            this.samples = samples;
        }

        /** The same interval with later samples added. */
        Packed plus(NavigableMap<Integer, ActivitySample> later) {
            int[] all = IntStream.concat(
                            Arrays.stream(databases), later.keySet().stream().mapToInt(Integer::intValue))
                    .sorted()
                    .distinct()
                    .toArray();
            int[] allEnds = new int[all.length];
            ByteWriter out = new ByteWriter(samples.length + 256);
            for (int position = 0; position < all.length; position++) {
                writeTo(out, all[position], later.get(all[position]));
                allEnds[position] = out.length();
            }
            return new Packed(startSecond, all, allEnds, out.toArray());
        }

        /** Appends a database's sample, combined with a later one; nothing if it has neither. */
        void writeTo(ByteWriter out, int database, @Nullable ActivitySample later) {
            Bytes own = sampleOf(database);
            if (later == null) {
                out.raw(own.array(), own.offset(), own.length());
            } else {
                (own.isEmpty() ? later : ActivitySample.decoded(own).followedBy(later)).writeTo(out);
            }
        }

        /** Empty if the database has no sample. */
        Bytes sampleOf(int database) {
            int position = Arrays.binarySearch(databases, database);
            if (position < 0) {
                return Bytes.EMPTY;
            }
            int start = position == 0 ? 0 : ends[position - 1];
            return Bytes.of(samples, start, ends[position] - start);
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
        this.packed = new Packed(openSecond);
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

    /** Closes the open interval if the clock has left it, in either direction, and keeps within the memory limit. */
    void advance(long nowSecond) {
        boolean isOver = startOf(nowSecond) != openSecond;
        if (open.size() > (isOver ? 0 : UNPACKED_MAX)) {
            packed = packed.plus(open);
            open = new TreeMap<>();
        }
        if (isOver) {
            if (packed.databases.length > 0) {
                closed.add(packed);
                bytes += packed.bytes();
            }
            openSecond = startOf(nowSecond);
            packed = new Packed(openSecond);
        }
        while (!closed.isEmpty()
                && (bytes + packed.bytes() > bytesMax
                        || Math.abs(openSecond - closed.getFirst().startSecond) > lengthSeconds)) {
            Packed oldest = closed.removeFirst();
            bytes -= oldest.bytes();
            sinceSecond = Math.min(nowSecond, oldest.startSecond + stepSeconds);
        }
    }

    /** A database's intervals that start at or after a time, oldest first. */
    List<ActivityInterval> intervalsOf(int database, long fromSecond) {
        List<ActivityInterval> found = new ArrayList<>();
        for (Packed interval : closed) {
            if (interval.startSecond >= fromSecond) {
                addUnlessEmpty(found, interval.startSecond, interval.sampleOf(database));
            }
        }
        ByteWriter current = new ByteWriter(256);
        packed.writeTo(current, database, open.get(database));
        addUnlessEmpty(found, openSecond, current.toBytes());
        return found;
    }

    private static void addUnlessEmpty(List<ActivityInterval> found, long startSecond, Bytes sample) {
        if (!sample.isEmpty()) {
            found.add(ActivityInterval.newBuilder()
                    .setStartSecond(startSecond)
                    .setSample(UnsafeByteOperations.unsafeWrap(sample.array(), sample.offset(), sample.length()))
                    .build());
        }
    }
}
