// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.Bytes;
import io.meridian.engine.value.HeapBytes;
import io.meridian.engine.value.SortedEntries;
import io.meridian.engine.value.UndoLog;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiConsumer;

/** An idempotent producer, with the idempotent IDs of the entries that it added recently. */
final class Producer {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    // An entry is stored as one array: its stream ID, followed by its idempotent ID.
    private static final int IDEMPOTENT_ID = 16;
    // This object, its name, and its nodes in the two producer indexes.
    private static final int OBJECT_BYTES = 24 + 24 + 2 * 32;

    final Bytes name;
    private final SortedEntries byId;
    private final SortedEntries byIdempotentId;

    /** @param name becomes owned by this producer */
    Producer(Bytes name) {
        this(name, new SortedEntries(new byte[0][]), new SortedEntries(new byte[0][]));
    }

    private Producer(Bytes name, SortedEntries byId, SortedEntries byIdempotentId) {
        this.name = name;
        this.byId = byId;
        this.byIdempotentId = byIdempotentId;
    }

    private static byte[] of(StreamId id, Bytes idempotentId) {
        byte[] entry = new byte[IDEMPOTENT_ID + idempotentId.length()];
        LONG.set(entry, 0, id.millis());
        LONG.set(entry, Long.BYTES, id.number());
        idempotentId.copyTo(entry, IDEMPOTENT_ID);
        return entry;
    }

    private static StreamId id(byte[] entry) {
        return new StreamId((long) LONG.get(entry, 0), (long) LONG.get(entry, Long.BYTES));
    }

    private static int compareIdempotentIds(byte[] one, byte[] other) {
        return Arrays.compareUnsigned(one, IDEMPOTENT_ID, one.length, other, IDEMPOTENT_ID, other.length);
    }

    int size() {
        return byId.size();
    }

    /** The highest stream ID among its entries. It must have at least one. */
    StreamId newest() {
        return id(byId.at(byId.size() - 1));
    }

    /** The number of its entries whose stream IDs are at or before this time. */
    int addedUpTo(long millis) {
        return byId.countWhile(entry -> Long.compareUnsigned(id(entry).millis(), millis) <= 0);
    }

    /** The stream ID of the entry with this idempotent ID. */
    Optional<StreamId> find(Bytes idempotentId) {
        byte[] sought = of(StreamId.ZERO, idempotentId);
        int rank = rankByIdempotentId(sought);
        return rank < byIdempotentId.size() && compareIdempotentIds(byIdempotentId.at(rank), sought) == 0
                ? Optional.of(id(byIdempotentId.at(rank)))
                : Optional.empty();
    }

    /** Adds an entry, whose idempotent ID must be new. */
    void add(StreamId id, Bytes idempotentId) {
        byte[] entry = of(id, idempotentId);
        byId.insert(byId.countWhile(other -> Arrays.compareUnsigned(other, entry) < 0), entry);
        byIdempotentId.insert(rankByIdempotentId(entry), entry);
    }

    /** Removes its oldest entries by stream ID, and returns the bytes freed. */
    long removeOldest(int count) {
        long bytes = 0;
        for (int i = 0; i < count; i++) {
            byte[] entry = byId.at(i);
            int rank = rankByIdempotentId(entry);
            byIdempotentId.remove(rank, rank + 1);
            bytes += entryBytes(entry.length - IDEMPOTENT_ID);
        }
        byId.remove(0, count);
        return bytes;
    }

    private int rankByIdempotentId(byte[] entry) {
        return byIdempotentId.countWhile(other -> compareIdempotentIds(other, entry) < 0);
    }

    /** Visits its entries in stream ID order, with their idempotent IDs. */
    void forEach(BiConsumer<StreamId, Bytes> visitor) {
        byId.visit(0, true, entry -> {
            visitor.accept(id(entry), Bytes.of(entry, IDEMPOTENT_ID, entry.length - IDEMPOTENT_ID));
            return true;
        });
    }

    /** See {@link io.meridian.engine.value.Value#checkpoint}. */
    void checkpoint(UndoLog log) {
        var _ = byId.checkpoint(log);
        var _ = byIdempotentId.checkpoint(log);
    }

    Producer copy() {
        return new Producer(name, byId.copy(), byIdempotentId.copy());
    }

    /** The heap size of this producer, excluding its entries. */
    long ownBytes() {
        return OBJECT_BYTES + HeapBytes.array(name.length()) + 2 * SortedEntries.memoryBytes(0);
    }

    /** The heap size of an entry whose idempotent ID has this length. */
    static long entryBytes(int idempotentIdLength) {
        return HeapBytes.array(IDEMPOTENT_ID + idempotentIdLength)
                + SortedEntries.memoryBytes(2)
                - SortedEntries.memoryBytes(0);
    }
}
