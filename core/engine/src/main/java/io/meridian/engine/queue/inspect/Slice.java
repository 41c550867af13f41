// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.inspect;

import java.util.List;
import java.util.Optional;

/** What one {@link SearchMessages} has found. */
public record Slice(List<Match> matches, long bytes, Optional<Cursor> rest, boolean isFull)
        implements SearchResult<Match> {}
