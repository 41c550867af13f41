// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.eviction;

/**
 * A key's access statistics on one node (OBJECT IDLETIME, OBJECT FREQ).
 *
 * @param idleSeconds since the last access, capped at seven hours
 * @param frequency the LFU counter from 0 to 255; {@link #NOT_COUNTED} unless the policy is LFU
 */
public record KeyAccess(int idleSeconds, int frequency) {
    public static final int NOT_COUNTED = -1;

    /** The statistics that commands inside a log entry see, because an entry's outcome must not depend on the node. */
    public static final KeyAccess HIDDEN = new KeyAccess(0, NOT_COUNTED);

    public boolean isCounted() {
        return frequency != NOT_COUNTED;
    }
}
