// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import io.meridian.edge.link.OriginRead;
import io.meridian.engine.Bytes;
import io.meridian.engine.ReplySize;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One cached read. It exists from the moment its fill is sent, so that invalidations reach it in flight. */
final class Entry {
    // Heap estimates: the entry with its key and nodes, one name in the key index, and one item of a reply.
    private static final int ENTRY_BYTES = 512;
    private static final int KEY_BYTES = 144;
    private static final int ITEM_BYTES = 48;

    private final ReadKey key;
    private final List<Bytes> keys;
    private final KeyIndex index;
    // Set once, before the store publishes the entry.
    private @Nullable OriginRead read;
    private int weight;
    private volatile boolean isDropped;
    // Only a hint for eviction, so races do no harm.
    private boolean wasHit;

    Entry(ReadKey key, List<Bytes> keys, KeyIndex index) {
        this.key = key;
        this.keys = keys;
        this.index = index;
    }

    ReadKey key() {
        return key;
    }

    List<Bytes> keys() {
        return keys;
    }

    KeyIndex index() {
        return index;
    }

    void fill(OriginRead filled) {
        long bytes = ENTRY_BYTES + key.byteCount() + ReplySize.of(filled.reply(), ITEM_BYTES, Integer.MAX_VALUE);
        for (Bytes name : keys) {
            bytes += KEY_BYTES + name.length();
        }
        bytes += filled.upperBound().heapBytes();
        bytes += filled.lowerBound().equals(filled.upperBound())
                ? 0
                : filled.lowerBound().heapBytes();
        read = filled;
        weight = Math.toIntExact(bytes);
    }

    OriginRead read() {
        return Objects.requireNonNull(read);
    }

    int weight() {
        return weight;
    }

    /** Whether the entry has not been invalidated, and its link still delivers invalidations. */
    boolean isValid() {
        return !isDropped && !index.isClosed();
    }

    void drop() {
        isDropped = true;
    }

    void markHit() {
        if (!wasHit) {
            wasHit = true;
        }
    }

    /** Whether the entry was hit since the last call. */
    boolean takeHitMark() {
        boolean was = wasHit;
        wasHit = false;
        return was;
    }
}
