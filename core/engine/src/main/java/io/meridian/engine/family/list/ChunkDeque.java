// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.list;

import io.meridian.engine.value.HeapBytes;
import io.meridian.engine.value.UndoLog;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A list's chunks in order, with lookup by element index in O(log chunks).
 *
 * <p>A chunk's ordinal is the sequence number of its first element. Pushes and pops at either end do not renumber other
 * elements; at the head the numbers go negative. No chunk here is empty.
 */
final class ChunkDeque {
    // This object, its two arrays with one slot each, and one chunk without its elements.
    private static final int ROW_BYTES = 48 + 16 + 24 + 24 + HeapBytes.ARRAY_HEAD;
    private static final int SPARE_BELOW = 1024;
    // Each further chunk without its elements, and its slots in the two arrays with 25 % spare capacity.
    private static final int CHUNK_BYTES = 24 + HeapBytes.ARRAY_HEAD + 15;

    // Fills unused array slots, so that removed chunks can be garbage collected.
    private static final ListChunk NONE = new ListChunk(new byte[0], 0, 0, 0);

    private ListChunk[] chunks;
    private long[] ordinals;
    private int head;
    private int tail;
    private long endOrdinal;
    // The encoded size of all elements.
    private long bytes;
    // The array overhead of long elements, each of which has a chunk to itself.
    private long longElementsBytes;
    private UndoLog.@Nullable Journal journal;

    ChunkDeque() {
        this.chunks = new ListChunk[] {NONE};
        this.ordinals = new long[1];
    }

    private ChunkDeque(ChunkDeque other) {
        this.chunks = Arrays.copyOfRange(other.chunks, other.head, Math.max(other.tail, other.head + 1));
        this.ordinals = Arrays.copyOfRange(other.ordinals, other.head, Math.max(other.tail, other.head + 1));
        this.tail = other.tail - other.head;
        this.endOrdinal = other.endOrdinal;
        this.bytes = other.bytes;
        this.longElementsBytes = other.longElementsBytes;
    }

    /** A copy that shares the chunks. */
    ChunkDeque copy() {
        return new ChunkDeque(this);
    }

    /** See {@link io.meridian.engine.value.Value#checkpoint}. */
    void checkpoint(UndoLog log) {
        if (journal == null) {
            journal = log.journal(bytes, this::restorer);
            log.onEnd(() -> journal = null);
        }
    }

    private Runnable restorer() {
        ChunkDeque saved = copy();
        return () -> {
            chunks = saved.chunks;
            ordinals = saved.ordinals;
            head = saved.head;
            tail = saved.tail;
            endOrdinal = saved.endOrdinal;
            bytes = saved.bytes;
            longElementsBytes = saved.longElementsBytes;
        };
    }

    boolean isEmpty() {
        return head == tail;
    }

    /** The number of elements. */
    long size() {
        return isEmpty() ? 0 : endOrdinal - ordinals[head];
    }

    /** The encoded size of all elements. */
    long bytes() {
        return bytes;
    }

    /** The heap size of this object and its chunks, assuming that all chunks of short elements are full. */
    long memoryBytes() {
        // The chunks at the ends have spare capacity for pushes.
        long spare = Math.min(bytes, SPARE_BELOW) / 4 + 16;
        return ROW_BYTES + bytes + spare + longElementsBytes + bytes / ListChunk.BYTES_MAX.standard() * CHUNK_BYTES;
    }

    /** The number of chunks. */
    int count() {
        return tail - head;
    }

    ListChunk chunk(int at) {
        Objects.checkIndex(at, tail - head);
        return chunks[head + at];
    }

    /** The index of a chunk's first element. */
    long start(int at) {
        return ordinals[head + at] - ordinals[head];
    }

    ListChunk first() {
        return chunk(0);
    }

    ListChunk last() {
        return chunk(count() - 1);
    }

    /** The chunk that holds the element at an index. */
    int chunkOf(long index) {
        Objects.checkIndex(index, size());
        long ordinal = ordinals[head] + index;
        // Most commands access an end of the list.
        if (ordinal >= ordinals[tail - 1]) {
            return tail - 1 - head;
        }
        int found = Arrays.binarySearch(ordinals, head, tail, ordinal);
        return (found >= 0 ? found : -found - 2) - head;
    }

    /** Replaces the first chunk with one whose head has changed. */
    void first(ListChunk chunk) {
        ListChunk old = chunks[head];
        if (journal != null && journal.needsInverse(old.bytes())) {
            journal.add(() -> first(old));
        }
        chunks[head] = chunk;
        ordinals[head] += old.count - chunk.count;
        discount(old);
        count(chunk);
    }

    /** Replaces the last chunk with one whose tail has changed. */
    void last(ListChunk chunk) {
        ListChunk old = chunks[tail - 1];
        if (journal != null && journal.needsInverse(old.bytes())) {
            journal.add(() -> last(old));
        }
        chunks[tail - 1] = chunk;
        endOrdinal += chunk.count - old.count;
        discount(old);
        count(chunk);
    }

    void addFirst(ListChunk chunk) {
        if (journal != null && journal.needsInverse(0)) {
            journal.add(this::removeFirst);
        }
        if (head == 0) {
            grow(true);
        }
        long ordinal = (isEmpty() ? endOrdinal : ordinals[head]) - chunk.count;
        head--;
        chunks[head] = chunk;
        ordinals[head] = ordinal;
        count(chunk);
    }

    void addLast(ListChunk chunk) {
        if (journal != null && journal.needsInverse(0)) {
            journal.add(this::removeLast);
        }
        if (tail == chunks.length) {
            grow(false);
        }
        chunks[tail] = chunk;
        ordinals[tail] = endOrdinal;
        tail++;
        endOrdinal += chunk.count;
        count(chunk);
    }

    void removeFirst() {
        if (journal != null && journal.needsInverse(first().bytes())) {
            ListChunk old = first();
            journal.add(() -> addFirst(old));
        }
        discount(first());
        chunks[head++] = NONE;
        shrink();
    }

    void removeLast() {
        if (journal != null && journal.needsInverse(last().bytes())) {
            ListChunk old = last();
            journal.add(() -> addLast(old));
        }
        discount(last());
        tail--;
        endOrdinal = ordinals[tail];
        chunks[tail] = NONE;
        shrink();
    }

    void clear() {
        keep(0, 0);
    }

    /** Keeps only the chunks in a half-open range. */
    void keep(int from, int to) {
        if (journal != null && journal.needsInverse(bytesOf(0, from) + bytesOf(to, count()))) {
            ListChunk[] front = Arrays.copyOfRange(chunks, head, head + from);
            ListChunk[] back = Arrays.copyOfRange(chunks, head + to, tail);
            journal.add(() -> {
                Arrays.asList(front).reversed().forEach(this::addFirst);
                Arrays.asList(back).forEach(this::addLast);
            });
        }
        drop(0, from);
        drop(to, count());
        if (head + to < tail) {
            endOrdinal = ordinals[head + to];
            tail = head + to;
        }
        head += from;
        shrink();
    }

    private long bytesOf(int from, int to) {
        long sum = 0;
        for (int i = head + from; i < head + to; i++) {
            sum += chunks[i].bytes();
        }
        return sum;
    }

    private void drop(int from, int to) {
        for (int i = head + from; i < head + to; i++) {
            discount(chunks[i]);
            chunks[i] = NONE;
        }
    }

    /**
     * Replaces one chunk with several, which may be empty. If it was split or has halved, small neighbours are merged.
     */
    void replace(int at, ListChunk... by) {
        boolean isAsLarge = by.length == 1
                && Integer.highestOneBit(by[0].bytes())
                        >= Integer.highestOneBit(chunk(at).bytes());
        if (isAsLarge) {
            splice(at, at + 1, by, 1);
            return;
        }
        int from = Math.max(0, at - 1);
        int to = Math.min(count(), at + 2);
        ListChunk[] all = new ListChunk[to - from - 1 + by.length];
        System.arraycopy(chunks, head + from, all, 0, at - from);
        System.arraycopy(by, 0, all, at - from, by.length);
        System.arraycopy(chunks, head + at + 1, all, at - from + by.length, to - at - 1);
        splice(from, to, all, merged(all));
        shrink();
    }

    /** Replaces a half-open range of chunks with the first {@code length} chunks of an array. */
    private void splice(int from, int to, ListChunk[] by, int length) {
        if (journal != null && length == 0) {
            // The inverse would have no chunk to replace.
            journal.copy();
        } else if (journal != null && journal.needsInverse(bytesOf(from, to))) {
            ListChunk[] old = Arrays.copyOfRange(chunks, head + from, head + to);
            journal.add(() -> splice(from, from + length, old, old.length));
        }
        long ordinal = ordinals[head + from];
        long grown = 0;
        for (int i = head + from; i < head + to; i++) {
            discount(chunks[i]);
            grown -= chunks[i].count;
        }
        int more = length - (to - from);
        if (tail + more > chunks.length) {
            // Leave some of the new capacity at the head, for pushes there.
            move(count() + more + Math.max(2, count() >> 1), Math.max(0, count() >> 3));
        }
        if (more != 0) {
            System.arraycopy(chunks, head + to, chunks, head + to + more, tail - head - to);
            System.arraycopy(ordinals, head + to, ordinals, head + to + more, tail - head - to);
            Arrays.fill(chunks, Math.min(tail, tail + more), tail, NONE);
            tail += more;
        }
        for (int i = 0; i < length; i++) {
            chunks[head + from + i] = by[i];
            ordinals[head + from + i] = ordinal;
            ordinal += by[i].count;
            grown += by[i].count;
            count(by[i]);
        }
        for (int i = head + from + length; grown != 0 && i < tail; i++) {
            ordinals[i] += grown;
        }
        endOrdinal += grown;
    }

    /** Drops empty chunks and merges small neighbours. Returns the number of chunks left at the start of the array. */
    private static int merged(ListChunk[] all) {
        int count = 0;
        for (ListChunk chunk : all) {
            if (count > 0 && all[count - 1].bytes() + chunk.bytes() <= ListChunk.BYTES_MAX.get() / 2) {
                all[count - 1] = all[count - 1].joined(chunk);
            } else if (chunk.count > 0) {
                all[count++] = chunk;
            }
        }
        return count;
    }

    /** Replaces all chunks; some of the new ones may be empty. Takes ownership of the array. */
    void replaceAll(ListChunk[] all) {
        if (journal != null) {
            journal.copy();
        }
        int count = merged(all);
        ListChunk[] kept = all.length == 0 ? new ListChunk[1] : all;
        Arrays.fill(kept, count, kept.length, NONE);
        chunks = kept;
        ordinals = new long[kept.length];
        head = 0;
        tail = count;
        endOrdinal = 0;
        bytes = 0;
        longElementsBytes = 0;
        for (int i = 0; i < count; i++) {
            ordinals[i] = endOrdinal;
            endOrdinal += kept[i].count;
            count(kept[i]);
        }
    }

    /** Throws if an invariant is violated; for tests. */
    void check() {
        long elements = 0;
        long total = 0;
        for (int i = 0; i < count(); i++) {
            ListChunk chunk = chunk(i);
            int seen = 0;
            for (int at = chunk.from; at < chunk.to; at = chunk.next(at)) {
                if (chunk.previous(chunk.next(at)) != at) {
                    throw new IllegalStateException("broken back link to offset " + at + " in chunk " + i);
                }
                seen++;
            }
            boolean isValid = seen == chunk.count && seen > 0 && start(i) == elements;
            if (!isValid || (chunk.bytes() > ListChunk.BYTES_MAX.get() && seen > 1)) {
                throw new IllegalStateException("chunk " + i + " has " + seen + " elements from " + start(i));
            }
            elements += seen;
            total += chunk.bytes();
        }
        if (elements != size() || total != bytes) {
            throw new IllegalStateException(elements + " elements of " + total + " bytes, not " + size());
        }
    }

    private void count(ListChunk chunk) {
        bytes += chunk.bytes();
        longElementsBytes += overheadBytes(chunk);
    }

    private void discount(ListChunk chunk) {
        bytes -= chunk.bytes();
        longElementsBytes -= overheadBytes(chunk);
    }

    /**
     * The array overhead of a long element. Chunks of short elements count as zero, because their number depends on the
     * list's history.
     */
    private static long overheadBytes(ListChunk chunk) {
        int length = chunk.bytes();
        return length > ListChunk.BYTES_MAX.standard() ? HeapBytes.array(length) - length : 0;
    }

    // Grows the arrays by half, with most of the new capacity at the end that needs it.
    private void grow(boolean atHead) {
        int count = count();
        int spare = Math.max(2, count >> 1);
        move(count + spare, atHead ? spare - (spare >> 2) : spare >> 2);
    }

    private void shrink() {
        if (count() < chunks.length >> 2 && chunks.length > 8) {
            move(count() * 2 + 2, (count() + 2) / 2);
        }
    }

    private void move(int length, int to) {
        ListChunk[] moved = new ListChunk[length];
        long[] movedOrdinals = new long[length];
        int count = count();
        Arrays.fill(moved, NONE);
        System.arraycopy(chunks, head, moved, to, count);
        System.arraycopy(ordinals, head, movedOrdinals, to, count);
        chunks = moved;
        ordinals = movedOrdinals;
        head = to;
        tail = to + count;
    }
}
