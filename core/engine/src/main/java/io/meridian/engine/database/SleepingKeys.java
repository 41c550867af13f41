// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.DatabaseMap;
import io.meridian.engine.Digest;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.model.TopicSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/**
 * The stub that stands in for the keys of a sleeping database: what a replica must know about them without their file.
 *
 * @param digest the sum that the keys add to a digest. It identifies their content, on every replica of the group
 * @param firstExpiry when the first key or hash field expires; {@link Long#MAX_VALUE} if none does
 * @param numbered the numbered databases that have keys, in ascending order, and then the hidden keyspace
 */
public record SleepingKeys(int database, Digest digest, long firstExpiry, Hidden hidden, List<Counts> numbered) {
    private static final Pattern FILE_NAME = Pattern.compile("db-[0-9]{1,9}-[0-9a-f]{32}");
    private static final Codec<TopicSummary> TOPICS = Codec.of(TopicSummary.class);

    public SleepingKeys {
        numbered = List.copyOf(numbered);
    }

    /**
     * The statistics of one numbered database.
     *
     * @param size the number of keys, including expired ones
     * @param bytes the heap that they take when awake
     * @param expiring how many of them have an expiry
     * @param fieldExpiring how many of them have hash fields with an expiry
     * @param meanExpiry the mean of the keys' expiry times
     */
    public record Counts(int number, long size, long bytes, long expiring, long fieldExpiring, long meanExpiry) {}

    /**
     * What must be known of the hidden keys without waking the database.
     *
     * @param secrets the value of {@link HiddenKeyspace#SECRETS}; empty if there is none
     */
    public record Hidden(long firstAlarm, Bytes secrets, TopicSummary topics) {
        public static final Hidden NONE = new Hidden(Alarms.NEVER, Bytes.EMPTY, TopicSummary.NONE);

        @Override
        public String toString() {
            return "first alarm at " + firstAlarm;
        }
    }

    /** This stub with another list of segments, which is its only part that can be large. */
    public SleepingKeys withSegments(List<Segment> segments) {
        Hidden changed = new Hidden(hidden.firstAlarm, hidden.secrets, hidden.topics.withSegments(segments));
        return new SleepingKeys(database, digest, firstExpiry, changed, numbered);
    }

    /** Whether two stubs are equal but for their segments, which a peer's request leaves out. */
    public boolean standsForSameKeys(SleepingKeys other) {
        return withSegments(List.of()).equals(other.withSegments(List.of()));
    }

    public Counts countsOf(int number) {
        for (Counts counts : numbered) {
            if (counts.number == number) {
                return counts;
            }
        }
        return new Counts(number, 0, 0, 0, 0, 0);
    }

    /** The number of keys that clients have stored, including expired ones. */
    public long keyCount() {
        return size() - countsOf(HiddenKeyspace.NUMBER).size;
    }

    /** The number of keys, including expired and hidden ones. */
    public long size() {
        return sum(Counts::size);
    }

    /** The heap bytes that the keys and values take when awake. */
    public long bytes() {
        return sum(Counts::bytes);
    }

    /** A loop, because a starting node calls this for every stub before the JIT compiler has optimized streams. */
    private long sum(ToLongFunction<Counts> field) {
        long sum = 0;
        for (Counts counts : numbered) {
            sum += field.applyAsLong(counts);
        }
        return sum;
    }

    /** The name of the file with these keys. Files of one group that have the same name hold the same keys. */
    public String fileName() {
        return "db-" + database + "-" + digest;
    }

    public static boolean isFileName(String name) {
        return FILE_NAME.matcher(name).matches();
    }

    /**
     * Appends the stub.
     *
     * <pre>
     * stub   = database:varint digest:i64 i64 firstExpiry:i64 count:varint counts* [hidden]
     * counts = number:u8 size:varint bytes:varint expiring:varint fieldExpiring:varint meanExpiry:i64
     * hidden = firstAlarm:i64 secrets:bytes topics:bytes      only if the counts include the hidden keyspace
     * </pre>
     */
    public void writeTo(ByteWriter out) {
        out.varint(database);
        out.i64(digest.high());
        out.i64(digest.low());
        out.i64(firstExpiry);
        out.varint(numbered.size());
        for (Counts counts : numbered) {
            out.u8(counts.number);
            out.varint(counts.size);
            out.varint(counts.bytes);
            out.varint(counts.expiring);
            out.varint(counts.fieldExpiring);
            out.i64(counts.meanExpiry);
        }
        if (hasHiddenKeys(numbered)) {
            out.i64(hidden.firstAlarm);
            out.bytes(hidden.secrets);
            out.bytes(TOPICS.encode(hidden.topics));
        }
    }

    private static boolean hasHiddenKeys(List<Counts> numbered) {
        return !numbered.isEmpty() && numbered.getLast().number == HiddenKeyspace.NUMBER;
    }

    public static SleepingKeys readFrom(ByteReader in) {
        long database = in.varint();
        if (database < 0 || database >= DatabaseMap.IDS_MAX) {
            throw new CorruptBytesException("no database has the id " + database);
        }
        Digest digest = new Digest(in.i64(), in.i64());
        long firstExpiry = in.i64();
        List<Counts> numbered = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            numbered.add(new Counts(in.u8(), in.varint(), in.varint(), in.varint(), in.varint(), in.i64()));
        }
        Hidden hidden = hasHiddenKeys(numbered)
                ? new Hidden(in.i64(), in.bytes().copy(), TOPICS.decode(in.bytes()))
                : Hidden.NONE;
        return new SleepingKeys((int) database, digest, firstExpiry, hidden, numbered);
    }
}
