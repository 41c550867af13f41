// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.keyspace.KeyEntry.FieldExpiryEntry;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.packed.PackedString;
import io.meridian.engine.value.HeapBytes;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Accessors for a slot, which is a key with its value: either a {@link PackedString} array or a {@link KeyEntry}. A
 * table stores most packed strings in slabs, and hands out copies.
 */
final class Slot {
    // The cost of a table position (tag, reference and access stamp at a load of two thirds), and of a position in the
    // expiry index (expiry and reference).
    private static final int POSITION_BYTES = 15;
    private static final int EXPIRY_BYTES = 16;
    private static final int ENTRY_BYTES = 32;
    private static final int PINNED_BYTES_MAX = 64;

    private Slot() {}

    static Bytes key(Object slot) {
        return slot instanceof byte[] packed ? PackedString.key(packed) : Bytes.of(((KeyEntry) slot).key);
    }

    /** Reads the start, middle and end of a slot, which loads a short slot completely into the CPU cache. */
    static int touch(@Nullable Object slot) {
        return slot instanceof byte[] packed
                ? packed[0] + packed[packed.length / 2] + packed[packed.length - 1]
                : slot instanceof KeyEntry entry ? entry.key.length : 0;
    }

    static Value value(Object slot) {
        return slot instanceof byte[] packed
                ? new StringValue(compact(PackedString.value(packed)))
                : ((KeyEntry) slot).value;
    }

    /** Copies a short part of a slot, so that it does not keep a long rest alive, which no limit would count. */
    static Bytes compact(Bytes part) {
        return part.array().length > 2L * part.length() + PINNED_BYTES_MAX ? part.copy() : part;
    }

    /** The slot's value; throws WRONGTYPE if it has another type. */
    static <V extends Value> V typed(Object slot, Class<V> type) {
        return checked(value(slot), type);
    }

    /** Throws WRONGTYPE if the value has another type. */
    static <V extends Value> V checked(Value value, Class<V> type) {
        if (!type.isInstance(value)) {
            throw Errors.wrongType();
        }
        return type.cast(value);
    }

    static long expiry(Object slot) {
        return slot instanceof byte[] packed ? PackedString.expiry(packed) : ((KeyEntry) slot).expiry;
    }

    /** When the slot becomes invisible: the key's expiry or that of its last field, whichever comes first. */
    static long effectiveExpiry(Object slot) {
        return slot instanceof FieldExpiryEntry entry ? Math.min(entry.expiry, entry.lastFieldExpiry) : expiry(slot);
    }

    /** The slot of a hidden key, which never expires. */
    static Object ofHidden(Bytes key, Bytes value, long version) {
        return of(key, new StringValue(value), KeyspaceView.NEVER, version);
    }

    /** The value of a hidden key; null for no slot. */
    static @Nullable Bytes hiddenValue(@Nullable Object slot) {
        return slot == null ? null : ((StringValue) value(slot)).peek();
    }

    static HiddenKeyspace.Entry hiddenEntry(Object slot) {
        return new HiddenKeyspace.Entry(key(slot), ((StringValue) value(slot)).peek());
    }

    /** When the slot's next hash field expires; {@link KeyspaceView#NEVER} if none does. */
    static long nextFieldExpiry(Object slot) {
        return slot instanceof FieldExpiryEntry entry ? entry.nextFieldExpiry : KeyspaceView.NEVER;
    }

    /** When the key or its next hash field expires; {@link KeyspaceView#NEVER} for no slot. */
    static long nextExpiry(@Nullable Object slot) {
        return slot == null ? KeyspaceView.NEVER : Math.min(expiry(slot), nextFieldExpiry(slot));
    }

    static long version(Object slot) {
        return slot instanceof byte[] packed ? PackedString.version(packed) : ((KeyEntry) slot).version;
    }

    /** Creates a slot, copying the key and any string value. */
    static Object of(Bytes key, Value value, long expiry, long version) {
        return value instanceof StringValue string && string.peek().length() > PackedString.VALUE_BYTES_MAX
                ? new KeyEntry(key.toArray(), new StringValue(string.peek().copy()), expiry, version)
                : ofOwned(key, value, expiry, version);
    }

    /** Creates a slot that takes ownership of the value; only the key and a short string are copied. */
    static Object ofOwned(Bytes key, Value value, long expiry, long version) {
        return value instanceof StringValue string && string.peek().length() <= PackedString.VALUE_BYTES_MAX
                ? PackedString.pack(key, string.peek(), expiry, version)
                : KeyEntry.of(key.toArray(), value, expiry, version);
    }

    /** A copy of the slot that later changes do not affect. */
    static Object frozen(Object slot) {
        return slot instanceof KeyEntry entry ? entry.frozen() : slot;
    }

    /**
     * The approximate heap bytes of a slot, including its positions in the table and the expiry index. Replies
     * depend on it, so a string counts the same whether or not it is in a slab.
     */
    static long memoryBytes(Object slot) {
        if (slot instanceof byte[] packed) {
            return packedMemoryBytes(packed.length, PackedString.expiry(packed));
        }
        KeyEntry entry = (KeyEntry) slot;
        return positionBytes(entry.expiry)
                + ENTRY_BYTES
                + HeapBytes.array(entry.key.length)
                + entry.value.memoryBytes();
    }

    /** The {@link #memoryBytes} of a packed string. */
    static long packedMemoryBytes(int length, long expiry) {
        return positionBytes(expiry) + HeapBytes.array(length);
    }

    private static long positionBytes(long expiry) {
        return expiry == KeyspaceView.NEVER ? POSITION_BYTES : POSITION_BYTES + EXPIRY_BYTES;
    }

    /** Compares the keys of two slots as unsigned bytes. */
    static int compareKeys(Object left, Object right) {
        byte[] a = keyArray(left);
        byte[] b = keyArray(right);
        return Arrays.compareUnsigned(a, keyStart(left), keyEnd(left), b, keyStart(right), keyEnd(right));
    }

    /** Compares a slot's key with another as unsigned bytes. */
    static int compareKey(Object slot, Bytes key) {
        return Arrays.compareUnsigned(
                keyArray(slot), keyStart(slot), keyEnd(slot), key.array(), key.offset(), key.offset() + key.length());
    }

    private static byte[] keyArray(Object slot) {
        return slot instanceof byte[] packed ? packed : ((KeyEntry) slot).key;
    }

    private static int keyStart(Object slot) {
        return slot instanceof byte[] packed ? PackedString.keyStart(packed) : 0;
    }

    private static int keyEnd(Object slot) {
        return slot instanceof byte[] packed ? PackedString.keyEnd(packed) : ((KeyEntry) slot).key.length;
    }
}
