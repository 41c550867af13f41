// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.history;

/**
 * A place in the log of a group.
 *
 * @param group empty where the node does not tell it
 */
public record Position(String group, long index) {
    /** Stands for a position that is not told. */
    public static final Position NONE = new Position("", 0);
}
