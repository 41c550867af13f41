// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import java.io.IOException;

/** A range of a file does not hold the batches that belong there. */
public final class DamageException extends IOException {
    private static final long serialVersionUID = 1L;

    private final transient Extent extent;
    private final String reason;

    DamageException(Extent extent, String reason) {
        super("the bytes from " + extent.start().position() + " to "
                + extent.end().position() + " are damaged: " + reason);
        this.extent = extent;
        this.reason = reason;
    }

    DamageException narrowedTo(Extent part) {
        return new DamageException(part, reason);
    }

    Extent extent() {
        return extent;
    }
}
