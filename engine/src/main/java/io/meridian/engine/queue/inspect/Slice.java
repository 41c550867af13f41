// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.inspect;

import java.util.List;
import java.util.Optional;

/**
 * What one read of a search has found.
 *
 * @param bytes about how large the matches are
 * @param rest empty if the search has ended
 * @param isFull whether the rest starts with a match that did not fit; otherwise it may have none
 */
public record Slice(List<Match> matches, long bytes, Optional<Cursor> rest, boolean isFull) {}
