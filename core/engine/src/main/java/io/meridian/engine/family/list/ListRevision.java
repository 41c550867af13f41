// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.list;

import io.meridian.engine.Bytes;

/**
 * Builds a modified copy of a list in one pass from head to tail, however many changes there are.
 *
 * <p>Unchanged chunks are shared with the old list, which is not modified.
 */
public final class ListRevision {
    private static final ListChunk END = new ListChunk(new byte[0], 0, 0, 0);

    private final ChunkDeque old;
    private final ChunkWriter writer = new ChunkWriter();
    // The position of the old list's next element: its chunk, its index in that chunk, and its offset.
    private int at;
    private ListChunk chunk;
    private int inside;
    private int offset;

    public ListRevision(ListValue list) {
        this.old = list.deque();
        this.chunk = old.isEmpty() ? END : old.first();
        this.offset = chunk.from;
    }

    /** Keeps the old elements up to an exclusive index, which must not exceed the old size. */
    public void keepTo(long index) {
        while (at < old.count() && index > old.start(at) + inside) {
            int kept = (int) Math.min(index - old.start(at) - inside, chunk.count - inside);
            if (kept == chunk.count) {
                writer.share(chunk);
                next(kept, chunk.to);
            } else {
                int from = offset;
                int to = from;
                for (int i = 0; i < kept; i++) {
                    to = chunk.next(to);
                }
                writer.copy(chunk, from, to, kept);
                next(kept, to);
            }
        }
    }

    /** Removes and returns the next old element, which must exist. */
    public Bytes take() {
        Bytes element = chunk.elementAt(offset);
        next(1, chunk.next(offset));
        return element;
    }

    /** Appends a copy of a new element. */
    public void add(Bytes element) {
        writer.add(element);
    }

    /** Appends the remaining old elements, and returns the new list. */
    public ListValue finish() {
        keepTo(old.size());
        return ListValue.of(writer.finish());
    }

    private void next(int elements, int to) {
        inside += elements;
        offset = to;
        if (inside == chunk.count) {
            at++;
            chunk = at < old.count() ? old.chunk(at) : END;
            inside = 0;
            offset = chunk.from;
        }
    }
}
