// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.EntryContext;
import io.meridian.engine.memory.MemoryAccount;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The signatures of a database's recent signed requests, so that each is accepted only once in the whole cluster.
 *
 * <p>Safety depends on no clock. Signatures are dropped by whole seconds of their creation time, and a second that was
 * dropped is closed: nothing that was created in it is accepted again. Changed under the group's exclusive lock.
 */
public final class NonceTable {
    /** How far a signature's creation time may be behind a node's clock. */
    public static final long WINDOW_SECONDS = 60;

    /** How far a signature's creation time may be ahead of a node's clock. */
    public static final long AHEAD_SECONDS = 10;

    /**
     * Limit (clients): Recorded signatures of [signed requests](../operations/security.md#cost-and-limits) |
     * {SIGNATURES_MAX} per database, for up to {WINDOW_SECONDS * 2} | Those older than {FULL_WINDOW_SECONDS} are
     * dropped, and their seconds refused; then 429
     *
     * <p>Enough for 1,600 requests a second with the whole window, and for 9,000 with the shortest.
     */
    static final int SIGNATURES_MAX = 100_000;

    /** A full table drops signatures early, down to this age. */
    static final long FULL_WINDOW_SECONDS = 10;

    /**
     * Closed seconds are kept as a few ranges rather than as one lower bound. Otherwise a clock that was once far ahead
     * would close the present.
     */
    private static final int RANGES_MAX = 8;

    /** A tree node and a {@link Nonce}. */
    private static final int NONCE_BYTES = 72;

    private final MemoryAccount memory;
    private final TreeSet<Nonce> nonces = new TreeSet<>();
    // From the first second of each range to its last. The ranges do not overlap.
    private final TreeMap<Long, Long> closed = new TreeMap<>();

    private int signaturesMax = SIGNATURES_MAX;

    /** The answer to a claim. The names are replies, and so must not change. */
    public enum Verdict {
        ACCEPTED,
        REPLAYED,
        /** It may be a replay: the signatures of its second have been dropped. */
        EXPIRED,
        FULL
    }

    private record Nonce(long second, long fingerprint) implements Comparable<Nonce> {
        /** The entry that lets this signature be claimed once more, by the request that a main group has accepted. */
        Nonce passIn(long mainEpoch) {
            return new Nonce(second, fingerprint ^ EntryContext.mix(mainEpoch + 1));
        }

        @Override
        public int compareTo(Nonce other) {
            return second != other.second
                    ? Long.compare(second, other.second)
                    : Long.compare(fingerprint, other.fingerprint);
        }
    }

    /** Creates an empty table, whose signatures are charged to the account. */
    public NonceTable(MemoryAccount memory) {
        this.memory = memory;
    }

    /**
     * The latest creation time of a signature that may have been used before a failover began. The new epoch refuses
     * all up to this one.
     */
    public static long lastSecondBefore(long failoverMillis) {
        return failoverMillis / 1_000 + AHEAD_SECONDS;
    }

    /**
     * Records a signature unless it may have been recorded before.
     *
     * @param nowSeconds the clock of the node that received the request
     */
    public Verdict claim(long createdSeconds, long fingerprint, long nowSeconds) {
        expire(nowSeconds);
        while (nonces.size() >= signaturesMax && nonces.first().second < nowSeconds - FULL_WINDOW_SECONDS) {
            close(nonces.first().second, nowSeconds);
        }
        Nonce nonce = new Nonce(createdSeconds, fingerprint);
        if (nonces.contains(nonce)) {
            return Verdict.REPLAYED;
        }
        if (isClosed(createdSeconds)) {
            return Verdict.EXPIRED;
        }
        if (nonces.size() >= signaturesMax) {
            return Verdict.FULL;
        }
        nonces.add(nonce);
        memory.add(NONCE_BYTES);
        return Verdict.ACCEPTED;
    }

    /**
     * Like {@link #claim}, in a further group of a split database.
     *
     * @param mainEpoch the epoch in which the main group has accepted the signature
     */
    public Verdict claimInPart(long createdSeconds, long fingerprint, long nowSeconds, long mainEpoch) {
        if (nonces.remove(new Nonce(createdSeconds, fingerprint).passIn(mainEpoch))) {
            memory.add(-NONCE_BYTES);
            return Verdict.ACCEPTED;
        }
        return claim(createdSeconds, fingerprint, nowSeconds);
    }

    /** Drops the signatures that are too old, and those from a clock that was far ahead. */
    public void expire(long nowSeconds) {
        while (!nonces.isEmpty() && nonces.first().second < nowSeconds - WINDOW_SECONDS) {
            close(nonces.first().second, nowSeconds);
        }
        while (!nonces.isEmpty() && nonces.last().second > nowSeconds + 3 * WINDOW_SECONDS) {
            close(nonces.last().second, nowSeconds);
        }
    }

    private boolean isClosed(long second) {
        Map.Entry<Long, Long> range = closed.floorEntry(second);
        return range != null && second <= range.getValue();
    }

    private void close(long second, long nowSeconds) {
        int before = nonces.size();
        nonces.subSet(new Nonce(second, Long.MIN_VALUE), true, new Nonce(second, Long.MAX_VALUE), true)
                .clear();
        memory.add((long) NONCE_BYTES * (nonces.size() - before));
        if (!isClosed(second)) {
            closed.put(second, second);
        }
        if (closed.size() > RANGES_MAX) {
            mergeNearestRanges(nowSeconds);
        }
    }

    /** Closes the smallest gap between two ranges, except for the one that contains the present. */
    private void mergeNearestRanges(long nowSeconds) {
        List<Long> firsts = new ArrayList<>(closed.keySet());
        List<Long> lasts = new ArrayList<>(closed.values());
        int nearest = 1;
        long smallestGap = Long.MAX_VALUE;
        for (int i = 1; i < firsts.size(); i++) {
            long gap = firsts.get(i) - lasts.get(i - 1);
            boolean isPresent = lasts.get(i - 1) < nowSeconds && nowSeconds < firsts.get(i);
            if (gap < smallestGap && !isPresent) {
                smallestGap = gap;
                nearest = i;
            }
        }
        closed.remove(firsts.get(nearest));
        closed.put(firsts.get(nearest - 1), lasts.get(nearest));
    }

    /** Sets a lower size limit. This is not replicated state: it is set before each claim. */
    public void limit(long bytes) {
        signaturesMax = Math.clamp(bytes / NONCE_BYTES, 1, SIGNATURES_MAX);
    }

    public long memoryBytes() {
        return (long) NONCE_BYTES * nonces.size();
    }

    /** The number of recorded signatures. */
    public int size() {
        return nonces.size();
    }

    /** Whether the table has never accepted a signature. */
    public boolean isEmpty() {
        return nonces.isEmpty() && closed.isEmpty();
    }

    public void clear() {
        memory.add((long) -NONCE_BYTES * nonces.size());
        nonces.clear();
        closed.clear();
    }

    /**
     * Captures the table, and returns an action that serializes it later.
     *
     * <pre>
     * table = count:varint (first:i64 last:i64)* count:varint (second:i64 fingerprint:i64)*
     * </pre>
     */
    public Consumer<ByteWriter> frozen() {
        Map<Long, Long> ranges = new TreeMap<>(closed);
        List<Nonce> all = new ArrayList<>(nonces);
        return out -> {
            out.varint(ranges.size());
            ranges.forEach((first, last) -> {
                out.i64(first);
                out.i64(last);
            });
            out.varint(all.size());
            for (Nonce nonce : all) {
                out.i64(nonce.second);
                out.i64(nonce.fingerprint);
            }
        };
    }

    /**
     * Adds what {@link #frozen} wrote, so that whatever either table refuses is refused.
     *
     * @param mainEpoch present if the table is that of a group that stays the main one. The requests that it has
     *     accepted may be waiting for the keys that arrive with it, so each gets a pass for {@link #claimInPart}
     */
    public void addFrom(ByteReader in, long nowSeconds, OptionalLong mainEpoch) {
        TreeMap<Long, Long> ranges = new TreeMap<>(closed);
        for (int left = in.count(); left > 0; left--) {
            ranges.merge(in.i64(), in.i64(), Math::max);
        }
        closed.clear();
        ranges.forEach((first, last) -> closed.merge(isClosed(first) ? closed.lastKey() : first, last, Math::max));
        while (closed.size() > RANGES_MAX) {
            mergeNearestRanges(nowSeconds);
        }
        int before = nonces.size();
        for (int left = in.count(); left > 0; left--) {
            Nonce nonce = new Nonce(in.i64(), in.i64());
            if (nonces.add(nonce) && mainEpoch.isPresent()) {
                nonces.add(nonce.passIn(mainEpoch.getAsLong()));
            }
        }
        nonces.removeIf(nonce -> isClosed(nonce.second));
        memory.add((long) NONCE_BYTES * (nonces.size() - before));
    }

    /** Replaces the content with what {@link #frozen} wrote. */
    public void replace(ByteReader in) {
        clear();
        for (int left = in.count(); left > 0; left--) {
            closed.put(in.i64(), in.i64());
        }
        for (int left = in.count(); left > 0; left--) {
            if (nonces.add(new Nonce(in.i64(), in.i64()))) {
                memory.add(NONCE_BYTES);
            }
        }
    }
}
