// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Threshold;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The deduplication table: the latest replies to each origin's batches, so that a retried batch is applied only once
 * (Raft dissertation §6.3).
 *
 * <p>It is replicated state, and depends only on the log. It is bounded by count and bytes, never by time, so that a
 * leader with a fast clock cannot make it forget a batch that is still being retried.
 */
final class DedupTable {
    /** The maximum number of batches remembered per origin; an origin has far fewer in flight. */
    static final int SEQUENCES_MAX = 4096;

    /** The limit on stored reply bytes per origin. */
    static final Threshold ORIGIN_BYTES_MAX = new Threshold("stored reply bytes per origin", 4 << 20, 512);

    /**
     * Larger replies of a batch are dropped; only the fact that it was applied is kept. From feature level 3 the limit
     * applies to each database in the batch, and from level 5 it is the least that a database gets.
     */
    static final int BATCH_BYTES_MAX = 64 << 10;

    /** The limit on stored reply bytes across all origins. */
    static final Threshold BYTES_MAX = new Threshold("stored reply bytes per group", 64 << 20, 2 << 10);

    /**
     * Limit (entries): Deduplication table | {ORIGINS_MAX} origins, {ORIGIN_BYTES_MAX} each, {BYTES_MAX} per group |
     * The oldest replies of the database that has the most are dropped
     *
     * <p>Far more than the event loops of all nodes; beyond this, the least recently seen origin is dropped.
     */
    static final int ORIGINS_MAX = 4096;

    /** Marks replies that were dropped. */
    static final byte[] DROPPED = new byte[0];

    /** No batch has this origin. While {@link #isLegacy} holds, a snapshot lists it first, without batches. */
    private static final long LEGACY_ORIGIN = 0;

    // The origins, least recently seen first.
    private final LinkedHashMap<Long, Origin> origins = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;
    private boolean isLegacy;
    private final RetainedReplies encoder = new RetainedReplies();

    /** One origin's applied batches from its lowest unacknowledged sequence onward, sorted by sequence. */
    private static final class Origin {
        // Valid between head and tail; sequences almost always arrive and leave in order.
        long[] sequences = new long[16];
        byte[][] replies = new byte[16][];
        int head;
        int tail;
        long minSequence;
        long bytes;

        int find(long sequence) {
            return java.util.Arrays.binarySearch(sequences, head, tail, sequence);
        }

        void raiseMinSequence(long to) {
            while (head < tail && sequences[head] < to) {
                bytes -= replies[head].length;
                replies[head++] = DROPPED;
            }
            minSequence = Math.max(minSequence, to);
            if (head == tail) {
                head = 0;
                tail = 0;
            }
        }

        void insert(int position, long sequence, byte[] kept) {
            assert position == head || sequences[position - 1] < sequence : "sequences ascend";
            assert position == tail || sequence < sequences[position] : "a sequence is stored once";
            int at = position;
            if (tail == sequences.length) {
                at -= head;
                int count = tail - head;
                boolean isCrowded = count > sequences.length / 2;
                long[] newSequences = isCrowded ? new long[sequences.length * 2] : sequences;
                byte[][] newReplies = isCrowded ? new byte[sequences.length * 2][] : replies;
                System.arraycopy(sequences, head, newSequences, 0, count);
                System.arraycopy(replies, head, newReplies, 0, count);
                sequences = newSequences;
                replies = newReplies;
                head = 0;
                tail = count;
            }
            System.arraycopy(sequences, at, sequences, at + 1, tail - at);
            System.arraycopy(replies, at, replies, at + 1, tail - at);
            sequences[at] = sequence;
            replies[at] = kept;
            tail++;
            bytes += kept.length;
        }

        /** Drops the oldest replies until the rest fit, but remembers that their batches were applied. */
        void shrinkTo(long bytesMax) {
            for (int i = head; i < tail && bytes > bytesMax; i++) {
                bytes -= replies[i].length;
                replies[i] = DROPPED;
            }
        }
    }

    /** A batch's stored replies; {@link #DROPPED} if it was applied or abandoned and has none; null if it is new. */
    byte @Nullable [] find(long origin, long sequence) {
        Origin known = origins.get(origin);
        if (known == null) {
            return null;
        }
        if (sequence < known.minSequence) {
            return DROPPED;
        }
        int position = known.find(sequence);
        return position < 0 ? null : RetainedReplies.plain(known.replies[position]);
    }

    /** Marks an origin as recently seen, and drops the replies that it has acknowledged. */
    void acknowledge(long origin, long ackedBelow) {
        Origin known = origins.get(origin);
        if (known == null) {
            known = new Origin();
            origins.put(origin, known);
            if (origins.size() > ORIGINS_MAX) {
                Iterator<Origin> oldestFirst = origins.values().iterator();
                bytes -= oldestFirst.next().bytes;
                oldestFirst.remove();
            }
        }
        bytes -= known.bytes;
        known.raiseMinSequence(ackedBelow);
        assert known.head < known.tail || known.bytes == 0 : "an origin without batches has bytes";
        bytes += known.bytes;
    }

    /** Stores the encoded replies of a batch that {@link #find} did not know; call {@link #acknowledge} first. */
    void store(long origin, long sequence, byte[] replies) {
        Origin known = java.util.Objects.requireNonNull(origins.get(origin));
        bytes -= known.bytes;
        if (known.tail - known.head == SEQUENCES_MAX) {
            known.raiseMinSequence(known.sequences[known.head] + 1);
        }
        int position = known.find(sequence);
        if (position < 0 && sequence >= known.minSequence) {
            boolean isTooLarge = replies.length > BATCH_BYTES_MAX && !RetainedReplies.isByDatabase(replies);
            known.insert(-position - 1, sequence, isTooLarge ? DROPPED : replies);
        }
        if (known.bytes > ORIGIN_BYTES_MAX.get()) {
            var _ = shed(List.of(known), known.bytes - ORIGIN_BYTES_MAX.get());
        }
        known.shrinkTo(ORIGIN_BYTES_MAX.get());
        assert bytes >= 0 && known.bytes >= 0 : "stored replies were uncounted twice";
        bytes += known.bytes;
        if (bytes > BYTES_MAX.get()) {
            bytes -= shed(origins.values(), bytes - BYTES_MAX.get());
        }
        for (Iterator<Origin> oldestFirst = origins.values().iterator(); bytes > BYTES_MAX.get(); ) {
            Origin oldest = oldestFirst.next();
            bytes -= oldest.bytes;
            oldest.shrinkTo(0);
        }
    }

    /**
     * Drops the oldest replies of the databases that have the most, and returns the freed bytes. Each such database
     * loses a quarter of its replies at least, so that the next batches need not count again.
     */
    private static long shed(Collection<Origin> from, long excess) {
        TreeMap<Integer, Long> byDatabase = new TreeMap<>();
        for (Origin origin : from) {
            for (int i = origin.head; i < origin.tail; i++) {
                RetainedReplies.count(origin.replies[i], byDatabase);
            }
        }
        List<Map.Entry<Integer, Long>> largestFirst = new ArrayList<>(byDatabase.entrySet());
        largestFirst.sort(Map.Entry.<Integer, Long>comparingByValue().reversed());
        long freed = 0;
        for (int next = 0; next < largestFirst.size() && freed < excess; next++) {
            Map.Entry<Integer, Long> largest = largestFirst.get(next);
            long target = Math.max(excess, freed + largest.getValue() / 4);
            for (Origin origin : from) {
                for (int i = origin.head; i < origin.tail && freed < target; i++) {
                    byte[] rest = RetainedReplies.without(origin.replies[i], largest.getKey());
                    freed += origin.replies[i].length - rest.length;
                    origin.bytes -= origin.replies[i].length - rest.length;
                    origin.replies[i] = rest;
                }
            }
        }
        return freed;
    }

    /** The encoder for the next batch's replies, from feature level 3. */
    RetainedReplies encoder(int level) {
        return encoder.begin(level);
    }

    /** Whether the last applied entry, and so every batch here, comes from release 8ceb6ca. */
    boolean isLegacy() {
        return isLegacy;
    }

    void markLegacy() {
        isLegacy = true;
    }

    /** Drops the batches of release 8ceb6ca, since no node that could retry them is still running. */
    void forgetLegacy() {
        origins.clear();
        bytes = 0;
        isLegacy = false;
    }

    long bytes() {
        return bytes;
    }

    int origins() {
        return origins.size();
    }

    /** A copy that later changes do not affect; it shares the immutable replies. */
    DedupTable frozen() {
        DedupTable copy = new DedupTable();
        for (Map.Entry<Long, Origin> entry : origins.entrySet()) {
            Origin from = entry.getValue();
            Origin to = new Origin();
            to.sequences = java.util.Arrays.copyOfRange(from.sequences, from.head, Math.max(from.tail, from.head + 1));
            to.replies = java.util.Arrays.copyOfRange(from.replies, from.head, Math.max(from.tail, from.head + 1));
            to.tail = from.tail - from.head;
            to.minSequence = from.minSequence;
            to.bytes = from.bytes;
            copy.origins.put(entry.getKey(), to);
        }
        copy.bytes = bytes;
        copy.isLegacy = isLegacy;
        return copy;
    }

    /**
     * Serializes the table.
     *
     * <pre>
     * origins:varint (origin:i64 minSequence:varint count:varint (sequence:varint replies:bytes)*)*
     * </pre>
     */
    void writeTo(ByteWriter out) {
        out.varint(origins.size() + (isLegacy ? 1 : 0));
        if (isLegacy) {
            writeLegacyMark(out);
        }
        for (Map.Entry<Long, Origin> entry : origins.entrySet()) {
            Origin origin = entry.getValue();
            out.i64(entry.getKey());
            out.varint(origin.minSequence);
            out.varint(origin.tail - origin.head);
            for (int i = origin.head; i < origin.tail; i++) {
                out.varint(origin.sequences[i]);
                out.bytes(origin.replies[i], 0, origin.replies[i].length);
            }
        }
    }

    static void writeLegacyMark(ByteWriter out) {
        out.i64(LEGACY_ORIGIN);
        out.varint(0);
        out.varint(0);
    }

    static DedupTable readFrom(ByteReader in) {
        DedupTable read = new DedupTable();
        for (int left = in.count(); left > 0; left--) {
            Origin origin = new Origin();
            long name = in.i64();
            origin.minSequence = in.varint();
            long last = Long.MIN_VALUE;
            for (int batches = in.count(); batches > 0; batches--) {
                long sequence = in.varint();
                if (sequence <= last) {
                    throw new CorruptBytesException("sequences out of order");
                }
                last = sequence;
                int length = in.count();
                int start = in.take(length);
                byte[] replies =
                        length == 0 ? DROPPED : java.util.Arrays.copyOfRange(in.array(), start, start + length);
                origin.insert(origin.tail, sequence, replies);
            }
            read.origins.put(name, origin);
            read.bytes += origin.bytes;
        }
        read.isLegacy = read.origins.remove(LEGACY_ORIGIN) != null;
        return read;
    }

    /** The known origins, least recently seen first; for tests. */
    List<Long> originIds() {
        return new ArrayList<>(origins.keySet());
    }
}
