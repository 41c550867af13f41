// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

/**
 * A size, count or interval at which the code takes another path, such as starting a new file or slicing a scan.
 *
 * <p>A node always uses the standard value. The simulator replaces {@link #get} with one that it draws for each
 * scenario, equally on all nodes, so that little data reaches the code that is meant for much. The code must therefore
 * be correct with any value from the smallest on, and no static initializer may call {@link #get}.
 *
 * @param name unique, for the simulator's timeline
 */
public record Threshold(String name, int standard, int smallest) {
    public Threshold {
        if (smallest < 0 || smallest >= standard) {
            throw new IllegalArgumentException("the threshold " + name + " has no range");
        }
    }

    public int get() {
        return standard;
    }
}
