// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.hash;

import io.meridian.engine.Bytes;
import io.meridian.engine.keyspace.KeyspaceView;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A view of a hash that hides fields which have expired but are not removed yet.
 *
 * <p>Expired fields are few or about to be removed, so methods that visit many fields first collect the expired
 * positions.
 */
final class UnexpiredFields implements Fields {
    // When picking fewer than 1/FEW_PART of the fields, resolving each pick separately is cheaper than collecting all
    // expired positions.
    private static final int FEW_PART = 4;

    // The work units for looking up a field by name.
    private static final long FIELD_WORK_UNITS = 4;

    private final HashValue hash;
    private final FieldExpiries expiries;
    private final KeyspaceView keys;

    UnexpiredFields(HashValue hash, FieldExpiries expiries, KeyspaceView keys) {
        this.hash = hash;
        this.expiries = expiries;
        this.keys = keys;
    }

    @Override
    public int size() {
        return hash.size() - expiredCount();
    }

    @Override
    public @Nullable Bytes get(Bytes field) {
        Bytes value = hash.get(field);
        return value == null || hasExpired(field) ? null : value;
    }

    @Override
    public boolean contains(Bytes field) {
        return hash.contains(field) && !hasExpired(field);
    }

    @Override
    public long expiryOf(Bytes field) {
        return hash.expiryOf(field);
    }

    @Override
    public void forEach(BiConsumer<Bytes, Bytes> visitor) {
        int[] expired = expiredPositions();
        int[] next = {0, 0};
        hash.forEach((field, value) -> {
            if (next[1] < expired.length && expired[next[1]] == next[0]) {
                next[1]++;
            } else {
                visitor.accept(field, value);
            }
            next[0]++;
        });
    }

    @Override
    public void visit(int[] positions, BiConsumer<Bytes, Bytes> visitor) {
        int count = expiredCount();
        if (expiries instanceof HashtableExpiries named && positions.length < (hash.size() - count) / FEW_PART) {
            hash.visit(
                    Arrays.stream(positions)
                            .map(position -> unexpiredFrom(position, named, count))
                            .toArray(),
                    visitor);
            return;
        }
        int[] expired = expiredPositions();
        hash.visit(
                Arrays.stream(positions)
                        .map(position -> position + expiredUpTo(position, expired))
                        .toArray(),
                visitor);
    }

    /**
     * Maps each position below the visible size to a distinct unexpired field. The first field to expire redirects to
     * the hash's last position, the second to the one before it, and so on, until an unexpired field is reached. No two
     * fields redirect to the same position, and none to a position below the visible size, so chains never merge. All
     * chains together have at most as many hops as there are expired fields.
     */
    private int unexpiredFrom(int position, HashtableExpiries named, int expiredCount) {
        int at = position;
        int rank = named.rankOf(hash.fieldAt(at));
        while (rank >= 0 && rank < expiredCount) {
            keys.chargeWork(FIELD_WORK_UNITS);
            at = hash.size() - 1 - rank;
            rank = named.rankOf(hash.fieldAt(at));
        }
        return at;
    }

    /** The number of expired fields before the unexpired field at this position. */
    private static int expiredUpTo(int position, int[] expired) {
        int low = 0;
        int high = expired.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (expired[middle] - middle <= position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    @Override
    public long scan(long cursor, long count, BiConsumer<Bytes, Bytes> visitor) {
        return hash.scan(cursor, count, (field, value) -> {
            if (hasExpired(field)) {
                keys.chargeWork(1);
            } else {
                visitor.accept(field, value);
            }
        });
    }

    private boolean hasExpired(Bytes field) {
        return keys.isExpired(hash.expiryOf(field));
    }

    private int expiredCount() {
        int count = expiries.countBefore(keys.expiryCutoffMillis() + 1);
        // The view must learn of the latest expiry that hides a field.
        var _ = count > 0 && keys.isExpired(expiries.at(count - 1));
        return count;
    }

    /** The positions of the expired fields, in ascending order. */
    private int[] expiredPositions() {
        int count = expiredCount();
        if (expiries instanceof ListpackExpiries) {
            return IntStream.range(0, count).toArray();
        }
        keys.chargeWork(count * FIELD_WORK_UNITS);
        BitSet expired = new BitSet(hash.size());
        hash.firstToExpire(count).forEach(field -> expired.set(hash.find(field)));
        return expired.stream().toArray();
    }
}
