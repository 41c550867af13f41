// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueTypes;
import java.util.ArrayList;
import java.util.List;

/** Walks all keys of a group as they were when it began, while they go on changing; a group has one at a time. */
public final class KeysSnapshot {
    static final int PACKED = 0;
    static final int ENTRY = 1;

    private final List<SnapshotPart> parts;
    private final long keyCount;
    private final List<Object> taken = new ArrayList<>();
    private int current;
    private int takenFrom;
    // Of the saved keys among those taken, which may be all that were removed meanwhile.
    private long takenSavedBytes;

    KeysSnapshot(List<SnapshotPart> parts, long keyCount) {
        this.parts = parts;
        this.keyCount = keyCount;
    }

    /** How many keys there were. */
    public long keyCount() {
        return keyCount;
    }

    /**
     * Takes the next keys of one numbered database, about so many bytes of them and at least one, without writing them
     * yet; false when there are no more. Needs the group's shared lock, for some microseconds: references are taken,
     * not contents. The references in a collection are copied: 10 million of them take 40 MB, and 13 ms or more.
     */
    public boolean take(int byteBudget) {
        taken.clear();
        takenSavedBytes = 0;
        while (taken.isEmpty() && current < parts.size()) {
            takenFrom = current;
            SnapshotPart part = parts.get(current);
            long kept = part.keptBytes();
            if (!part.take(byteBudget, taken)) {
                current++;
            }
            takenSavedBytes = kept - part.keptBytes();
        }
        return !taken.isEmpty();
    }

    /**
     * About how many bytes of heap this walk keeps that the group's account no longer has: keys as they were before
     * they were changed, removed or flushed. A changed collection counts whole, although it shares elements with the
     * live one; a key that changes after it was taken does not count. Needs the group's shared lock.
     */
    public long keptBytes() {
        return takenSavedBytes
                + parts.stream().mapToLong(SnapshotPart::keptBytes).sum();
    }

    /** How many keys were taken last. */
    public int takenCount() {
        return taken.size();
    }

    /**
     * Appends the keys that were taken; needs no lock.
     *
     * <pre>
     * keys = database:varint number:u8 all:varint count:varint key*   all = keys of the numbered database
     * key  = 0 packed:bytes                                        see PackedString
     *      | 1 key:bytes expiry:i64 version:varint value           see ValueTypes
     * </pre>
     */
    public void writeTaken(ByteWriter out) {
        out.varint(parts.get(takenFrom).database);
        out.u8(parts.get(takenFrom).number);
        out.varint(parts.get(takenFrom).size);
        out.varint(taken.size());
        for (Object slot : taken) {
            if (slot instanceof byte[] packed) {
                out.u8(PACKED);
                out.bytes(packed, 0, packed.length);
            } else {
                Entry entry = (Entry) slot;
                out.u8(ENTRY);
                out.bytes(entry.key, 0, entry.key.length);
                out.i64(entry.expiry);
                out.varint(entry.version);
                ValueTypes.write(out, entry.value);
            }
        }
    }

    /** Adds the keys that were taken to a digest; needs no lock. */
    public void digestTaken(Digest.Sum sum) {
        ByteWriter part = sum.part();
        for (Object slot : taken) {
            part.varint(parts.get(takenFrom).database);
            part.u8(parts.get(takenFrom).number);
            part.bytes(Slot.key(slot));
            part.i64(Slot.expiry(slot));
            part.varint(Slot.version(slot));
            ValueTypes.write(part, Slot.value(slot));
            sum.add();
        }
    }

    /** Is shown keys as they were. */
    @FunctionalInterface
    public interface Visitor {
        /**
         * Is shown one key.
         *
         * @param expiryMillis by the group's time; {@link KeyspaceView#NEVER} for none
         */
        void visit(int number, Bytes key, Value value, long expiryMillis);
    }

    /** Shows the keys that were taken, but for those that had ended by a time; needs no lock. */
    public void visitTaken(long nowMillis, Visitor visitor) {
        for (Object slot : taken) {
            if (Slot.end(slot) > nowMillis) {
                visitor.visit(parts.get(takenFrom).number, Slot.key(slot), Slot.value(slot), Slot.expiry(slot));
            }
        }
    }

    /** Ends the walk, wherever it is: changes are not saved any more. Needs the group's shared lock. */
    public void close() {
        parts.forEach(SnapshotPart::detach);
        taken.clear();
        takenSavedBytes = 0;
        parts.clear();
    }
}
