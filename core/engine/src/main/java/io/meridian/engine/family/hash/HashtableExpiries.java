// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.hash;

import static io.meridian.engine.keyspace.KeyspaceView.NEVER;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.family.zset.SortedSetValue;
import io.meridian.engine.value.UndoLog;
import java.util.ArrayList;
import java.util.List;

/**
 * The field expiry times of a hashtable, stored as a sorted set of field names scored by expiry.
 *
 * <p>A score is exact up to 2^53, and an expiry is at most about 2^46 ms.
 */
final class HashtableExpiries implements FieldExpiries {
    private static final int OBJECT_BYTES = 24;

    private final SortedSetValue expiries;
    // The earliest expiry, cached because every read compares it with the current time.
    private long first;

    /** Creates an empty set of expiry times, with the hash's seed. */
    HashtableExpiries(long seed) {
        this(new SortedSetValue(seed));
    }

    private HashtableExpiries(SortedSetValue expiries) {
        this.expiries = expiries;
        this.first = find(0);
    }

    @Override
    public int size() {
        return expiries.size();
    }

    @Override
    public long at(int rank) {
        return rank == 0 ? first : find(rank);
    }

    private long find(int rank) {
        long[] found = {NEVER};
        expiries.visit(rank, true, (_, expiry) -> {
            found[0] = (long) expiry;
            return false;
        });
        return found[0];
    }

    @Override
    public int countBefore(long millis) {
        return expiries.countWhile(true, (_, expiry) -> expiry < millis);
    }

    /** A field's expiry; NEVER if it has none. */
    long of(Bytes field) {
        double expiry = expiries.score(field);
        return Double.isNaN(expiry) ? NEVER : (long) expiry;
    }

    /** A field's rank in expiry order; -1 if it has no expiry. */
    int rankOf(Bytes field) {
        return expiries.rank(field);
    }

    /** Sets or replaces a field's expiry. */
    void put(Bytes field, long expiryMillis) {
        expiries.put(field, (double) expiryMillis);
        first = find(0);
    }

    /** Removes a field's expiry, if it has one. */
    void remove(Bytes field) {
        if (expiries.remove(field)) {
            first = find(0);
        }
    }

    @Override
    public void removeFirst(int count) {
        expiries.removeRanks(0, count);
        first = find(0);
    }

    /** The given number of fields that expire first; ties are ordered by name. */
    List<Bytes> firstNames(int count) {
        List<Bytes> names = new ArrayList<>(count);
        if (count > 0) {
            expiries.visit(0, true, (name, _) -> {
                names.add(name);
                return names.size() < count;
            });
        }
        return names;
    }

    @Override
    public HashtableExpiries copy() {
        return new HashtableExpiries(expiries.frozen());
    }

    @Override
    public HashtableExpiries duplicate() {
        return new HashtableExpiries(expiries.duplicate());
    }

    @Override
    public void checkpoint(UndoLog log) {
        long oldFirst = first;
        log.add(() -> first = oldFirst);
        expiries.checkpoint(log);
    }

    @Override
    public long memoryBytes() {
        return KEY_BYTES + OBJECT_BYTES + expiries.memoryBytes();
    }

    /** Writes the expiry times in the sorted set format. */
    @Override
    public void writeTo(ByteWriter out) {
        expiries.writeTo(out);
    }

    /** Reads the field expiry times of a hash. */
    static HashtableExpiries readFrom(ByteReader in, HashValue hash) {
        if (!(SortedSetValue.TYPE.reader().apply(in) instanceof SortedSetValue expiries) || expiries.isEmpty()) {
            throw new CorruptBytesException("invalid field expiry times");
        }
        expiries.visit(0, true, (name, _) -> {
            if (!hash.contains(name)) {
                throw new CorruptBytesException("an expiry time for a missing field");
            }
            return true;
        });
        return new HashtableExpiries(expiries);
    }
}
