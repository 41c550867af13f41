// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.paging;

import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.inspect.Cursor;
import io.meridian.engine.queue.inspect.Filter;
import io.meridian.engine.queue.inspect.Match;
import io.meridian.engine.queue.inspect.SearchMessages;
import io.meridian.engine.queue.inspect.SearchResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A page of a list, which may have taken many reads to find.
 *
 * @param rest empty on the last page
 */
public record Page<T>(List<T> matches, Optional<Cursor> rest) {
    /**
     * Limit (messages): Page of messages, dead letters or events | {Parameters.COUNT_MAX} items; no further one after
     * {BYTES_MAX}, or after {READS_MAX} reads if it has one | It has a cursor
     */
    private static final long BYTES_MAX = 4 << 20;

    /** After this many reads a page that has a match is returned, although it is not full. */
    private static final int READS_MAX = 100;

    /** Makes the reads of one list. */
    @FunctionalInterface
    public interface Source<T> {
        QueueOperation<? extends SearchResult<T>> readAt(Cursor cursor, int count, long bytesMax);
    }

    /** The source of messages, dead letters or events. */
    public static Source<Match> ofMessages(Filter filter, int bodyBytesMax) {
        return (cursor, count, bytesMax) -> new SearchMessages(filter, cursor, count, bytesMax, bodyBytesMax);
    }

    /**
     * Reads until the page is full and another match follows, or until the list ends. Clients treat an empty page as
     * the end of the list, so no other page is empty.
     */
    public static <T> Page<T> read(BusyRetries retries, Source<T> source, Cursor start, int count) {
        List<T> matches = new ArrayList<>();
        long bytes = 0;
        Cursor cursor = start;
        for (int reads = 1; ; reads++) {
            SearchResult<T> slice = retries.run(source.readAt(cursor, count - matches.size(), BYTES_MAX - bytes));
            matches.addAll(slice.matches());
            bytes += slice.bytes();
            if (slice.rest().isEmpty() || slice.isFull() || (reads >= READS_MAX && !matches.isEmpty())) {
                return new Page<>(matches, slice.rest());
            }
            cursor = slice.rest().get();
        }
    }
}
