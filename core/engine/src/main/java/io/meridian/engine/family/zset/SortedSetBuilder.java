// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.zset;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.SipHash;
import io.meridian.engine.value.FieldTable;

/**
 * Bulk-loads a sorted set from members in any order, which for large sets is much faster than inserting them one by
 * one.
 */
public final class SortedSetBuilder {
    private final long seed;
    private final FieldTable members;

    /** @param seed see {@link SortedSetValue#SortedSetValue} */
    public SortedSetBuilder(long seed) {
        this.seed = seed;
        this.members = new FieldTable(SipHash.seeded(seed), 0);
    }

    /** Adds a copy of a member. Throws CorruptBytesException if the score is NaN. */
    public void add(Bytes member, double score) {
        if (Double.isNaN(score)) {
            throw new CorruptBytesException("a score that is not a number");
        }
        members.append(member, Scored.bytes(score));
    }

    /** The heap size of the members so far, as {@link FieldTable#memoryBytes} counts it. */
    public long memoryBytes() {
        return members.memoryBytes();
    }

    /**
     * Returns the set, as a listpack if the members are few and short. Throws CorruptBytesException for a duplicate
     * member.
     */
    public SortedSetValue build() {
        return SortedSetValue.of(seed, members);
    }
}
