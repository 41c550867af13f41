// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.option.ArgReader;
import org.jspecify.annotations.Nullable;

/** How to delete an entry that consumer groups have pending or have not read yet; named as in Redis. */
enum DeletePolicy {
    /** Delete the entry, and keep its ID in the pending lists. */
    KEEPREF,
    /** Delete the entry, and remove it from all pending lists. */
    DELREF,
    /** Delete the entry only if every group has read and acknowledged it. */
    ACKED;

    /** Consumes the next argument if it is one of these and none was given yet; otherwise returns the given one. */
    static @Nullable DeletePolicy take(ArgReader reader, @Nullable DeletePolicy given) {
        for (DeletePolicy one : values()) {
            if (given == null && reader.take(one.name())) {
                return one;
            }
        }
        return given;
    }
}
