// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.inspect;

import java.util.List;
import java.util.Optional;

/** What one read of a search has found. Each kind of match has a record of its own, since a codec needs its type. */
public interface SearchResult<T> {
    List<T> matches();

    /** About how large the matches are in a response. */
    long bytes();

    /** Empty if the search has ended. */
    Optional<Cursor> rest();

    /** Whether the rest starts with a match that did not fit; otherwise it may have none. */
    boolean isFull();
}
