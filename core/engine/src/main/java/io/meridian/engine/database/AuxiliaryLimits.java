// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

/**
 * How much heap a database's replicated state other than keys may take. That state never sleeps, so a created database
 * gets only a small part of its memory limit for it. Changing a figure needs a feature level.
 *
 * @param scriptBytes for loaded scripts, for cached EVAL scripts, and for functions, each
 * @param subscriberBytes for the subscriber counts of one node
 */
public record AuxiliaryLimits(long scriptBytes, long userBytes, long nonceBytes, long subscriberBytes) {
    /** For configured and adopted databases, which only the fixed limit of each kind of state bounds. */
    public static final AuxiliaryLimits NONE =
            new AuxiliaryLimits(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);

    /**
     * Limit (memory): A created database's [scripts, functions, users and
     * signatures](../concepts/isolation.md#memory-besides-keys) | 1/{DIVISOR} of its memory limit each; at most
     * {SCRIPT_BYTES_MAX} for each kind of script, and {USER_BYTES_MAX} for users | As beyond their other limits
     */
    private static final int DIVISOR = 16;
    /**
     * Limit (memory): A created database's subscriber counts, per node | 1/{SUBSCRIBERS_DIVISOR} of its memory limit |
     * As beyond their other limits
     */
    private static final int SUBSCRIBERS_DIVISOR = 64;

    private static final long SCRIPT_BYTES_MAX = 4 << 20;
    private static final long USER_BYTES_MAX = 1 << 20;

    /** The limits of a created database with this memory limit. */
    public static AuxiliaryLimits of(long memoryBytesMax) {
        long share = memoryBytesMax / DIVISOR;
        return new AuxiliaryLimits(
                Math.min(share, SCRIPT_BYTES_MAX),
                Math.min(share, USER_BYTES_MAX),
                share,
                memoryBytesMax / SUBSCRIBERS_DIVISOR);
    }
}
