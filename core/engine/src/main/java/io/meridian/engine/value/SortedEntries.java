// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

import io.meridian.engine.Threshold;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A sorted list of immutable arrays, with O(log n) lookup by index or by predicate.
 *
 * <p>The arrays are stored in chunks. A Fenwick tree (Fenwick 1994) over the chunk lengths gives the number of entries
 * before a chunk. Copies of a long list share its chunks until they change.
 */
public final class SortedEntries {
    private static final Threshold CHUNK_MAX = new Threshold("sorted chunk entries", 256, 8);
    // Up to this many chunks are copied at once, which saves the flags and takes microseconds.
    private static final Threshold COPIED_CHUNKS_MAX = new Threshold("sorted chunks copied at once", 16, 1);
    // This object and its three arrays, sized for one chunk.
    private static final int OBJECT_BYTES = 40 + 3 * 24;
    // An empty chunk array, and the chunk's elements in the three arrays.
    private static final int CHUNK_BYTES = 16 + 3 * 5;

    private byte[][][] chunks;
    private int[] lengths;
    private int count;
    private int size;
    // sums[i] is the sum of the lengths of the chunks from i - lowestBit(i), inclusive, to i, exclusive.
    private int[] sums;
    // Whether each chunk may belong to a copy too, and must not be changed; null if none does.
    private boolean @Nullable [] isShared;
    private UndoLog.@Nullable Journal journal;

    /** @param sorted the entries in order; the outer array is copied */
    public SortedEntries(byte[][] sorted) {
        // An empty list may be a constant, whose initializer must not read a threshold.
        int each = sorted.length == 0 ? 1 : CHUNK_MAX.get() * 3 / 4;
        this.count = (sorted.length + each - 1) / each;
        this.chunks = new byte[Math.max(1, count)][][];
        this.lengths = new int[chunks.length];
        for (int i = 0; i < count; i++) {
            chunks[i] = Arrays.copyOfRange(sorted, i * each, Math.min(sorted.length, (i + 1) * each));
            lengths[i] = chunks[i].length;
        }
        this.size = sorted.length;
        this.sums = new int[0];
        sumUpFrom(0);
    }

    private SortedEntries(SortedEntries other) {
        this.count = other.count;
        this.chunks = new byte[Math.max(1, count)][][];
        if (count <= COPIED_CHUNKS_MAX.get()) {
            for (int i = 0; i < count; i++) {
                chunks[i] = Arrays.copyOf(other.chunks[i], other.lengths[i]);
            }
        } else {
            System.arraycopy(other.chunks, 0, chunks, 0, count);
            this.isShared = allShared(chunks.length);
            // The shared lock suffices: readers ignore the flags, and concurrent copies set the same ones.
            other.isShared = allShared(other.chunks.length);
        }
        this.lengths = Arrays.copyOf(other.lengths, chunks.length);
        this.size = other.size;
        this.sums = other.sums.clone();
    }

    private static boolean[] allShared(int length) {
        boolean[] flags = new boolean[length];
        Arrays.fill(flags, true);
        return flags;
    }

    /** A chunk's array, which is copied first if it is shared. */
    private byte[][] toChange(int chunk) {
        if (isShared != null && isShared[chunk]) {
            chunks[chunk] = chunks[chunk].clone();
            isShared[chunk] = false;
        }
        return chunks[chunk];
    }

    /** A shallow copy, which shares the entries. */
    public SortedEntries copy() {
        return new SortedEntries(this);
    }

    /** See {@link Value#checkpoint}. Returns false if the log has a checkpoint of this list already. */
    public boolean checkpoint(UndoLog log) {
        if (journal != null) {
            return false;
        }
        journal = log.journal(memoryBytes(size), this::restorer);
        log.onEnd(() -> journal = null);
        return true;
    }

    private Runnable restorer() {
        SortedEntries saved = copy();
        return () -> {
            chunks = saved.chunks;
            lengths = saved.lengths;
            count = saved.count;
            size = saved.size;
            sums = saved.sums;
            isShared = saved.isShared;
        };
    }

    public int size() {
        return size;
    }

    /** The heap bytes for this many entries at average chunk fill, excluding the entries themselves. */
    public static long memoryBytes(long size) {
        return OBJECT_BYTES + size * 11 / 2 + size / (CHUNK_MAX.standard() * 3 / 4) * CHUNK_BYTES;
    }

    public byte[] at(int index) {
        int chunk = chunkAt(index);
        return chunks[chunk][index - before(chunk)];
    }

    /** How many entries from an index on are known to equal those of a copy, because both share their chunk. */
    @SuppressWarnings("ReferenceEquality") // Only the same array proves that.
    int sharedFrom(int index, SortedEntries other, int otherIndex) {
        int chunk = chunkAt(index);
        int otherChunk = other.chunkAt(otherIndex);
        int at = index - before(chunk);
        return chunks[chunk] == other.chunks[otherChunk] && at == otherIndex - other.before(otherChunk)
                ? Math.min(lengths[chunk], other.lengths[otherChunk]) - at
                : 0;
    }

    /** The number of leading entries that satisfy a predicate, which must be false for all later entries. */
    public int countWhile(Predicate<byte[]> test) {
        int chunk = chunksWhile(test);
        return chunk == count ? size : before(chunk) + countWhile(chunks[chunk], lengths[chunk], test);
    }

    /**
     * The index of an array that is in this list. A scan of its chunk's references is cheaper than a binary search,
     * which misses the CPU cache at each entry.
     *
     * @param isBefore whether an entry sorts before it
     */
    public int indexOf(byte[] entry, Predicate<byte[]> isBefore) {
        int chunk = chunksWhile(isBefore);
        return before(chunk) + Objects.checkIndex(Arrays.asList(chunks[chunk]).indexOf(entry), lengths[chunk]);
    }

    private int chunksWhile(Predicate<byte[]> test) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (test.test(chunks[middle][lengths[middle] - 1])) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Like {@link #countWhile}, for a predicate that may not be monotonic.
     *
     * <p>It probes the same entries regardless of chunk boundaries, which differ between replicas.
     */
    public int countWhileNonMonotonic(Predicate<byte[]> test) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (test.test(at(middle))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static int countWhile(byte[][] chunk, int length, Predicate<byte[]> test) {
        int low = 0;
        int high = length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (test.test(chunk[middle])) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Visits entries from an index, upwards or downwards, until the visitor returns false. */
    public void visit(int from, boolean upwards, Predicate<byte[]> visitor) {
        if (from < 0 || from >= size) {
            return;
        }
        int chunk = chunkAt(from);
        int at = from - before(chunk);
        boolean more = true;
        while (more && chunk >= 0 && chunk < count) {
            more = visitor.test(chunks[chunk][at]);
            at += upwards ? 1 : -1;
            if (at == lengths[chunk]) {
                chunk++;
                at = 0;
            } else if (at < 0) {
                chunk--;
                at = chunk < 0 ? 0 : lengths[chunk] - 1;
            }
        }
    }

    /** Replaces an entry with one that sorts at the same index. */
    public void replace(int index, byte[] entry) {
        if (journal != null && journal.needsInverse(at(index).length)) {
            byte[] old = at(index);
            journal.add(() -> replace(index, old));
        }
        int chunk = chunkAt(index);
        toChange(chunk)[index - before(chunk)] = entry;
    }

    /** Inserts an entry before the entry that is now at this index. */
    public void insert(int index, byte[] entry) {
        if (journal != null && journal.needsInverse(0)) {
            journal.add(() -> remove(index, index + 1));
        }
        if (count == 0) {
            chunks[0] = new byte[][] {entry};
            lengths[0] = 1;
            count = 1;
            size = 1;
            sumUpFrom(0);
            return;
        }
        // At a chunk boundary, append to the earlier chunk.
        int chunk = index == 0 ? 0 : chunkAt(index - 1);
        int at = index - before(chunk);
        if (lengths[chunk] == CHUNK_MAX.get()) {
            // When appending, keep the old chunk nearly full.
            int left = index == size ? CHUNK_MAX.get() - 1 : CHUNK_MAX.get() / 2;
            split(chunk, left);
            if (at > left) {
                chunk++;
                at -= left;
            }
        }
        byte[][] entries = toChange(chunk);
        int length = lengths[chunk];
        if (length == entries.length) {
            entries = Arrays.copyOf(entries, Math.min(CHUNK_MAX.get(), length + (length >> 2) + 4));
            chunks[chunk] = entries;
        }
        System.arraycopy(entries, at, entries, at + 1, length - at);
        entries[at] = entry;
        grow(chunk, 1);
    }

    /** Removes the entries from an index, inclusive, to another, exclusive. */
    public void remove(int from, int to) {
        if (from >= to) {
            return;
        }
        if (journal != null) {
            recordRemoval(journal, from, to);
        }
        int first = chunkAt(from);
        int last = chunkAt(to - 1);
        int start = from - before(first);
        int end = to - before(last);
        if (first == last && end - start < lengths[first]) {
            removeRange(first, start, end);
            grow(first, start - end);
            return;
        }
        if (last == first + 1 && start > 0 && end < lengths[last]) {
            // No chunk becomes empty, so their list need not be rebuilt.
            removeRange(first, start, lengths[first]);
            grow(first, start - lengths[first]);
            removeRange(last, 0, end);
            grow(last, -end);
            return;
        }
        if (first != last) {
            removeRange(first, start, lengths[first]);
            lengths[first] = start;
        } else {
            lengths[first] = 0;
        }
        for (int i = first + 1; i < last; i++) {
            lengths[i] = 0;
        }
        if (first != last) {
            removeRange(last, 0, end);
            lengths[last] -= end;
        }
        size -= to - from;
        dropEmpty();
    }

    private void recordRemoval(UndoLog.Journal into, int from, int to) {
        List<byte[]> removed = new ArrayList<>();
        for (int index = from; index < to; index++) {
            byte[] old = at(index);
            if (!into.needsInverse(old.length)) {
                return;
            }
            removed.add(old);
        }
        into.add(() -> removed.reversed().forEach(old -> insert(from, old)));
    }

    private void removeRange(int chunk, int from, int to) {
        byte[][] entries = toChange(chunk);
        int length = lengths[chunk];
        System.arraycopy(entries, to, entries, from, length - to);
        int left = length - (to - from);
        if (left < entries.length / 2) {
            chunks[chunk] = Arrays.copyOf(entries, Math.max(left, 1));
        } else {
            // Fill unused elements with a live entry, so that removed entries can be garbage collected.
            Arrays.fill(entries, left, length, entries[0]);
        }
    }

    private void dropEmpty() {
        int kept = 0;
        for (int i = 0; i < count; i++) {
            if (lengths[i] > 0) {
                chunks[kept] = chunks[i];
                if (isShared != null) {
                    isShared[kept] = isShared[i];
                }
                lengths[kept++] = lengths[i];
            }
        }
        count = kept;
        int capacity = Math.max(1, kept + (kept >> 2));
        chunks = Arrays.copyOf(Arrays.copyOf(chunks, Math.max(1, kept)), capacity);
        lengths = Arrays.copyOf(lengths, capacity);
        isShared = isShared == null ? null : Arrays.copyOf(isShared, capacity);
        sumUpFrom(0);
    }

    private void split(int chunk, int left) {
        if (count == chunks.length) {
            int capacity = count + (count >> 2) + 1;
            chunks = Arrays.copyOf(chunks, capacity);
            lengths = Arrays.copyOf(lengths, capacity);
            isShared = isShared == null ? null : Arrays.copyOf(isShared, capacity);
        }
        if (isShared != null) {
            System.arraycopy(isShared, chunk + 1, isShared, chunk + 2, count - chunk - 1);
            Arrays.fill(isShared, chunk, chunk + 2, false);
        }
        System.arraycopy(chunks, chunk + 1, chunks, chunk + 2, count - chunk - 1);
        System.arraycopy(lengths, chunk + 1, lengths, chunk + 2, count - chunk - 1);
        byte[][] whole = chunks[chunk];
        chunks[chunk + 1] = Arrays.copyOfRange(whole, left, CHUNK_MAX.get());
        lengths[chunk + 1] = CHUNK_MAX.get() - left;
        chunks[chunk] = Arrays.copyOf(whole, left);
        lengths[chunk] = left;
        count++;
        sumUpFrom(chunk);
    }

    /** Recomputes the Fenwick sums that include this chunk or a later one. */
    private void sumUpFrom(int chunk) {
        if (sums.length <= chunks.length) {
            sums = Arrays.copyOf(sums, chunks.length + 1);
        }
        for (int i = chunk + 1; i <= count; i++) {
            int sum = lengths[i - 1];
            int start = i - Integer.lowestOneBit(i);
            for (int part = i - 1; part > start; part -= Integer.lowestOneBit(part)) {
                sum += sums[part];
            }
            sums[i] = sum;
        }
    }

    private void grow(int chunk, int by) {
        lengths[chunk] += by;
        size += by;
        for (int i = chunk + 1; i <= count; i += Integer.lowestOneBit(i)) {
            sums[i] += by;
        }
    }

    /** The number of entries in all earlier chunks. */
    private int before(int chunk) {
        int sum = 0;
        for (int i = chunk; i > 0; i -= Integer.lowestOneBit(i)) {
            sum += sums[i];
        }
        return sum;
    }

    /** The chunk that holds the entry at an index. */
    private int chunkAt(int index) {
        int chunk = 0;
        int rest = index;
        for (int step = Integer.highestOneBit(count); step > 0; step >>= 1) {
            if (chunk + step <= count && sums[chunk + step] <= rest) {
                chunk += step;
                rest -= sums[chunk];
            }
        }
        return chunk;
    }
}
