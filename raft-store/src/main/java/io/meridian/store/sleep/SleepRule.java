// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.sleep;

import java.time.Duration;

/**
 * When a database leaves memory.
 *
 * @param idleMillis after this long without a command that uses its keys, or earlier if memory is short
 * @param bytesMax it stays while it is larger than this; 0 if it never sleeps
 */
public record SleepRule(long idleMillis, long bytesMax) {
    public static final SleepRule NEVER = new SleepRule(Long.MAX_VALUE, 0);

    /** A larger database takes seconds to wake. */
    private static final long DEFAULT_BYTES_MAX = 256L << 20;

    /** The rule of a database with its own setting, which applies at any size; zero means never. */
    public static SleepRule requested(Duration idle) {
        return idle.isZero() ? NEVER : new SleepRule(idle.toMillis(), Long.MAX_VALUE);
    }

    /** The rule of a database that follows the node's setting; zero means never. */
    public static SleepRule byDefault(Duration idle) {
        return idle.isZero() ? NEVER : new SleepRule(idle.toMillis(), DEFAULT_BYTES_MAX);
    }
}
