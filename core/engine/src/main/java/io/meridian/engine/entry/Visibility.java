// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The two halves of the levels {@code region} and {@code linearizable} on one replica: the index that a read must wait
 * for, and the wait that makes a write visible in a region.
 *
 * <p>Thread-safe, and never blocks. Each callback runs once, on any thread, possibly before the method returns, and
 * must be short.
 */
public interface Visibility {
    /**
     * A read that began before its index was requested may run on any replica that has applied the index.
     *
     * @param holder a node of this region that has applied it; empty if only the leader is known to have
     */
    record ReadIndex(long incarnation, long index, String holder) {}

    /** Whether {@link #readIndex} can succeed: below feature level 5, only on the leader. */
    boolean findsReadIndexes();

    /**
     * Finds a read index. Concurrent callers share a round trip.
     *
     * @param isLinearizable whether it covers everything that any client has seen, rather than the writes that this
     *     node's region has acknowledged
     * @param completion receives null if too few nodes have answered in time
     */
    void readIndex(boolean isLinearizable, Consumer<@Nullable ReadIndex> completion);

    /** Whether no write is acknowledged in this region before this replica has applied it, so a read needs no index. */
    boolean hasAllRegionWrites();

    /** Whether a write that is applied here needs {@link #whenVisibleIn} before that region acknowledges it. */
    boolean hasQuorum(String region);

    /**
     * Reports whether every later read index of a region covers an entry of this replica's history. It gives up after
     * a few seconds, and may then be called again.
     */
    void whenVisibleIn(String region, long index, Consumer<Boolean> completion);
}
