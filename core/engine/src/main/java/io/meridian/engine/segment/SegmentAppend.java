// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.segment;

import io.meridian.engine.Bytes;

/**
 * A batch that an applied entry adds to a segment's file. Applying the entry again yields the same one.
 *
 * @param before the segment without this batch, which therefore starts at its length
 * @param records what follows the header; may be a slice of the log entry
 */
public record SegmentAppend(int database, Segment before, BatchHeader header, Bytes records) {}
