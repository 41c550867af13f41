// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.memory;

/**
 * The heap bytes that a group's keys, values and other replicated state take, updated with every change.
 *
 * <p>The total depends only on what is stored, not on the history of changes, so it is equal on all replicas.
 */
public final class MemoryAccount {
    private long bytes;

    public long bytes() {
        return bytes;
    }

    public void add(long more) {
        bytes += more;
    }
}
