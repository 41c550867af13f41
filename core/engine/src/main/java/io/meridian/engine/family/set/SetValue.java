// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.set;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Numbers;
import io.meridian.engine.value.FieldStore;
import io.meridian.engine.value.Picks;
import io.meridian.engine.value.UndoLog;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueType;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A set, whose iteration order is the same on every replica.
 *
 * <p>While Redis would use an intset, the members are integers in ascending order. Otherwise they are fields without
 * values, ordered as described in {@link FieldStore}. Returned bytes are unaffected by later changes to the set.
 */
public final class SetValue implements Value {
    public static final ValueType TYPE = new ValueType(3, "set", SetValue::readFrom);

    /** Redis' set-max-intset-entries. */
    public static final int INTSET_MEMBERS_MAX = 512;
    /** Redis' set-max-listpack-entries. */
    public static final int LISTPACK_MEMBERS_MAX = 128;

    private static final int OBJECT_BYTES = 24;
    private static final int INTSET = 0;
    private static final int FIELDS = 1;

    private final long seed;
    private IntSet integers = IntSet.EMPTY;
    // Null while the set is an intset.
    private @Nullable FieldStore store;

    /** Creates an empty set; see {@link FieldStore#FieldStore(long)} for the seed. */
    public SetValue(long seed) {
        this.seed = seed;
    }

    @Override
    public long scanWorkUnits() {
        return workUnits(size());
    }

    public int size() {
        return store == null ? integers.size() : store.size();
    }

    public boolean contains(Bytes member) {
        return store != null ? store.contains(member) : find(member) >= 0;
    }

    /** A member's position in iteration order; negative if it is absent. */
    public int find(Bytes member) {
        if (store != null) {
            return store.find(member);
        }
        OptionalLong number = Numbers.asLong(member);
        return number.isPresent() ? integers.find(number.getAsLong()) : -1;
    }

    /**
     * Adds copies of the members, and returns how many are new.
     *
     * <p>Adding many at once converts the set to a hashtable even if they are duplicates or already present, because
     * Redis presizes for all of them (t_set.c, setTypeCreate and setTypeMaybeConvert).
     */
    public int addAll(List<Bytes> members) {
        if (members.size() > LISTPACK_MEMBERS_MAX) {
            expect(members.size(), members.getFirst());
        }
        int added = 0;
        for (Bytes member : members) {
            added += add(member) ? 1 : 0;
        }
        return added;
    }

    private void expect(int count, Bytes first) {
        boolean isIntset = store == null && (size() > 0 || Numbers.asLong(first).isPresent());
        if (count > (isIntset ? INTSET_MEMBERS_MAX : LISTPACK_MEMBERS_MAX)) {
            asFields().abandonOrder();
        }
    }

    /** Adds a copy of a member, and returns whether it is new. */
    public boolean add(Bytes member) {
        if (store == null) {
            OptionalLong number = Numbers.asLong(member);
            if (number.isPresent()) {
                return add(number.getAsLong());
            }
        }
        FieldStore fields = asFields();
        if (fields.isListpack() && fields.size() >= LISTPACK_MEMBERS_MAX && !fields.contains(member)) {
            fields.abandonOrder();
        }
        return fields.set(member, Bytes.EMPTY);
    }

    /** Like {@link #add}, for a member of another set, whose array this set may then share. */
    boolean addShared(Bytes member) {
        return (store != null && !store.isListpack()) ? store.addShared(member) : add(member);
    }

    private boolean add(long number) {
        int index = integers.find(number);
        if (index >= 0) {
            return false;
        }
        integers = integers.with(-1 - index, number);
        if (integers.size() > INTSET_MEMBERS_MAX) {
            asFields().abandonOrder();
        }
        return true;
    }

    /** Whether this is a listpack although all its members are integers. */
    public boolean isListpackOfIntegers() {
        boolean[] areIntegers = {store != null && store.isListpack()};
        if (areIntegers[0]) {
            forEachWhile(member -> {
                areIntegers[0] = Numbers.asLong(member).isPresent();
                return areIntegers[0];
            });
        }
        return areIntegers[0];
    }

    /** Converts from the intset encoding, as Redis does for a set that once had a non-integer member. */
    public void convertFromIntset() {
        var _ = asFields();
    }

    /** The field store that holds the members, converting the intset first if necessary. */
    private FieldStore asFields() {
        FieldStore fields = store;
        if (fields == null) {
            fields = new FieldStore(seed);
            for (int i = 0; i < integers.size(); i++) {
                fields.set(Numbers.format(integers.at(i)), Bytes.EMPTY);
            }
            if (fields.size() > LISTPACK_MEMBERS_MAX) {
                fields.abandonOrder();
            }
            store = fields;
            integers = IntSet.EMPTY;
        }
        return fields;
    }

    /** Removes a member, and returns whether it was present. */
    public boolean remove(Bytes member) {
        if (store != null) {
            return store.remove(member);
        }
        OptionalLong number = Numbers.asLong(member);
        int index = number.isPresent() ? integers.find(number.getAsLong()) : -1;
        if (index < 0) {
            return false;
        }
        integers = integers.without(index);
        return true;
    }

    /**
     * Gives this empty set the encoding that it would have after adding and removing all members of another. A set
     * never converts back to a smaller encoding.
     */
    public void encodeAsCopyOf(SetValue other) {
        if (other.size() > INTSET_MEMBERS_MAX) {
            asFields().abandonOrder();
            return;
        }
        other.forEach(this::add);
        other.forEach(this::remove);
    }

    /** Converts a small hashtable back to a listpack, as Redis does after a large SPOP. An intset is left alone. */
    public void repack() {
        FieldStore fields = store;
        if (fields == null || fields.isListpack() || fields.size() > LISTPACK_MEMBERS_MAX) {
            return;
        }
        FieldStore repacked = new FieldStore(seed);
        fields.forEach(repacked::set);
        store = repacked;
    }

    /** Visits all members, in the set's order. */
    public void forEach(Consumer<Bytes> visitor) {
        if (store != null) {
            store.forEach((member, _) -> visitor.accept(member));
            return;
        }
        for (int i = 0; i < integers.size(); i++) {
            visitor.accept(Numbers.format(integers.at(i)));
        }
    }

    /** Visits members in the set's order, until the visitor returns false. */
    public void forEachWhile(Predicate<Bytes> visitor) {
        if (store != null) {
            store.forEachWhile((member, _) -> visitor.test(member));
            return;
        }
        for (int i = 0; i < integers.size() && visitor.test(Numbers.format(integers.at(i))); i++) {}
    }

    /** Visits the members at the given positions, in the order given; see {@link Picks}. */
    public void visit(int[] positions, Consumer<Bytes> visitor) {
        if (store != null) {
            store.visit(positions, (member, _) -> visitor.accept(member));
            return;
        }
        for (int position : positions) {
            visitor.accept(Numbers.format(integers.at(position)));
        }
    }

    /** Visits some members starting at a cursor, like {@link FieldStore#scan}. An intset is visited in one call. */
    public long scan(long cursor, long count, Consumer<Bytes> visitor) {
        if (store != null) {
            return store.scan(cursor, count, (member, _) -> visitor.accept(member));
        }
        forEach(visitor);
        return 0;
    }

    @Override
    public ValueType type() {
        return TYPE;
    }

    @Override
    public String encodingName() {
        return store == null ? "intset" : store.encodingName();
    }

    @Override
    public boolean isEmpty() {
        return size() == 0;
    }

    @Override
    public SetValue frozen() {
        return copyWith(store == null ? null : store.frozen());
    }

    @Override
    public SetValue duplicate() {
        return copyWith(store == null ? null : store.duplicate());
    }

    @Override
    public void checkpoint(UndoLog log) {
        IntSet oldIntegers = integers;
        FieldStore oldStore = store;
        log.add(() -> {
            integers = oldIntegers;
            store = oldStore;
        });
        if (oldStore != null) {
            oldStore.checkpoint(log);
        }
    }

    @Override
    public long duplicateBytes() {
        return OBJECT_BYTES + (store == null ? 0 : store.duplicateBytes());
    }

    private SetValue copyWith(@Nullable FieldStore fields) {
        SetValue copy = new SetValue(seed);
        copy.integers = integers;
        copy.store = fields;
        return copy;
    }

    @Override
    public long memoryBytes() {
        return OBJECT_BYTES + (store == null ? integers.memoryBytes() : store.memoryBytes());
    }

    /**
     * <pre>
     * set = 0:u8 seed:i64 members:varint (member:i64)* | 1:u8 fields
     * </pre>
     */
    @Override
    public void writeTo(ByteWriter out) {
        if (store != null) {
            out.u8(FIELDS);
            store.writeTo(out);
            return;
        }
        out.u8(INTSET);
        out.i64(seed);
        out.varint(integers.size());
        for (int i = 0; i < integers.size(); i++) {
            out.i64(integers.at(i));
        }
    }

    private static SetValue readFrom(ByteReader in) {
        int encoding = in.u8();
        if (encoding == INTSET) {
            SetValue set = new SetValue(in.i64());
            int count = in.count();
            for (int i = 0; i < count; i++) {
                long number = in.i64();
                if (i >= INTSET_MEMBERS_MAX || set.integers.find(number) != -1 - i) {
                    throw new CorruptBytesException("invalid intset");
                }
                set.integers = set.integers.with(i, number);
            }
            return set;
        }
        if (encoding != FIELDS) {
            throw new CorruptBytesException("invalid set encoding");
        }
        FieldStore fields = FieldStore.fieldsFrom(in);
        fields.forEach((_, value) -> {
            if (!value.isEmpty()) {
                throw new CorruptBytesException("a set member has a value");
            }
        });
        if (fields.isListpack() && fields.size() > LISTPACK_MEMBERS_MAX) {
            throw new CorruptBytesException("a set listpack has too many members");
        }
        SetValue set = new SetValue(fields.seed());
        set.store = fields;
        return set;
    }
}
