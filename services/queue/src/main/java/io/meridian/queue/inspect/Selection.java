// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.inspect;

import io.meridian.engine.queue.inspect.Cursor;
import io.meridian.engine.queue.inspect.Filter;
import io.meridian.engine.queue.inspect.Filter.Field;
import io.meridian.engine.queue.inspect.Listing;
import io.meridian.engine.queue.inspect.Match;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.paging.BusyRetries;
import io.meridian.queue.paging.Cursors;
import io.meridian.queue.paging.Page;
import io.meridian.queue.paging.Parameters;
import java.util.Optional;

/** What a request selects from a list, and where in the list it starts. */
public record Selection(Parameters parameters, Listing listing) {
    static final String MESSAGE_IDS = "messageIds";
    static final String DEAD_LETTER_IDS = "dlqIds";

    /** Shortens the bodies in a response. QStash has no such parameter. */
    static final String BODY_BYTES = "maxBodyBytes";

    /** Another name of {@link #BODY_BYTES}, which Upstash's MCP server sends. */
    static final String TRIM_BODY = "trimBody";

    static final int DEFAULT_COUNT = 100;

    /** Ids override the other conditions, as in QStash, but those must still be valid. */
    Filter filter() {
        Filter conditions = Filters.parseWithOutcome(parameters);
        Optional<Filter> messages = parameters.ids(MESSAGE_IDS).map(ids -> Filter.ALL.and(Field.MESSAGE_ID, ids));
        return parameters
                .ids(DEAD_LETTER_IDS)
                .map(ids -> Filter.ALL.and(Field.DEAD_LETTER_ID, ids))
                .or(() -> messages)
                .orElse(conditions);
    }

    /** A cursor keeps the order of its first page. */
    public Cursor start(boolean isEarliestFirstByDefault) {
        Cursor first = Cursor.start(listing, parameters.isEarliestFirst(isEarliestFirstByDefault));
        Cursor cursor = timeInCursor().isPresent()
                ? first
                : parameters.cursor(Cursor.class).orElse(first);
        if (cursor.listing() != listing) {
            throw Cursors.invalid();
        }
        return cursor;
    }

    /** The JavaScript SDK cannot pass a cursor along with ids, so those get the largest page. */
    int count() {
        boolean hasIds = parameters.has(MESSAGE_IDS) || parameters.has(DEAD_LETTER_IDS);
        return parameters.count(hasIds ? Parameters.COUNT_MAX : DEFAULT_COUNT);
    }

    Page<Match> readPage(QueueCall call) {
        Filter filter = filter();
        long toMillis = timeInCursor().filter(millis -> millis > 0).orElse(Long.MAX_VALUE);
        return Page.read(
                new BusyRetries(call),
                Page.ofMessages(
                        filter.between(filter.fromMillis(), Math.min(filter.toMillis(), toMillis)),
                        bodyBytesMax(parameters)),
                start(false),
                count());
    }

    /** Older QStash clients send a time as the log's cursor; 0 means the start. */
    private Optional<Long> timeInCursor() {
        return parameters
                .one("cursor")
                .filter(cursor -> listing == Listing.EVENTS && Parameters.isNumber(cursor))
                .map(Long::parseLong);
    }

    static int bodyBytesMax(Parameters parameters) {
        return (int) Math.min(
                parameters
                        .number(BODY_BYTES)
                        .or(() -> parameters.trimmedLength(TRIM_BODY))
                        .orElse(Long.MAX_VALUE),
                Integer.MAX_VALUE);
    }
}
