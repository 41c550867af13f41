// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.hash;

import static io.meridian.engine.keyspace.KeyspaceView.NEVER;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.value.HeapBytes;
import io.meridian.engine.value.UndoLog;
import java.util.Arrays;

/**
 * The field expiry times of a listpack. Expiring fields come first in the hash, in the same order, so a rank here
 * equals the field's position.
 */
final class ListpackExpiries implements FieldExpiries {
    private static final int OBJECT_BYTES = 16;

    // Copy-on-write.
    private long[] expiries;

    ListpackExpiries() {
        this(new long[0]);
    }

    private ListpackExpiries(long[] expiries) {
        this.expiries = expiries;
    }

    @Override
    public int size() {
        return expiries.length;
    }

    @Override
    public long at(int rank) {
        return rank >= 0 && rank < expiries.length ? expiries[rank] : NEVER;
    }

    @Override
    public int countBefore(long millis) {
        int low = 0;
        int high = expiries.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (expiries[middle] < millis) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Inserts an expiry time before any equal ones, as Redis does, and returns its rank. */
    int add(long expiry) {
        int rank = countBefore(expiry);
        long[] more = new long[expiries.length + 1];
        System.arraycopy(expiries, 0, more, 0, rank);
        System.arraycopy(expiries, rank, more, rank + 1, expiries.length - rank);
        more[rank] = expiry;
        expiries = more;
        return rank;
    }

    /** Removes the expiry time at a rank, if there is one. */
    void removeAt(int rank) {
        if (at(rank) != NEVER) {
            long[] fewer = new long[expiries.length - 1];
            System.arraycopy(expiries, 0, fewer, 0, rank);
            System.arraycopy(expiries, rank + 1, fewer, rank, fewer.length - rank);
            expiries = fewer;
        }
    }

    @Override
    public void removeFirst(int count) {
        expiries = Arrays.copyOfRange(expiries, count, expiries.length);
    }

    @Override
    public ListpackExpiries copy() {
        return new ListpackExpiries(expiries);
    }

    @Override
    public void checkpoint(UndoLog log) {
        long[] old = expiries;
        log.add(() -> expiries = old);
    }

    @Override
    public long memoryBytes() {
        return KEY_BYTES + OBJECT_BYTES + HeapBytes.array((long) expiries.length * Long.BYTES);
    }

    /** <pre>expiries = count:varint (millisAfterPrevious:varint)*</pre> */
    @Override
    public void writeTo(ByteWriter out) {
        out.varint(expiries.length);
        long before = 0;
        for (long expiry : expiries) {
            out.varint(expiry - before);
            before = expiry;
        }
    }

    /** Reads the expiry times of a hash with this many fields. */
    static ListpackExpiries readFrom(ByteReader in, int fields) {
        int count = in.count();
        if (count > fields) {
            throw new CorruptBytesException(count + " expiry times for " + fields + " fields");
        }
        long[] expiries = new long[count];
        long before = 0;
        for (int i = 0; i < count; i++) {
            expiries[i] = before + in.varint();
            if (expiries[i] < before) {
                throw new CorruptBytesException("field expiry times are out of order");
            }
            before = expiries[i];
        }
        return new ListpackExpiries(expiries);
    }
}
