// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.segment;

import io.meridian.engine.EntryContext;
import io.meridian.engine.Xxh3;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Table;

/**
 * A file of consecutive record batches of one partition. It only grows, and is identical on all replicas.
 *
 * @param id names the file within its database; random, so that a failover or a restore does not reuse it. Negative
 *     only if it was {@linkplain #isRestoredWithHoles restored with holes}
 * @param baseOffset no record has a lower offset
 * @param endOffset all records have lower offsets
 * @param length the file's valid bytes, which end with a complete batch
 * @param hash of the headers of all batches; see {@link #chain}. Each header has the checksum of its records
 * @param isSealed whether nothing more will be appended
 */
public record Segment(
        long id,
        long baseOffset,
        long endOffset,
        long length,
        long hash,
        long maxTimestamp,
        long createdMillis,
        boolean isSealed) {
    /** The lowest tag of the hidden keys that belong to topics. All higher ones do too. */
    public static final int FIRST_TOPIC_TAG = 128;

    /** A database's segments, by topic number, partition and base offset. The store keeps exactly these files. */
    public static final Table<Segment> TABLE = Table.of(FIRST_TOPIC_TAG, Segment.class);

    /** The row of the segment that a compaction is writing. It sorts before all others. */
    public static final Key STAGED = Key.of(0);

    public static Segment empty(long id, long baseOffset, long nowMillis) {
        return new Segment(id, baseOffset, baseOffset, 0, 0, BatchHeader.NO_TIMESTAMP, nowMillis, false);
    }

    /**
     * Whether a segment comes from a database's backup that lacked some of its batches. The log then lacks them too, so
     * a recovery from the log must not wait for them.
     */
    public static boolean isRestoredWithHoles(long id) {
        return id < 0;
    }

    /** The id of a restored segment, made of random bits. */
    public static long restoredId(long random, boolean hasHoles) {
        return (random >>> 1) | (hasHoles ? Long.MIN_VALUE : 0);
    }

    /** The hash of a file after one more batch. That of an empty file is 0. */
    public static long chain(long hash, BatchHeader next) {
        return EntryContext.mix(hash + 1) ^ Xxh3.hash(next.bytes());
    }

    /** This segment with one more batch, which already has its offsets. */
    public Segment with(BatchHeader batch) {
        return new Segment(
                id,
                baseOffset,
                batch.endOffset(),
                length + batch.totalBytes(),
                chain(hash, batch),
                Math.max(maxTimestamp, batch.maxTimestamp()),
                createdMillis,
                isSealed);
    }

    /** The same content in another file. */
    public Segment withId(long other) {
        return new Segment(other, baseOffset, endOffset, length, hash, maxTimestamp, createdMillis, isSealed);
    }

    public Segment sealed() {
        return new Segment(id, baseOffset, endOffset, length, hash, maxTimestamp, createdMillis, true);
    }
}
