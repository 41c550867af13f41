// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import java.io.IOException;

/** This replica lacks the requested bytes of a segment. Another replica may have them. */
public final class MissingSegmentException extends IOException {
    private static final long serialVersionUID = 1L;

    MissingSegmentException(String message) {
        super(message);
    }
}
