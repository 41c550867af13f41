// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.list;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.rdb.ListpackWriter;
import io.meridian.engine.value.UndoLog;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueType;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * A list stored in chunks, so that both ends are cheap to change and the middle is reachable by index.
 *
 * <p>Chunks are immutable. The arrays of the first and last chunks may have spare capacity on their outer side. A push
 * writes only to bytes that were never written, so holders of the old chunk see no change. Returned bytes are
 * unaffected by later changes to the list. Indexes are 0-based.
 */
public final class ListValue implements Value {
    public static final ValueType TYPE = new ValueType(2, "list", ListValue::readFrom);

    // A push copies an end chunk that it cannot append to if the chunk is at most this size; otherwise it starts a new
    // chunk.
    private static final int COPIED_BYTES_MAX = 512;
    private static final int NOT_OWNED = -1;
    private static final int OBJECT_BYTES = 24;
    // Redis' list-max-listpack-size of -2.
    private static final int LISTPACK_BYTES_MAX = 8 * 1024;
    // A list larger than this cannot be a listpack: in the worst case, "127" takes 2 bytes in a listpack and 5 here.
    private static final int ENCODED_BYTES_MAX = 3 * LISTPACK_BYTES_MAX;

    private final ChunkDeque deque;
    // The lowest offset written in the first chunk's array; NOT_OURS if another list owns the spare capacity.
    private int headWritten = NOT_OWNED;
    // The end of the written part of the last chunk's array; NOT_OURS likewise.
    private int tailWritten = NOT_OWNED;

    public ListValue() {
        this(new ChunkDeque());
    }

    private ListValue(ChunkDeque deque) {
        this.deque = deque;
    }

    /** Creates a list from non-empty chunks, which may be shared with other lists. */
    static ListValue of(ListChunk[] chunks) {
        ChunkDeque deque = new ChunkDeque();
        deque.replaceAll(chunks);
        return new ListValue(deque);
    }

    ChunkDeque deque() {
        return deque;
    }

    @Override
    public long scanWorkUnits() {
        return workUnits(size());
    }

    public long size() {
        return deque.size();
    }

    /** Prepends a copy of an element. */
    public void pushFirst(Bytes element) {
        int need = ListChunk.bytesFor(element);
        if (!deque.isEmpty()) {
            ListChunk head = deque.first();
            boolean isOwned = head.from == headWritten;
            if (isOwned && head.from >= need) {
                ListChunk.write(head.array, head.from - need, element);
                deque.first(new ListChunk(head.array, head.from - need, head.to, head.count + 1));
                headWritten -= need;
                return;
            }
            if (isCopied(head, need, isOwned)) {
                ListChunk copy = head.withSpare(need + spareFor(head, need), 0);
                ListChunk.write(copy.array, copy.from - need, element);
                deque.first(new ListChunk(copy.array, copy.from - need, copy.to, copy.count + 1));
                ownFirst();
                return;
            }
        }
        byte[] array = new byte[freshBytes(need)];
        ListChunk.write(array, array.length - need, element);
        deque.addFirst(new ListChunk(array, array.length - need, array.length, 1));
        ownFirst();
    }

    /** Appends a copy of an element. */
    public void pushLast(Bytes element) {
        int need = ListChunk.bytesFor(element);
        if (!deque.isEmpty()) {
            ListChunk tail = deque.last();
            boolean isOwned = tail.to == tailWritten;
            if (isOwned && tail.array.length - tail.to >= need) {
                ListChunk.write(tail.array, tail.to, element);
                deque.last(new ListChunk(tail.array, tail.from, tail.to + need, tail.count + 1));
                tailWritten += need;
                return;
            }
            if (isCopied(tail, need, isOwned)) {
                ListChunk copy = tail.withSpare(0, need + spareFor(tail, need));
                ListChunk.write(copy.array, copy.to, element);
                deque.last(new ListChunk(copy.array, copy.from, copy.to + need, copy.count + 1));
                ownLast();
                return;
            }
        }
        byte[] array = new byte[freshBytes(need)];
        ListChunk.write(array, 0, element);
        deque.addLast(new ListChunk(array, 0, need, 1));
        ownLast();
    }

    /** Removes and returns the first element. The list must not be empty. */
    public Bytes popFirst() {
        ListChunk head = deque.first();
        Bytes element = head.elementAt(head.from);
        if (head.count == 1) {
            deque.removeFirst();
            headWritten = NOT_OWNED;
            disownIfEmpty();
            return element;
        }
        ListChunk rest = new ListChunk(head.array, head.next(head.from), head.to, head.count - 1);
        if (rest.isSparse()) {
            deque.first(rest.withSpare(0, 0));
            ownFirst();
        } else {
            deque.first(rest);
        }
        return element;
    }

    /** Removes and returns the last element. The list must not be empty. */
    public Bytes popLast() {
        ListChunk tail = deque.last();
        int start = tail.previous(tail.to);
        Bytes element = tail.elementAt(start);
        if (tail.count == 1) {
            deque.removeLast();
            tailWritten = NOT_OWNED;
            disownIfEmpty();
            return element;
        }
        ListChunk rest = new ListChunk(tail.array, tail.from, start, tail.count - 1);
        if (rest.isSparse()) {
            deque.last(rest.withSpare(0, 0));
            ownLast();
        } else {
            deque.last(rest);
        }
        return element;
    }

    /** The element at a valid index. */
    public Bytes get(long index) {
        int at = deque.chunkOf(index);
        ListChunk chunk = deque.chunk(at);
        return chunk.elementAt(chunk.offsetOf((int) (index - deque.start(at))));
    }

    /** Replaces the element at a valid index. */
    public void set(long index, Bytes element) {
        int at = deque.chunkOf(index);
        ListChunk chunk = deque.chunk(at);
        int inside = (int) (index - deque.start(at));
        int start = chunk.offsetOf(inside);
        put(at, inside, start, chunk.next(start), 1, element);
    }

    /** Inserts an element before an index; appends it if the index equals the size. */
    public void insert(long index, Bytes element) {
        if (index == 0) {
            pushFirst(element);
        } else if (index == size()) {
            pushLast(element);
        } else {
            int at = deque.chunkOf(index);
            int inside = (int) (index - deque.start(at));
            int start = deque.chunk(at).offsetOf(inside);
            put(at, inside, start, start, 0, element);
        }
    }

    /** Inserts copies of several elements before a valid index, at little more than the cost of one. */
    public void insertAll(long index, List<Bytes> elements) {
        int at = deque.chunkOf(index);
        ListChunk chunk = deque.chunk(at);
        int inside = (int) (index - deque.start(at));
        int start = chunk.offsetOf(inside);
        ChunkWriter writer = new ChunkWriter();
        writer.copy(chunk, chunk.from, start, inside);
        elements.forEach(writer::add);
        writer.copy(chunk, start, chunk.to, chunk.count - inside);
        byte[] headArray = deque.first().array;
        byte[] tailArray = deque.last().array;
        deque.replace(at, writer.finish());
        disownUnless(headArray, tailArray);
    }

    /** Removes the element at a valid index. */
    public void remove(long index) {
        if (index == 0) {
            var _ = popFirst();
            return;
        }
        int at = deque.chunkOf(index);
        ListChunk chunk = deque.chunk(at);
        int inside = (int) (index - deque.start(at));
        int start = chunk.offsetOf(inside);
        ListChunk left = chunk.slice(chunk.from, start, inside);
        ListChunk right = chunk.slice(chunk.next(start), chunk.to, chunk.count - inside - 1);
        byte[] headArray = deque.first().array;
        byte[] tailArray = deque.last().array;
        deque.replace(at, left.joined(right));
        disownUnless(headArray, tailArray);
    }

    /** Keeps only the elements in a half-open range within the list. */
    public void trim(long from, long to) {
        if (from >= to) {
            deque.clear();
            disown();
        } else {
            byte[] headArray = deque.first().array;
            byte[] tailArray = deque.last().array;
            int head = deque.chunkOf(from);
            int tail = deque.chunkOf(to - 1);
            int cutBefore = (int) (from - deque.start(head));
            int keptInTail = (int) (to - deque.start(tail));
            deque.keep(head, tail + 1);
            ListChunk last = deque.last();
            deque.last(last.slice(last.from, last.offsetOf(keptInTail), keptInTail));
            ListChunk first = deque.first();
            deque.first(first.slice(first.offsetOf(cutBefore), first.to, first.count - cutBefore));
            disownUnless(headArray, tailArray);
        }
    }

    /** A prepared removal: the list's new chunks, and the number of elements removed. */
    static final class Removal {
        private final ListChunk[] chunks;
        private final long count;

        private Removal(ListChunk[] chunks, long count) {
            this.chunks = chunks;
            this.count = count;
        }
    }

    /**
     * Prepares the removal of occurrences of an element, without changing the list.
     *
     * @param limit the maximum number to remove
     * @param fromLast whether to start at the tail
     */
    Removal removalOf(Bytes element, long limit, boolean fromLast) {
        int chunks = deque.count();
        ListChunk[] changed = new ListChunk[chunks];
        long removed = 0;
        for (int i = 0; i < chunks; i++) {
            int at = fromLast ? chunks - 1 - i : i;
            ListChunk chunk = deque.chunk(at);
            int found = removed == limit ? 0 : chunk.countOf(element);
            int toRemove = (int) Math.min(found, limit - removed);
            changed[at] = toRemove == 0 ? chunk : chunk.without(element, fromLast ? found - toRemove : 0, toRemove);
            removed += toRemove;
        }
        return new Removal(changed, removed);
    }

    /** Applies a removal that was prepared since the last change, and returns the number of removed elements. */
    long apply(Removal removal) {
        if (removal.count > 0) {
            byte[] headArray = deque.first().array;
            byte[] tailArray = deque.last().array;
            deque.replaceAll(removal.chunks);
            disownUnless(headArray, tailArray);
        }
        return removal.count;
    }

    /** Visits the elements in a half-open range within the list, until the visitor returns false. */
    public void forEach(long from, long to, Predicate<Bytes> visitor) {
        long left = to - from;
        if (left <= 0) {
            return;
        }
        int at = deque.chunkOf(from);
        ListChunk chunk = deque.chunk(at);
        int offset = chunk.offsetOf((int) (from - deque.start(at)));
        while (true) {
            for (; offset < chunk.to; offset = chunk.next(offset)) {
                if (!visitor.test(chunk.elementAt(offset)) || --left == 0) {
                    return;
                }
            }
            chunk = deque.chunk(++at);
            offset = chunk.from;
        }
    }

    /** The index of an element's first occurrence; -1 if there is none. */
    public long indexOf(Bytes element) {
        long[] found = {-1};
        search(element, 1, 1, Long.MAX_VALUE, index -> found[0] = index);
        return found[0];
    }

    /**
     * Finds occurrences of an element, in search order.
     *
     * @param rank the match to start with: 1 for the first, or -1 for the last and a search towards the head; never
     *     0
     * @param limit the maximum number of matches
     * @param maxCompared the maximum number of elements to compare
     * @param found receives the index of each match
     */
    public void search(Bytes element, long rank, long limit, long maxCompared, LongConsumer found) {
        Search search = new Search(element, Math.abs(rank), limit, maxCompared, found);
        int chunks = deque.count();
        for (int i = 0; i < chunks && !search.isDone(); i++) {
            if (rank > 0) {
                search.forward(deque.chunk(i), deque.start(i));
            } else {
                search.backward(deque.chunk(chunks - 1 - i), deque.start(chunks - 1 - i));
            }
        }
    }

    @Override
    public ValueType type() {
        return TYPE;
    }

    /** Reports listpack if Redis would still use one after pushing all elements in order, and quicklist otherwise. */
    @Override
    public String encodingName() {
        long[] remaining = {LISTPACK_BYTES_MAX - ListpackWriter.emptyBytes()};
        boolean[] fits = {mayBeListpack()};
        if (fits[0]) {
            forEach(0, size(), element -> {
                fits[0] = element.length() <= remaining[0];
                remaining[0] -= ListpackWriter.bytesFor(element);
                return fits[0];
            });
        }
        return fits[0] ? "listpack" : "quicklist";
    }

    @Override
    public long encodingWorkUnits() {
        return mayBeListpack() ? size() : 0;
    }

    private boolean mayBeListpack() {
        return deque.bytes() <= ENCODED_BYTES_MAX;
    }

    @Override
    public boolean isEmpty() {
        return deque.isEmpty();
    }

    @Override
    public ListValue frozen() {
        return new ListValue(deque.copy());
    }

    @Override
    public void checkpoint(UndoLog log) {
        log.add(() -> {
            headWritten = NOT_OWNED;
            tailWritten = NOT_OWNED;
        });
        deque.checkpoint(log);
    }

    @Override
    public long memoryBytes() {
        return OBJECT_BYTES + deque.memoryBytes();
    }

    /**
     * <pre>
     * list = elements:varint element:bytes*
     * </pre>
     */
    @Override
    public void writeTo(ByteWriter out) {
        out.varint(size());
        forEach(0, size(), element -> {
            out.bytes(element);
            return true;
        });
    }

    static ListValue readFrom(ByteReader in) {
        ListValue list = new ListValue();
        for (long left = in.varint(); left != 0; left--) {
            list.pushLast(in.bytes());
        }
        return list;
    }

    /** Throws if an invariant is violated; for tests. */
    void check() {
        deque.check();
    }

    /** The number of chunks; for tests. */
    int chunks() {
        return deque.count();
    }

    /** Replaces the zero or one elements between two offsets of a chunk with a new element. */
    private void put(int at, int inside, int start, int end, int removed, Bytes element) {
        ListChunk chunk = deque.chunk(at);
        int after = chunk.count - inside - removed;
        int need = ListChunk.bytesFor(element);
        byte[] headArray = deque.first().array;
        byte[] tailArray = deque.last().array;
        if (chunk.bytes() - (end - start) + need <= ListChunk.BYTES_MAX.get() || inside + after == 0) {
            deque.replace(at, chunk.spliced(start, end, removed, element));
        } else {
            ListChunk left = chunk.slice(chunk.from, start, inside);
            ListChunk right = chunk.slice(end, chunk.to, after);
            if (left.count > 0 && left.bytes() + need <= ListChunk.BYTES_MAX.get()) {
                deque.replace(at, left.spliced(left.to, left.to, 0, element), right);
            } else if (right.count > 0 && right.bytes() + need <= ListChunk.BYTES_MAX.get()) {
                deque.replace(at, left, right.spliced(right.from, right.from, 0, element));
            } else {
                deque.replace(at, left, ListChunk.of(element), right);
            }
        }
        disownUnless(headArray, tailArray);
    }

    /** The capacity of a new end chunk. It has room for more elements only in a list with several chunks. */
    private int freshBytes(int need) {
        return Math.max(need, deque.isEmpty() ? 0 : ListChunk.BYTES_MAX.get() / 4);
    }

    /** Whether a push copies the end chunk into a larger array instead of starting a new chunk. */
    private static boolean isCopied(ListChunk chunk, int need, boolean isOwned) {
        // An owned chunk is full at this point. It grows by half, so the copy is amortized over the pushes.
        return (isOwned || chunk.bytes() <= COPIED_BYTES_MAX) && chunk.bytes() + need <= ListChunk.BYTES_MAX.get();
    }

    private static int spareFor(ListChunk chunk, int need) {
        int used = chunk.bytes() + need;
        return Math.min(ListChunk.BYTES_MAX.get() - used, (used >> 1) + 16);
    }

    // Takes ownership of a new end array's spare capacity, on each side that is an end of the list.
    private void ownFirst() {
        headWritten = deque.first().from;
        if (deque.count() == 1) {
            tailWritten = deque.first().to;
        }
    }

    private void ownLast() {
        tailWritten = deque.last().to;
        if (deque.count() == 1) {
            headWritten = deque.last().from;
        }
    }

    private void disownIfEmpty() {
        if (deque.isEmpty()) {
            disown();
        }
    }

    // Keeps ownership of spare capacity only if the end array is unchanged; another list may own that of a different
    // array. Arrays are compared by identity on purpose.
    @SuppressWarnings("ReferenceEquality")
    private void disownUnless(byte[] headArray, byte[] tailArray) {
        if (deque.isEmpty() || deque.first().array != headArray) {
            headWritten = NOT_OWNED;
        }
        if (deque.isEmpty() || deque.last().array != tailArray) {
            tailWritten = NOT_OWNED;
        }
    }

    private void disown() {
        headWritten = NOT_OWNED;
        tailWritten = NOT_OWNED;
    }

    /** The state of a search across chunks. */
    private static final class Search {
        private final Bytes element;
        private final LongConsumer found;
        private long skips;
        private long matches;
        private long compares;

        Search(Bytes element, long rank, long limit, long maxCompared, LongConsumer found) {
            this.element = element;
            this.skips = rank - 1;
            this.matches = limit;
            this.compares = maxCompared;
            this.found = found;
        }

        boolean isDone() {
            return matches == 0 || compares == 0;
        }

        void forward(ListChunk chunk, long start) {
            long index = start;
            for (int at = chunk.from; at < chunk.to && !isDone(); at = chunk.next(at)) {
                compare(chunk, at, index++);
            }
        }

        void backward(ListChunk chunk, long start) {
            long index = start + chunk.count;
            for (int at = chunk.to; at > chunk.from && !isDone(); ) {
                at = chunk.previous(at);
                compare(chunk, at, --index);
            }
        }

        private void compare(ListChunk chunk, int at, long index) {
            compares--;
            if (chunk.hasElementAt(at, element)) {
                if (skips > 0) {
                    skips--;
                } else {
                    matches--;
                    found.accept(index);
                }
            }
        }
    }
}
