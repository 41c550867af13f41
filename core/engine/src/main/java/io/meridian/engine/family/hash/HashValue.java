// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.hash;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.value.FieldStore;
import io.meridian.engine.value.UndoLog;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A hash: fields, their values, and their expiry times.
 *
 * <p>While the encoding is listpack, fields with an expiry come first, ordered by expiry.
 *
 * <p>An expired field is stored until it is removed, so commands must read through {@link #visibleIn}.
 */
public final class HashValue extends FieldStore implements Value, Fields {
    public static final ValueType TYPE = new ValueType(1, "hash", HashValue::readFrom);

    /** Redis' latest allowed field expiry, as a Unix time: in the year 4199. */
    public static final long EXPIRY_MILLIS_MAX = (1L << 46) - 1;

    // Added to the serialized encoding if the hash has field expiry.
    private static final int WITH_EXPIRIES = 2;

    // Null while no field has an expiry. A listpack keeps this for good once a field may have had one, because Redis
    // then reports the encoding listpackex.
    private @Nullable FieldExpiries expiries;

    /** Creates an empty hash; see {@link FieldStore#FieldStore(long)} for the seed. */
    public HashValue(long seed) {
        super(seed);
    }

    private HashValue(HashValue other, boolean withIndex) {
        super(other, withIndex);
        this.expiries = other.expiries == null ? null : withIndex ? other.expiries.duplicate() : other.expiries.copy();
    }

    /** The fields that have not expired at this view's time; the hash itself if none has expired. */
    public Fields visibleIn(KeyspaceView keys) {
        FieldExpiries known = expiries;
        return known == null || known.at(0) > keys.expiryCutoffMillis() ? this : new UnexpiredFields(this, known, keys);
    }

    /** Whether a field exists and has not expired at the given time. */
    public boolean containsAt(Bytes field, long nowMillis) {
        return contains(field) && (expiries == null || expiryOf(field) > nowMillis);
    }

    @Override
    public long expiryOf(Bytes field) {
        return switch (expiries) {
            case null -> KeyspaceView.NEVER;
            case ListpackExpiries listed -> listed.at(find(field));
            case HashtableExpiries named -> named.of(field);
        };
    }

    /**
     * Sets a field, and returns whether it is new. A field that has expired by the given time counts as new.
     *
     * @param keepsTtl whether an unexpired field keeps its expiry; otherwise the expiry is removed
     */
    public boolean set(Bytes field, Bytes value, boolean keepsTtl, long nowMillis) {
        boolean isNew = set(field, value);
        if (expiries == null) {
            return isNew;
        }
        long expiry = expiryOf(field);
        if (expiry != KeyspaceView.NEVER && (!keepsTtl || expiry <= nowMillis)) {
            setExpiry(field, KeyspaceView.NEVER);
        }
        return isNew || expiry <= nowMillis;
    }

    /**
     * Converts to a hashtable for good if many fields are about to be set, even if they are duplicates, as Redis does.
     */
    public void expect(int fields) {
        if (fields > LISTPACK_FIELDS_MAX && isListpack()) {
            abandonOrder();
        }
    }

    /**
     * Switches a listpack to listpackex, as Redis does even if no field ends up with an expiry. Returns whether the
     * encoding changed.
     */
    public boolean enableExpiry() {
        boolean isChanged = expiries == null && isListpack();
        if (isChanged) {
            expiries = new ListpackExpiries();
        }
        return isChanged;
    }

    /**
     * Sets an existing field's expiry, or removes the field if that time has passed. Returns whether the field still
     * exists.
     */
    public boolean expire(Bytes field, long expiryMillis, long nowMillis) {
        if (expiryMillis <= nowMillis) {
            return !remove(field);
        }
        setExpiry(field, expiryMillis);
        return true;
    }

    /** Sets an existing field's expiry to a future time, or removes it with {@link KeyspaceView#NEVER}. */
    public void setExpiry(Bytes field, long expiryMillis) {
        if (expiries == null) {
            expiries = isListpack() ? new ListpackExpiries() : new HashtableExpiries(seed());
        }
        if (expiries instanceof ListpackExpiries listed) {
            int position = find(field);
            listed.removeAt(position);
            move(position, expiryMillis == KeyspaceView.NEVER ? size() - 1 : listed.add(expiryMillis));
        } else if (expiries instanceof HashtableExpiries named && expiryMillis != KeyspaceView.NEVER) {
            named.put(field, expiryMillis);
        } else {
            removeExpiry(field);
        }
    }

    private void removeExpiry(Bytes field) {
        if (expiries instanceof ListpackExpiries listed) {
            listed.removeAt(find(field));
        } else if (expiries instanceof HashtableExpiries named) {
            named.remove(field);
            dropExpiriesIfEmpty();
        }
    }

    private void dropExpiriesIfEmpty() {
        if (expiries instanceof HashtableExpiries named && named.size() == 0) {
            expiries = null;
        }
    }

    /** The given number of fields that expire first. */
    List<Bytes> firstToExpire(int count) {
        if (expiries instanceof HashtableExpiries named) {
            return named.firstNames(count);
        }
        List<Bytes> fields = new ArrayList<>(count);
        visit(IntStream.range(0, count).toArray(), (field, _) -> fields.add(field));
        return fields;
    }

    /** Removes a field unless it has expired by the given time. Returns whether it was removed. */
    public boolean removeUnlessExpired(Bytes field, long nowMillis) {
        return (expiries == null || expiryOf(field) > nowMillis) && remove(field);
    }

    @Override
    public boolean remove(Bytes field) {
        if (expiries != null) {
            removeExpiry(field);
        }
        return super.remove(field);
    }

    @Override
    public ValueType type() {
        return TYPE;
    }

    @Override
    public String encodingName() {
        return expiries != null && isListpack() ? "listpackex" : super.encodingName();
    }

    @Override
    public boolean isEmpty() {
        return size() == 0;
    }

    @Override
    public HashValue frozen() {
        return new HashValue(this, false);
    }

    @Override
    public HashValue duplicate() {
        return new HashValue(this, true);
    }

    @Override
    public void checkpoint(UndoLog log) {
        super.checkpoint(log);
        FieldExpiries old = expiries;
        log.add(() -> expiries = old);
        if (old != null) {
            old.checkpoint(log);
        }
    }

    @Override
    public long duplicateBytes() {
        return super.duplicateBytes() + (expiries == null ? 0 : expiries.memoryBytes());
    }

    @Override
    public long nextFieldExpiry() {
        return expiries == null ? KeyspaceView.NEVER : expiries.at(0);
    }

    @Override
    public long lastFieldExpiry() {
        return expiries == null || expiries.size() < size() ? KeyspaceView.NEVER : expiries.at(expiries.size() - 1);
    }

    @Override
    public int expiringFieldCount() {
        return expiries == null ? 0 : expiries.size();
    }

    @Override
    public void shiftTimes(long millis) {
        List<Bytes> expiring =
                firstToExpire(expiringFieldCount()).stream().map(Bytes::copy).toList();
        expiring.forEach(field -> setExpiry(field, Math.max(1, expiryOf(field) + millis)));
    }

    @Override
    public int removeExpired(long nowMillis, int limit) {
        if (expiries == null) {
            return 0;
        }
        List<Bytes> expired = firstToExpire(Math.min(limit, expiries.countBefore(nowMillis + 1)));
        expiries.removeFirst(expired.size());
        expired.forEach(super::remove);
        dropExpiriesIfEmpty();
        return expired.size();
    }

    @Override
    public long memoryBytes() {
        return super.memoryBytes() + (expiries == null ? 0 : expiries.memoryBytes());
    }

    /**
     * <pre>
     * hash = fields [expiries]     see FieldStore, ListpackExpiries and HashtableExpiries
     * encoding of the fields = 0 listpack | 1 hashtable | 2 listpack with expiries | 3 hashtable with expiries
     * </pre>
     */
    @Override
    public void writeTo(ByteWriter out) {
        writeFields(out, expiries == null ? 0 : WITH_EXPIRIES);
        if (expiries != null) {
            expiries.writeTo(out);
        }
    }

    static HashValue readFrom(ByteReader in) {
        int encoding = in.u8();
        HashValue hash = new HashValue(in.i64());
        hash.readFields(in, encoding & ~WITH_EXPIRIES);
        if ((encoding & WITH_EXPIRIES) != 0) {
            hash.expiries = hash.isListpack()
                    ? ListpackExpiries.readFrom(in, hash.size())
                    : HashtableExpiries.readFrom(in, hash);
        }
        return hash;
    }

    @Override
    public void abandonOrder() {
        if (expiries instanceof ListpackExpiries listed) {
            HashtableExpiries named = new HashtableExpiries(seed());
            for (Bytes field : firstToExpire(listed.size())) {
                named.put(field, listed.at(named.size()));
            }
            expiries = named.size() == 0 ? null : named;
        }
        super.abandonOrder();
    }
}
