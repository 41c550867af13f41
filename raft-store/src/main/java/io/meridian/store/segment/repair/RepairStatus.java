// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment.repair;

import io.meridian.store.segment.MissingSegment;
import java.util.List;

/**
 * What a replica lacks, as of about a second ago.
 *
 * @param unavailable the missing segments that no node has sent in several attempts
 * @param problem why the replica cannot store segments now; empty if it can
 */
public record RepairStatus(long missingSegments, long missingBytes, List<MissingSegment> unavailable, String problem) {
    static final RepairStatus COMPLETE = new RepairStatus(0, 0, List.of(), "");
}
