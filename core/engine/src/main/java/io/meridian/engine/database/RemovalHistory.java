// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.CorruptBytesException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets WATCH detect that a missing key was created and removed again in the meantime.
 *
 * <p>It keeps the highest version of the removed keys in each hash bucket. A removed key that last changed before the
 * WATCH does not matter. Keys that share a bucket, including the same key in two numbered databases, cannot be
 * distinguished, so a transaction may abort needlessly. This is replicated state, changed under the group's exclusive
 * lock.
 */
public final class RemovalHistory {
    // 16,384 buckets, like Redis Cluster's slots: 128 KiB per group, allocated on the first removal.
    private static final int BUCKET_BITS = 14;
    private static final int BUCKETS = 1 << BUCKET_BITS;

    private final int numbers;
    private long @Nullable [] latest;
    // The version at which each numbered database was last flushed or swapped.
    private final TreeMap<Long, Long> flushed = new TreeMap<>();

    /** @param numbers how many numbered databases each database has */
    public RemovalHistory(int numbers) {
        this.numbers = numbers;
    }

    /** Records the removal of a key that was last changed at this version. */
    public void removed(int tag, long version) {
        if (latest == null) {
            latest = new long[BUCKETS];
        }
        int bucket = tag >>> (Integer.SIZE - BUCKET_BITS);
        latest[bucket] = Math.max(latest[bucket], version);
    }

    /** Records that a numbered database was flushed or swapped at this version. */
    public void flushed(int database, int number, long version) {
        flushed.put(idOf(database, number), version);
    }

    private long idOf(int database, int number) {
        return (long) database * numbers + number;
    }

    public void forgetFlushed(int database) {
        flushed.subMap(idOf(database, 0), idOf(database, numbers)).clear();
    }

    public void forgetFlushed() {
        flushed.clear();
    }

    /** The highest version that a missing key may have had. */
    public long latest(int tag, int database, int number) {
        long ofBucket = latest == null ? 0 : latest[tag >>> (Integer.SIZE - BUCKET_BITS)];
        return Math.max(ofBucket, flushedAt(database, number));
    }

    /** The version at which a numbered database was last flushed or swapped; 0 if it never was. */
    public long flushedAt(int database, int number) {
        return flushed.getOrDefault(idOf(database, number), 0L);
    }

    /**
     * Serializes the removal history.
     *
     * <pre>
     * removals = buckets:varint (skipped:varint version:varint)*
     *            flushed:varint (databaseAndNumber:varint version:varint)*
     * </pre>
     */
    public void writeTo(ByteWriter out) {
        int count = 0;
        for (int bucket = 0; latest != null && bucket < BUCKETS; bucket++) {
            count += latest[bucket] > 0 ? 1 : 0;
        }
        out.varint(count);
        int next = 0;
        for (int bucket = 0; latest != null && bucket < BUCKETS; bucket++) {
            if (latest[bucket] > 0) {
                out.varint(bucket - next);
                out.varint(latest[bucket]);
                next = bucket + 1;
            }
        }
        out.varint(flushed.size());
        for (Map.Entry<Long, Long> entry : flushed.entrySet()) {
            out.varint(entry.getKey());
            out.varint(entry.getValue());
        }
    }

    /** Loads what {@link #writeTo} wrote; this object must still be empty. */
    public void readFrom(ByteReader in) {
        long bucket = -1;
        for (int left = in.count(); left > 0; left--) {
            bucket += 1 + in.varint();
            if (bucket < 0 || bucket >= BUCKETS) {
                throw new CorruptBytesException("invalid removal bucket " + bucket);
            }
            removed((int) bucket << (Integer.SIZE - BUCKET_BITS), in.varint());
        }
        for (int left = in.count(); left > 0; left--) {
            flushed.put(in.varint(), in.varint());
        }
    }
}
