// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.DatabaseMap;
import io.meridian.engine.Digest;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.HiddenKeyspace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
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

    /** The tag of the one summary that may be stored without its tag, because it is older than the others. */
    private static final int IMPLIED_TAG = 128;

    public SleepingKeys {
        numbered = List.copyOf(numbered);
        hidden = hasHiddenKeys(numbered) ? hidden : Hidden.NONE;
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

    /** What the part whose tables start at a tag says about its rows. The content is not empty. */
    public record Summary(int firstTag, Bytes content) {}

    /**
     * What must be known of the hidden keys without waking the database.
     *
     * @param secrets the value of {@link HiddenKeyspace#SECRETS}; empty if there is none
     * @param summaries in ascending order of tag
     */
    public record Hidden(long firstAlarm, Bytes secrets, List<Summary> summaries) {
        public static final Hidden NONE = new Hidden(Alarms.NEVER, Bytes.EMPTY, List.of());

        public Hidden {
            summaries = List.copyOf(summaries);
        }

        /** Empty if the part has none. */
        public Bytes summaryOf(int firstTag) {
            for (Summary summary : summaries) {
                if (summary.firstTag == firstTag) {
                    return summary.content;
                }
            }
            return Bytes.EMPTY;
        }

        private void writeTo(ByteWriter out) {
            out.i64(firstAlarm);
            out.bytes(secrets);
            if (summaries.size() == 1 && summaries.getFirst().firstTag == IMPLIED_TAG) {
                out.bytes(summaryOf(IMPLIED_TAG));
                return;
            }
            out.bytes(Bytes.EMPTY);
            out.varint(summaries.size());
            for (Summary summary : summaries) {
                out.u8(summary.firstTag);
                out.bytes(summary.content);
            }
        }

        private static Hidden readFrom(ByteReader in) {
            long firstAlarm = in.i64();
            Bytes secrets = in.bytes().copy();
            Bytes only = in.bytes();
            if (!only.isEmpty()) {
                return new Hidden(firstAlarm, secrets, List.of(new Summary(IMPLIED_TAG, only.copy())));
            }
            List<Summary> summaries = new ArrayList<>();
            for (int left = in.count(); left > 0; left--) {
                summaries.add(new Summary(in.u8(), in.bytes().copy()));
            }
            return new Hidden(firstAlarm, secrets, summaries);
        }

        @Override
        public String toString() {
            return "first alarm at " + firstAlarm;
        }
    }

    /** This stub with a changed summary of one part, if it has that summary. */
    public SleepingKeys withSummary(int firstTag, UnaryOperator<Bytes> change) {
        List<Summary> summaries = hidden.summaries.stream()
                .map(old -> old.firstTag == firstTag ? new Summary(firstTag, change.apply(old.content)) : old)
                .toList();
        return new SleepingKeys(
                database, digest, firstExpiry, new Hidden(hidden.firstAlarm, hidden.secrets, summaries), numbered);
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
     * hidden = firstAlarm:i64 secrets:bytes parts             only if the counts include the hidden keyspace
     * parts  = summary:bytes                                  if there is exactly one, and it has the tag 128
     *        | 0 count:varint (tag:u8 summary:bytes)*         otherwise; version 0.3.0 cannot read this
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
            hidden.writeTo(out);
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
        Hidden hidden = hasHiddenKeys(numbered) ? Hidden.readFrom(in) : Hidden.NONE;
        return new SleepingKeys((int) database, digest, firstExpiry, hidden, numbered);
    }
}
