// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.capacity;

import java.util.List;
import java.util.Locale;

/** What the rebalancer spreads over a region's nodes. */
public enum Resource {
    /** The bytes of awake databases that cannot go cold. */
    MEMORY,
    /** Those, and the values that may go cold but are read faster from memory. It may exceed a node's memory. */
    WORKING_SET,
    /** The bytes of all keys, values and topics, and the garbage that cold values may leave. */
    DISK,
    /** Writes a second, and a fraction of the reads. */
    LOAD;

    public static final List<Resource> ALL = List.of(values());

    /** The name in tables, metrics and the API. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
