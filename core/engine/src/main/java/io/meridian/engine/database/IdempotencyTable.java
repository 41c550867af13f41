// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.memory.MemoryAccount;
import io.meridian.engine.value.HeapBytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A database's idempotency keys (Idempotency-Key) with the replies of their requests.
 *
 * <p>The table is replicated, so any later leader answers a retry with the original reply. Its content, including
 * timestamps, depends only on the log. Changed under the group's exclusive lock.
 */
public final class IdempotencyTable {
    /** This many of the newest keys are kept regardless of age, if memory allows. */
    static final int KEYS_MIN = 100_000;

    /**
     * Limit (commands): Idempotency keys | {KEYS_MAX} per database, within 1/{MEMORY_DIVISOR} of its
     * {@code maxmemory} | The oldest are dropped. If those are younger than {AGE_MILLIS_MIN}, new ones are refused
     */
    static final int KEYS_MAX = 1_000_000;

    /** How long the remaining keys are kept. */
    static final long AGE_MILLIS = TimeUnit.HOURS.toMillis(24);

    /** How long keys are kept when the table is full. */
    static final long AGE_MILLIS_MIN = TimeUnit.HOURS.toMillis(1);

    /**
     * Limit (commands): Idempotency keys' stored responses | {REPLY_BYTES_MAX} each; {BYTES_MAX} per database, or
     * 1/{REPLIES_DIVISOR} of its {@code maxmemory} | For longer and older ones, only the fact that they were applied is
     * kept
     */
    public static final int REPLY_BYTES_MAX = 64 << 10;

    /** The maximum total size of replies; beyond it the oldest replies are dropped, but their keys are kept. */
    static final long BYTES_MAX = 16 << 20;

    /** Keys and replies take at most a quarter of a database's memory, because no command can free them. */
    private static final int MEMORY_DIVISOR = 4;
    /** Replies alone take at most a sixteenth. */
    private static final int REPLIES_DIVISOR = 16;

    /** The approximate overhead of a request, excluding its key and reply. */
    private static final int OVERHEAD_BYTES = 160;

    private final MemoryAccount memory;
    // Both maps are ordered from oldest to newest.
    private final LinkedHashMap<Bytes, Request> requests = new LinkedHashMap<>();
    private final LinkedHashMap<Bytes, Bytes> replies = new LinkedHashMap<>();
    private long requestBytes;
    private long replyBytes;

    /**
     * A request that was applied.
     *
     * @param content a hash of the request
     * @param millis when it was applied, in group time
     */
    public record Request(long content, long millis) {}

    /** @param memory is charged for the stored keys and replies */
    public IdempotencyTable(MemoryAccount memory) {
        this.memory = memory;
    }

    /**
     * Drops outdated keys, then finds the request with this key.
     *
     * @param memoryBytesMax the database's memory limit
     */
    public Optional<Request> find(Bytes key, long nowMillis, long memoryBytesMax) {
        while (isFull(memoryBytesMax)
                ? isOldestBefore(nowMillis - AGE_MILLIS_MIN)
                : requests.size() > KEYS_MIN && isOldestBefore(nowMillis - AGE_MILLIS)) {
            removeOldest();
        }
        return Optional.ofNullable(requests.get(key));
    }

    private boolean isOldestBefore(long millis) {
        return requests.firstEntry().getValue().millis() < millis;
    }

    /** Whether new idempotent requests must be rejected, because every stored key may still be retried. */
    public boolean isFull(long memoryBytesMax) {
        return requests.size() >= KEYS_MAX || requestBytes + replyBytes > memoryBytesMax / MEMORY_DIVISOR;
    }

    /** The reply to a request that {@link #find} returned; empty if the reply was dropped. */
    public Optional<Bytes> replyTo(Bytes key) {
        return Optional.ofNullable(replies.get(key));
    }

    /**
     * Stores a request that {@link #find} did not know.
     *
     * @param reply empty if the reply is too long to store
     * @param memoryBytesMax the database's memory limit
     */
    public void keep(Bytes key, Request request, Bytes reply, long memoryBytesMax) {
        Bytes kept = key.copy();
        requests.put(kept, request);
        countRequest(kept, 1);
        if (!reply.isEmpty()) {
            replies.put(kept, reply.copy());
            countReply(reply, 1);
        }
        while (replyBytes > Math.min(BYTES_MAX, memoryBytesMax / REPLIES_DIVISOR)) {
            countReply(replies.pollFirstEntry().getValue(), -1);
        }
    }

    private void countRequest(Bytes key, int sign) {
        long bytes = sign * (OVERHEAD_BYTES + HeapBytes.array(key.length()));
        requestBytes += bytes;
        memory.add(bytes);
    }

    private void countReply(Bytes reply, int sign) {
        long bytes = sign * HeapBytes.array(reply.length());
        replyBytes += bytes;
        memory.add(bytes);
    }

    private void removeOldest() {
        Bytes key = requests.pollFirstEntry().getKey();
        countRequest(key, -1);
        Bytes reply = replies.remove(key);
        if (reply != null) {
            countReply(reply, -1);
        }
    }

    public long memoryBytes() {
        return requestBytes + replyBytes;
    }

    public boolean isEmpty() {
        return requests.isEmpty();
    }

    /** A point-in-time copy for later serialization; it shares the immutable keys and replies. */
    public Frozen frozen() {
        return frozenSince(Long.MIN_VALUE);
    }

    /** Like {@link #frozen}, but only the newest requests, back to the given time. */
    public Frozen frozenSince(long millis) {
        List<Kept> all = new ArrayList<>();
        for (Map.Entry<Bytes, Request> one : requests.reversed().entrySet()) {
            if (one.getValue().millis() < millis) {
                break;
            }
            all.add(new Kept(one.getKey(), one.getValue(), replies.getOrDefault(one.getKey(), Bytes.EMPTY)));
        }
        return new Frozen(all.reversed());
    }

    public void clear() {
        while (!requests.isEmpty()) {
            removeOldest();
        }
    }

    private record Kept(Bytes key, Request request, Bytes reply) {}

    /** A point-in-time copy of a database's requests. */
    public record Frozen(List<Kept> all) {
        /** Appends {@code count:varint (key:bytes content:i64 millis:i64 answer:bytes)*}. */
        public void writeTo(ByteWriter out) {
            out.varint(all.size());
            for (Kept one : all) {
                out.bytes(one.key);
                out.i64(one.request.content());
                out.i64(one.request.millis());
                out.bytes(one.reply);
            }
        }
    }

    /**
     * Adds the unknown requests among those that {@link Frozen#writeTo} wrote, shifting their times by
     * {@code shiftMillis}.
     */
    public void addFrom(ByteReader in, long shiftMillis) {
        for (int left = in.count(); left > 0; left--) {
            Bytes key = in.bytes();
            Request request = new Request(in.i64(), in.i64() + shiftMillis);
            Bytes reply = in.bytes();
            if (!requests.containsKey(key)) {
                keep(key, request, reply, Long.MAX_VALUE);
            }
        }
    }
}
