// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import static io.meridian.engine.packed.Slabs.NO_ADDRESS;

import io.meridian.engine.Bytes;
import io.meridian.engine.Threshold;
import io.meridian.engine.packed.Slabs;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The slots that have an expiry, sorted by (expiry, key): a sorted array of sorted chunks.
 *
 * <p>Each index has its own function for a slot's expiry, whose result must not change while the slot is indexed.
 * Methods take a slot together with its address in the slabs, if it has one.
 */
final class ExpiryIndex {
    private static final int CHUNK_MIN = 8;
    private static final Threshold CHUNK_MAX = new Threshold("expiry chunk keys", 256, 16);

    private final ToLongFunction<Object> expiryOf;
    private final Slabs slabs;
    private Chunk[] chunks;
    // The first expiry of each chunk, so that the search for a chunk reads one array instead of two objects per step.
    private long[] firstExpiries = new long[1];
    private int chunkCount = 1;
    private long size;
    // The sum of all expiries, split into upper and lower 32 bits because one long would overflow.
    private long sumHigh;
    private long sumLow;

    /** Sorted slots with their expiries in a parallel array, so that a search reads few keys. */
    static class Run extends SlotArray {
        long[] expiries;

        private Run(Slabs slabs, int length) {
            super(slabs, length);
            this.expiries = new long[length];
        }

        /**
         * Creates a run from some of these slots.
         *
         * @param order from {@link #orderOf}
         * @param addressOf the address of the slot at a position
         */
        static Run of(
                ToLongFunction<Object> expiryOf, Slabs slabs, int[] order, IntUnaryOperator addressOf, Object[] slots) {
            Run run = new Run(slabs, order.length);
            for (int i = 0; i < order.length; i++) {
                run.expiries[i] = expiryOf.applyAsLong(slots[order[i]]);
                run.set(i, addressOf.applyAsInt(order[i]), slots[order[i]]);
            }
            return run;
        }

        private Run mergedWith(Run other) {
            Run merged = new Run(slabs, length() + other.length());
            int left = 0;
            int right = 0;
            for (int i = 0; i < merged.length(); i++) {
                boolean takesLeft = right == other.length() || (left < length() && isBefore(left, other, right));
                Run from = takesLeft ? this : other;
                int at = takesLeft ? left++ : right++;
                merged.expiries[i] = from.expiries[at];
                merged.set(i, from.addressAt(at), from.objectAt(at));
            }
            return merged;
        }

        private boolean isBefore(int position, Run other, int otherPosition) {
            long expiry = other.expiries[otherPosition];
            return expiries[position] == expiry
                    ? compareAt(position, expiry, other.peekKeyAt(otherPosition)) < 0
                    : expiries[position] < expiry;
        }

        final int compareAt(int position, long expiry, Bytes key) {
            int order = Long.compare(expiries[position], expiry);
            return order != 0 ? order : peekKeyAt(position).compareTo(key);
        }

        final void copy(int from, Run target, int to, int count) {
            System.arraycopy(expiries, from, target.expiries, to, count);
            copySlots(from, target, to, count);
        }
    }

    /** A run with free positions at its end. */
    private static final class Chunk extends Run {
        int count;

        Chunk(Slabs slabs, int length) {
            super(slabs, length);
        }

        void insert(int position, long expiry, int address, Object slot) {
            if (count == length()) {
                resize(Math.min(CHUNK_MAX.get(), count * 2));
            }
            copy(position, this, position + 1, count - position);
            expiries[position] = expiry;
            set(position, address, slot);
            count++;
        }

        void remove(int position) {
            copy(position + 1, this, position, count - position - 1);
            count--;
            clear(count, count + 1);
            if (length() > CHUNK_MIN && count < length() * 5 / 8) {
                resize(Math.max(CHUNK_MIN, count + count / 8));
            }
        }

        private void resize(int length) {
            expiries = Arrays.copyOf(expiries, length);
            setLength(length);
        }

        /** Moves the slots from a position onward to the end of another chunk. */
        void moveTo(Chunk target, int from) {
            int moved = count - from;
            if (target.length() < target.count + moved) {
                target.resize(Math.min(CHUNK_MAX.get(), (target.count + moved) * 5 / 4));
            }
            copy(from, target, target.count, moved);
            clear(from, count);
            target.count += moved;
            count = from;
        }
    }

    /** Creates an empty index; {@link KeyspaceView#NEVER} means no expiry. */
    ExpiryIndex(ToLongFunction<Object> expiryOf, Slabs slabs) {
        this.expiryOf = expiryOf;
        this.slabs = slabs;
        this.chunks = new Chunk[] {new Chunk(slabs, CHUNK_MIN)};
    }

    /** Builds an index by merging these runs, which are released as they are merged. None may be empty. */
    ExpiryIndex(ToLongFunction<Object> expiryOf, Slabs slabs, Queue<Run> runs) {
        this(expiryOf, slabs);
        while (runs.size() > 1) {
            runs.add(runs.remove().mergedWith(runs.remove()));
        }
        if (runs.isEmpty()) {
            return;
        }
        Run all = runs.remove();
        size = all.length();
        for (long expiry : all.expiries) {
            addToSum(expiry, 1);
        }
        chunkCount = (all.length() + chunkFill() - 1) / chunkFill();
        chunks = new Chunk[chunkCount];
        firstExpiries = new long[chunkCount];
        for (int i = 0; i < chunkCount; i++) {
            int from = i * chunkFill();
            int to = Math.min(from + chunkFill(), all.length());
            chunks[i] = new Chunk(slabs, to - from);
            all.copy(from, chunks[i], 0, to - from);
            chunks[i].count = to - from;
            firstExpiries[i] = all.expiries[from];
        }
    }

    /** The positions of the slots that have an expiry, in the order of an index. */
    static int[] orderOf(Object[] slots, ToLongFunction<Object> expiryOf) {
        return IntStream.range(0, slots.length)
                .filter(i -> expiryOf.applyAsLong(slots[i]) != KeyspaceView.NEVER)
                .boxed()
                .sorted(Comparator.<Integer>comparingLong(i -> expiryOf.applyAsLong(slots[i]))
                        .thenComparing((left, right) -> Slot.compareKeys(slots[left], slots[right])))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    long size() {
        return size;
    }

    private void addToSum(long expiry, int sign) {
        sumHigh += sign * (expiry >> Integer.SIZE);
        sumLow += sign * (expiry & 0xFFFF_FFFFL);
    }

    /** The mean TTL of all slots, or 0 if there are none. Reads only counters. */
    long meanTtlMillis(long nowMillis) {
        long count = size;
        double mean = (Math.scalb((double) sumHigh, Integer.SIZE) + sumLow) / Math.max(1, count);
        return count == 0 ? 0 : Math.max(0, Math.round(mean - nowMillis));
    }

    /** The slot that expires first, or null if the index is empty. */
    @Nullable
    Object first() {
        return size == 0 ? null : chunks[0].slotAt(0);
    }

    /** Visits up to {@code count} slots that expire first, in order. */
    void first(int count, Consumer<Object> to) {
        int left = count;
        for (int i = 0; i < chunkCount && left > 0; i++) {
            Chunk chunk = chunks[i];
            for (int position = 0; position < chunk.count && left > 0; position++) {
                to.accept(chunk.slotAt(position));
                left--;
            }
        }
    }

    /** Visits about {@code count} distinct random slots, spread across the whole index. */
    void sample(int count, long random, Consumer<Object> to) {
        int taken = Math.min(count, chunkCount);
        int ofEach = taken == 0 ? 0 : Math.ceilDiv(count, taken);
        long start = Long.remainderUnsigned(random, chunkCount);
        for (long i = 0; i < taken; i++) {
            Chunk chunk = chunks[(int) ((start + i * chunkCount / taken) % chunkCount)];
            int perChunk = Math.min(ofEach, chunk.count);
            long first = Long.remainderUnsigned(random + i, Math.max(1, chunk.count));
            for (long j = 0; j < perChunk; j++) {
                to.accept(chunk.slotAt((int) ((first + j * chunk.count / perChunk) % chunk.count)));
            }
        }
    }

    /** The earliest expiry, or {@link KeyspaceView#NEVER} if the index is empty. */
    long firstExpiry() {
        return size == 0 ? KeyspaceView.NEVER : chunks[0].expiries[0];
    }

    /** Adds a slot, unless it has no expiry. */
    void add(int address, Object slot) {
        long expiry = expiryOf.applyAsLong(slot);
        if (expiry == KeyspaceView.NEVER) {
            return;
        }
        Bytes key = Slot.key(slot);
        int at = chunkOf(expiry, key);
        Chunk chunk = chunks[at];
        if (chunk.count == CHUNK_MAX.get()) {
            // Keys often expire in insertion order, so an append starts a new chunk and leaves the old one full.
            boolean atTheEnd = at == chunkCount - 1 && position(chunk, expiry, key) == CHUNK_MAX.get();
            Chunk next = new Chunk(slabs, CHUNK_MIN);
            chunk.moveTo(next, atTheEnd ? CHUNK_MAX.get() : CHUNK_MAX.get() / 2);
            insertChunk(at + 1, next);
            if (atTheEnd || next.compareAt(0, expiry, key) <= 0) {
                chunk = next;
                at++;
            }
        }
        chunk.insert(position(chunk, expiry, key), expiry, address, slot);
        firstExpiries[at] = chunk.expiries[0];
        size++;
        addToSum(expiry, 1);
    }

    /** Replaces a key's old slot with its new one. Either may have no expiry, and is then not indexed. */
    void replace(int oldAddress, Object old, int address, Object slot) {
        long expiry = expiryOf.applyAsLong(slot);
        if (expiry != expiryOf.applyAsLong(old)) {
            remove(oldAddress, old);
            add(address, slot);
        } else if (expiry != KeyspaceView.NEVER && (address != oldAddress || address == NO_ADDRESS)) {
            // Counters with a TTL are overwritten all the time, so replace in place.
            Chunk chunk = chunks[chunkOf(expiry, Slot.key(old))];
            chunk.set(positionOf(chunk, expiry, oldAddress, old), address, slot);
        }
    }

    /** Records that a key, which may have no expiry, has moved within the slabs. */
    void relocate(long expiry, Bytes key, int from, int to) {
        if (expiry != KeyspaceView.NEVER) {
            Chunk chunk = chunks[chunkOf(expiry, key)];
            chunk.set(positionOf(chunk, expiry, from, null), to, null);
        }
    }

    /**
     * A slot's position in its chunk.
     *
     * <p>Many slots may have the same expiry. Scanning their addresses is cheaper than a binary search on their keys,
     * which are scattered over the heap.
     */
    // Compares references: another slot with the same key would be a stale one.
    @SuppressWarnings("ReferenceEquality")
    private static int positionOf(Chunk chunk, long expiry, int address, @Nullable Object slot) {
        int low = 0;
        int high = chunk.count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (chunk.expiries[middle] < expiry) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        for (int position = low; position < chunk.count && chunk.expiries[position] == expiry; position++) {
            if (address == NO_ADDRESS ? chunk.objectAt(position) == slot : chunk.addressAt(position) == address) {
                return position;
            }
        }
        throw new IllegalStateException("a key with an expiry is not in the index");
    }

    /** Removes a slot, unless it has no expiry; throws IllegalStateException if it is not indexed. */
    void remove(int address, Object slot) {
        long expiry = expiryOf.applyAsLong(slot);
        if (expiry == KeyspaceView.NEVER) {
            return;
        }
        int at = chunkOf(expiry, Slot.key(slot));
        Chunk chunk = chunks[at];
        chunk.remove(positionOf(chunk, expiry, address, slot));
        firstExpiries[at] = chunk.expiries[0];
        size--;
        addToSum(expiry, -1);
        if (chunk.count < CHUNK_MAX.get() / 2) {
            shrink(at);
        }
    }

    /** The fill level of bulk-loaded chunks, which leaves space for inserts. */
    private static int chunkFill() {
        return CHUNK_MAX.get() * 3 / 4;
    }

    /** Merges a small chunk with a small neighbour, because memory accounting assumes well-filled chunks. */
    private void shrink(int at) {
        if (chunks[at].count == 0 && chunkCount > 1) {
            removeChunk(at);
        } else if (at + 1 < chunkCount && chunks[at].count + chunks[at + 1].count <= chunkFill()) {
            chunks[at + 1].moveTo(chunks[at], 0);
            removeChunk(at + 1);
        } else if (at > 0 && chunks[at].count + chunks[at - 1].count <= chunkFill()) {
            chunks[at].moveTo(chunks[at - 1], 0);
            removeChunk(at);
        }
    }

    private void insertChunk(int at, Chunk chunk) {
        if (chunkCount == chunks.length) {
            chunks = Arrays.copyOf(chunks, chunkCount * 2);
            firstExpiries = Arrays.copyOf(firstExpiries, chunkCount * 2);
        }
        System.arraycopy(chunks, at, chunks, at + 1, chunkCount - at);
        System.arraycopy(firstExpiries, at, firstExpiries, at + 1, chunkCount - at);
        chunks[at] = chunk;
        firstExpiries[at] = chunk.expiries[0];
        chunkCount++;
    }

    // Elements beyond the count are never read.
    @SuppressWarnings("NullAway")
    private void removeChunk(int at) {
        System.arraycopy(chunks, at + 1, chunks, at, chunkCount - at - 1);
        System.arraycopy(firstExpiries, at + 1, firstExpiries, at, chunkCount - at - 1);
        chunks[--chunkCount] = null;
    }

    /** The last chunk that starts at or before this key, or the first chunk if there is none. */
    private int chunkOf(long expiry, Bytes key) {
        int low = 0;
        int high = chunkCount - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            long first = firstExpiries[middle];
            if (first < expiry || (first == expiry && chunks[middle].compareAt(0, expiry, key) <= 0)) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** The first position in the chunk that does not sort before this key. */
    private static int position(Chunk chunk, long expiry, Bytes key) {
        int low = 0;
        int high = chunk.count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (chunk.compareAt(middle, expiry, key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
