// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment.repair;

import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader.Location;
import java.io.IOException;

/** No node that answers has the requested bytes of a segment. */
final class UnavailableSegmentException extends IOException {
    private static final long serialVersionUID = 1L;

    UnavailableSegmentException(Location location) {
        super(describe(location.segment()));
    }

    static String describe(Segment segment) {
        return "no reachable node has all of the segment with the offsets " + segment.baseOffset() + " to "
                + (segment.endOffset() - 1) + "; a node that is down or a backup may have it: "
                + "see docs/runbooks.md#if-no-node-has-a-segment";
    }
}
