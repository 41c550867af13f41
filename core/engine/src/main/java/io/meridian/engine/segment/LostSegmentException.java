// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.segment;

import java.io.IOException;

/**
 * Every node has answered that it lacks some bytes of a segment. They are lost, unless the segment has been deleted in
 * a newer state than the reader's.
 */
public final class LostSegmentException extends IOException {
    private static final long serialVersionUID = 1L;

    public LostSegmentException(String message) {
        super(message);
    }
}
