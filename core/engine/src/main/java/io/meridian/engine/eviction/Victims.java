// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.eviction;

import io.meridian.engine.Bytes;
import java.util.List;

/**
 * The keys chosen for eviction from one database.
 *
 * @param keys by numbered database, without duplicates
 * @param bytes the heap bytes of these keys and their values
 * @param isExhaustive whether the policy leaves no other key to evict
 */
public record Victims(List<Numbered> keys, long bytes, boolean isExhaustive) {
    public static final Victims NONE = new Victims(List.of(), 0, true);

    /** The victims in one numbered database; their arrays do not change. */
    public record Numbered(int number, List<Bytes> keys) {}

    public int count() {
        return keys.stream().mapToInt(numbered -> numbered.keys.size()).sum();
    }
}
