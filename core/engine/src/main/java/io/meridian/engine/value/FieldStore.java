// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.SipHash;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The fields and values of a hash, or the members of a set, in a dense order that is the same on every replica.
 *
 * <p>Within Redis' listpack limits, fields stay in insertion order. Once those are exceeded, the last field fills a
 * removed field's position. Returned bytes are never modified.
 *
 * <p>A hash extends this class instead of containing it, which saves a 16-byte object per hash.
 */
public class FieldStore {
    /** Redis' hash-max-listpack-entries. */
    public static final int LISTPACK_FIELDS_MAX = 512;
    /** Redis' hash-max-listpack-value: the maximum length of a field or value, in bytes. */
    public static final int LISTPACK_BYTES_MAX = 64;

    // Each change searches and copies the whole packed array. That costs about 0.12 µs at 1 KiB and 0.6 µs at 4 KiB,
    // against 0.06 µs for a table, which takes 40 more bytes per field.
    private static final int PACKED_BYTES_MAX = 1024;
    private static final byte[] EMPTY = {};
    // This object, including space for one reference in a subclass.
    private static final int OBJECT_BYTES = 32;

    private static final int LISTPACK = 0;
    private static final int HASHTABLE = 1;

    private final long seed;
    // The packed form, used until there is a table: (fieldLength:u8 field valueLength:u8 value)*. Never changed in
    // place.
    private byte[] packed = EMPTY;
    private int packedCount;
    private @Nullable FieldTable table;

    /**
     * Creates an empty store.
     *
     * @param seed keys the hash index against chosen collisions; it must be unpredictable for clients and equal on
     *     all replicas, like an entry's seed
     */
    public FieldStore(long seed) {
        this.seed = seed;
    }

    /**
     * Creates a copy; later changes to either store do not affect the other.
     *
     * @param withIndex whether it is a {@link Value#duplicate} rather than {@link Value#frozen}
     */
    protected FieldStore(FieldStore other, boolean withIndex) {
        this.seed = other.seed;
        this.packed = other.packed;
        this.packedCount = other.packedCount;
        this.table = other.table == null ? null : withIndex ? other.table.duplicate() : other.table.copy();
    }

    public final long seed() {
        return seed;
    }

    public final int size() {
        return table == null ? packedCount : table.size();
    }

    /** A field's value, or null if the field is missing. */
    public final @Nullable Bytes get(Bytes field) {
        if (table != null) {
            int position = table.find(field);
            return position < 0 ? null : table.valueAt(position);
        }
        int at = packedFind(field);
        return at < 0 ? null : textAt(valueStart(at));
    }

    public final boolean contains(Bytes field) {
        return table != null ? table.find(field) >= 0 : packedFind(field) >= 0;
    }

    /** A field's position in the dense order, or -1 if it is missing. */
    public final int find(Bytes field) {
        if (table != null) {
            return table.find(field);
        }
        int start = packedFind(field);
        int position = start < 0 ? -1 : 0;
        for (int at = 0; at < start; at = entryEnd(at)) {
            position++;
        }
        return position;
    }

    /** Sets a field, copying it and its value; a new field goes to the end. Returns whether the field is new. */
    public final boolean set(Bytes field, Bytes value) {
        if (field.length() > LISTPACK_BYTES_MAX || value.length() > LISTPACK_BYTES_MAX) {
            abandonOrder();
        }
        if (table == null) {
            return setPacked(field, value);
        }
        boolean isNew = table.set(field, value);
        if (isNew && table.size() > LISTPACK_FIELDS_MAX) {
            abandonOrder();
        }
        return isNew;
    }

    /** See {@link FieldTable#addShared}; only for the hashtable encoding. */
    public final boolean addShared(Bytes field) {
        return Objects.requireNonNull(table).addShared(field);
    }

    /** Removes a field; returns whether it existed. */
    public boolean remove(Bytes field) {
        if (table != null) {
            return table.remove(field);
        }
        int at = packedFind(field);
        if (at < 0) {
            return false;
        }
        packed = spliced(at, entryEnd(at), 0);
        packedCount--;
        return true;
    }

    /** Visits all fields with their values, in the dense order. */
    public final void forEach(BiConsumer<Bytes, Bytes> visitor) {
        forEachWhile((field, value) -> {
            visitor.accept(field, value);
            return true;
        });
    }

    /** Visits fields as {@link #forEach} does, until the visitor returns false. */
    public final void forEachWhile(BiPredicate<Bytes, Bytes> visitor) {
        boolean more = true;
        if (table != null) {
            for (int i = 0; more && i < table.size(); i++) {
                more = visitor.test(table.fieldAt(i), table.valueAt(i));
            }
            return;
        }
        for (int at = 0; more && at < packed.length; at = entryEnd(at)) {
            more = visitor.test(textAt(at), textAt(valueStart(at)));
        }
    }

    /** The field at a position; only for the hashtable encoding. */
    public final Bytes fieldAt(int position) {
        return Objects.requireNonNull(table).fieldAt(position);
    }

    /** Visits the fields at these positions, in the given order; see {@link Picks}. */
    public final void visit(int[] positions, BiConsumer<Bytes, Bytes> visitor) {
        if (table != null) {
            for (int position : positions) {
                visitor.accept(table.fieldAt(position), table.valueAt(position));
            }
            return;
        }
        int[] starts = new int[packedCount];
        int at = 0;
        for (int i = 0; i < packedCount; i++) {
            starts[i] = at;
            at = entryEnd(at);
        }
        for (int position : positions) {
            visitor.accept(textAt(starts[position]), textAt(valueStart(starts[position])));
        }
    }

    /**
     * Visits some fields from a cursor, initially 0, and returns the next cursor, or 0 at the end.
     *
     * <p>A field that exists throughout is visited at least once. As in Redis, a listpack is returned in one call.
     *
     * <p>The cursor moves downwards, and marks the position below which nothing has been visited. Removals only move
     * fields to lower positions, and new fields go to the end, so an unvisited field stays below the cursor.
     */
    public final long scan(long cursor, long count, BiConsumer<Bytes, Bytes> visitor) {
        if (table == null || table.isOrdered()) {
            forEach(visitor);
            return 0;
        }
        int size = table.size();
        int end = cursor == 0 || Long.compareUnsigned(cursor, size) > 0 ? size : (int) cursor;
        int start = (int) Math.max(0, end - count);
        for (int i = end - 1; i >= start; i--) {
            visitor.accept(table.fieldAt(i), table.valueAt(i));
        }
        return start;
    }

    /** The name that OBJECT ENCODING returns. */
    public String encodingName() {
        return isListpack() ? "listpack" : "hashtable";
    }

    /** Whether Redis would use a listpack, in which case fields stay in insertion order. */
    public final boolean isListpack() {
        return table == null || table.isOrdered();
    }

    /** Converts this store to a hashtable permanently; {@link #set} does so when the listpack limits are exceeded. */
    public void abandonOrder() {
        unpacked().abandonOrder();
    }

    /** A copy with the guarantees of {@link Value#frozen}. */
    public FieldStore frozen() {
        return new FieldStore(this, false);
    }

    /** A copy with the guarantees of {@link Value#duplicate}. */
    public FieldStore duplicate() {
        return new FieldStore(this, true);
    }

    /** See {@link Value#checkpoint}. */
    public void checkpoint(UndoLog log) {
        byte[] oldPacked = packed;
        int oldCount = packedCount;
        FieldTable oldTable = table;
        log.add(() -> {
            packed = oldPacked;
            packedCount = oldCount;
            table = oldTable;
        });
        if (oldTable != null) {
            oldTable.checkpoint(log);
        }
    }

    /** See {@link Value#duplicateBytes}. */
    public long duplicateBytes() {
        return OBJECT_BYTES + (table == null ? 0 : table.duplicateBytes());
    }

    /**
     * The heap bytes, as {@link Value#memoryBytes} defines them. A store that has shrunk may still have a table, but is
     * counted as if it were packed.
     */
    public long memoryBytes() {
        if (table == null) {
            return OBJECT_BYTES + HeapBytes.array(packed.length);
        }
        long packedBytes = table.packedBytes();
        return OBJECT_BYTES
                + (table.isOrdered() && packedBytes <= PACKED_BYTES_MAX
                        ? HeapBytes.array(packedBytes)
                        : table.memoryBytes());
    }

    /**
     * <pre>
     * fields = encoding:u8 seed:i64 count:varint (field:bytes value:bytes)*
     * encoding = 0 listpack | 1 hashtable
     * </pre>
     */
    public void writeTo(ByteWriter out) {
        writeFields(out, 0);
    }

    /**
     * Writes the fields. {@code moreBits} adds flags, with values from 2 up, that describe what a subclass writes after
     * them.
     */
    protected final void writeFields(ByteWriter out, int moreBits) {
        out.u8((isListpack() ? LISTPACK : HASHTABLE) | moreBits);
        out.i64(seed);
        out.varint(size());
        forEach((field, value) -> {
            out.bytes(field);
            out.bytes(value);
        });
    }

    /** Reads what {@link #writeTo} wrote; throws CorruptBytesException for anything else. */
    public static FieldStore fieldsFrom(ByteReader in) {
        int encoding = in.u8();
        FieldStore fields = new FieldStore(in.i64());
        fields.readFields(in, encoding);
        return fields;
    }

    /**
     * Reads the fields that follow the encoding and seed into this empty store. The encoding must not include subclass
     * flags.
     */
    protected final void readFields(ByteReader in, int encoding) {
        int count = in.count();
        if (encoding == HASHTABLE) {
            FieldTable read = new FieldTable(SipHash.seeded(seed), count);
            for (int i = 0; i < count; i++) {
                read.append(in.bytes(), in.bytes());
            }
            read.checkDistinct();
            read.abandonOrder();
            table = read;
            return;
        }
        boolean good = encoding == LISTPACK;
        for (int i = 0; good && i < count; i++) {
            good = set(in.bytes(), in.bytes());
        }
        if (!good || !isListpack()) {
            throw new CorruptBytesException("invalid encoding of a hash or set");
        }
    }

    /** Moves a listpack field to another position, shifting the fields in between. */
    protected final void move(int from, int to) {
        if (table != null) {
            table.move(from, to);
        } else if (from != to) {
            int start = startAt(from);
            byte[] entry = Arrays.copyOfRange(packed, start, entryEnd(start));
            packed = spliced(start, start + entry.length, 0);
            int target = startAt(to);
            byte[] changed = spliced(target, target, entry.length);
            System.arraycopy(entry, 0, changed, target, entry.length);
            packed = changed;
        }
    }

    private int startAt(int position) {
        int at = 0;
        for (int i = 0; i < position; i++) {
            at = entryEnd(at);
        }
        return at;
    }

    private boolean setPacked(Bytes field, Bytes value) {
        int at = packedFind(field);
        boolean isNew = at < 0;
        int length = 2 + field.length() + value.length();
        int start = isNew ? packed.length : at;
        int end = isNew ? packed.length : entryEnd(at);
        if (packed.length - (end - start) + length > PACKED_BYTES_MAX) {
            // The listpack field limit needs no check: this few bytes cannot hold that many fields.
            return unpacked().set(field, value);
        }
        byte[] changed = spliced(start, end, length);
        changed[start] = (byte) field.length();
        field.copyTo(changed, start + 1);
        int valueAt = start + 1 + field.length();
        changed[valueAt] = (byte) value.length();
        value.copyTo(changed, valueAt + 1);
        packed = changed;
        if (isNew) {
            packedCount++;
        }
        return isNew;
    }

    /** The table, converted from the packed form if necessary. */
    private FieldTable unpacked() {
        if (table == null) {
            FieldTable made = new FieldTable(SipHash.seeded(seed), packedCount * 2);
            forEach(made::append);
            table = made;
            packed = EMPTY;
            packedCount = 0;
        }
        return table;
    }

    /** The offset of a field's entry, or -1 if it is missing. */
    private int packedFind(Bytes field) {
        byte[] array = packed;
        for (int at = 0; at < array.length; ) {
            int fieldEnd = at + 1 + array[at];
            if (array[at] == field.length() && field.contentEquals(array, at + 1, fieldEnd)) {
                return at;
            }
            at = fieldEnd + 1 + array[fieldEnd];
        }
        return -1;
    }

    private int valueStart(int entryStart) {
        return entryStart + 1 + packed[entryStart];
    }

    private int entryEnd(int entryStart) {
        int value = valueStart(entryStart);
        return value + 1 + packed[value];
    }

    private Bytes textAt(int lengthAt) {
        return Bytes.of(packed, lengthAt + 1, packed[lengthAt]);
    }

    /** A copy of the packed bytes with a range replaced by a gap of the given length. */
    private byte[] spliced(int start, int end, int length) {
        byte[] changed = new byte[packed.length - (end - start) + length];
        System.arraycopy(packed, 0, changed, 0, start);
        System.arraycopy(packed, end, changed, start + length, packed.length - end);
        return changed;
    }
}
