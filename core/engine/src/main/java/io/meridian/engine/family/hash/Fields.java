// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.hash;

import io.meridian.engine.Bytes;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The visible fields of a hash, in a dense order that is the same on every replica.
 *
 * <p>Returned bytes are unaffected by later changes to the hash.
 */
public interface Fields {
    int size();

    /** A field's value; null if it is absent. */
    @Nullable
    Bytes get(Bytes field);

    boolean contains(Bytes field);

    /**
     * An existing field's expiry in group time; {@link io.meridian.engine.keyspace.KeyspaceView#NEVER} if it has none.
     */
    long expiryOf(Bytes field);

    /** Visits all fields with their values, in the dense order. */
    void forEach(BiConsumer<Bytes, Bytes> visitor);

    /**
     * Visits the fields at the given positions, in the order given; see {@link io.meridian.engine.value.Picks}. The
     * mapping from position to field is the same on every replica, but may depend on the number of positions.
     */
    void visit(int[] positions, BiConsumer<Bytes, Bytes> visitor);

    /**
     * Visits some fields starting at a cursor (0 initially), and returns the next cursor (0 when done). A field that
     * exists throughout the scan is visited at least once. A listpack is visited in one call, as in Redis.
     */
    long scan(long cursor, long count, BiConsumer<Bytes, Bytes> visitor);
}
