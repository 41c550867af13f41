// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.list;

import io.meridian.engine.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Packs elements into chunks, filling each as far as allowed. */
final class ChunkWriter {
    private final List<ListChunk> chunks = new ArrayList<>();
    // The elements of the chunk being built.
    private final byte[] open = new byte[ListChunk.BYTES_MAX.get()];
    private int openBytes;
    private int openCount;

    /** Appends an element. */
    void add(Bytes element) {
        int need = ListChunk.bytesFor(element);
        if (need > open.length) {
            share(ListChunk.of(element));
            return;
        }
        ensureSpace(need);
        ListChunk.write(open, openBytes, element);
        openBytes += need;
        openCount++;
    }

    /** Appends a copy of the {@code count} elements between two offsets of a chunk. */
    void copy(ListChunk chunk, int from, int to, int count) {
        if (to - from > open.length) {
            // A long element, which has a chunk to itself.
            share(chunk);
            return;
        }
        ensureSpace(to - from);
        System.arraycopy(chunk.array, from, open, openBytes, to - from);
        openBytes += to - from;
        openCount += count;
    }

    /** Appends a chunk without copying it. */
    void share(ListChunk chunk) {
        close();
        chunks.add(chunk);
    }

    /** Returns the finished chunks, none of which is empty. */
    ListChunk[] finish() {
        close();
        return chunks.toArray(ListChunk[]::new);
    }

    private void ensureSpace(int bytes) {
        if (openBytes + bytes > open.length) {
            close();
        }
    }

    private void close() {
        if (openCount > 0) {
            chunks.add(new ListChunk(Arrays.copyOf(open, openBytes), 0, openBytes, openCount));
            openBytes = 0;
            openCount = 0;
        }
    }
}
