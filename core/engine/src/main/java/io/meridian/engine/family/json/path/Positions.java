// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.path;

/**
 * Resolves array indexes as RedisJSON does: negative indexes count from the end, and the result is clamped to the
 * array.
 */
public final class Positions {
    private Positions() {}

    /** Resolves a command's index. An index past the end means the last element; 0 for an empty array. */
    public static int element(long index, int size) {
        return Math.min(boundary(index, size), Math.max(0, size - 1));
    }

    /** Resolves a path's index. An index past the end resolves to the size. */
    static int boundary(long index, int size) {
        return (int) (index >= 0 ? Math.min(index, size) : Math.max(0, index + size));
    }
}
