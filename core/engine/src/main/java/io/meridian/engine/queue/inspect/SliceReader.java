// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.inspect;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.QueueTables;
import io.meridian.engine.queue.StoredMessage;
import io.meridian.engine.queue.inspect.Filter.Field;
import io.meridian.engine.queue.model.DeadLetter;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.Event;
import io.meridian.engine.queue.model.Progress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Runs one {@link SearchMessages}. */
final class SliceReader {
    /**
     * Limit (queue-steps): Read of a search | {ROWS_MAX} rows, fewer if they have large headers;
     * {Candidates.CHAINED_EVENTS_MAX} events of messages named by id | The request reads again
     *
     * <p>A read holds the group's lock.
     */
    private static final int ROWS_MAX = 1_000;

    /** Decoding this many bytes of options and headers counts as one more row. */
    private static final int BYTES_PER_ROW = 1 << 10;

    private final QueueState queue;
    private final Tables tables;
    private final SearchMessages search;
    private final Filter filter;
    private final Cursor cursor;
    private final List<Match> matches = new ArrayList<>();
    private long bytes;
    private long rows;

    SliceReader(QueueState queue, SearchMessages search) {
        this.queue = queue;
        this.tables = queue.tables();
        this.search = search;
        this.filter = search.filter();
        this.cursor = search.cursor().boundTo(queue, QueueTables.DEAD_LETTERS);
    }

    Slice read() {
        Iterator<Key> keys = new Candidates(queue, filter, cursor).keys().iterator();
        while (keys.hasNext()) {
            Key key = keys.next();
            if (++rows > ROWS_MAX) {
                return new Slice(matches, bytes, Optional.of(cursor.resumingAt(key)), false);
            }
            Optional<Match> match = matchAt(key);
            if (match.isEmpty()) {
                continue;
            }
            if (matches.size() >= search.count() || bytes >= search.bytesMax()) {
                return new Slice(matches, bytes, Optional.of(cursor.resumingAt(key)), true);
            }
            add(match.get().shortenedTo(search.bodyBytesMax()));
        }
        return new Slice(matches, bytes, Optional.empty(), false);
    }

    private Optional<Match> matchAt(Key key) {
        return switch (cursor.listing()) {
            case MESSAGES -> unfinishedAt(key);
            case DEAD_LETTERS -> matchOf(tables.get(QueueTables.DEAD_LETTERS, key));
            case EVENTS -> matchOf(tables.get(QueueTables.EVENTS, key));
            case RUNS, DEAD_RUNS -> throw new IllegalStateException("there are no such candidates");
        };
    }

    private Optional<Match> unfinishedAt(Key key) {
        Progress.Stage stage = tables.get(QueueTables.PROGRESS, key).stage();
        if (stage.isFinal() || !filter.allows(Field.STAGE, stage.name())) {
            return Optional.empty();
        }
        return matchOf(key.firstNumber(), Optional.empty(), Optional.empty())
                .filter(match -> filter.covers(match.message().createdMillis()));
    }

    private Optional<Match> matchOf(DeadLetter letter) {
        boolean mayMatch = letter.message() <= cursor.lastNumber()
                && filter.covers(letter.millis())
                && allowsStatusOf(Optional.of(letter.response()));
        return mayMatch ? matchOf(letter.message(), Optional.of(letter), Optional.empty()) : Optional.empty();
    }

    private Optional<Match> matchOf(Event event) {
        boolean mayMatch = filter.covers(event.millis())
                && filter.allows(Field.STATE, event.state().name())
                && allowsStatusOf(event.response());
        return mayMatch ? matchOf(event.message(), Optional.empty(), Optional.of(event)) : Optional.empty();
    }

    private boolean allowsStatusOf(Optional<DestinationResponse> response) {
        return filter.allows(
                Field.RESPONSE_STATUS,
                response.map(given -> Integer.toString(given.status())).orElse(""));
    }

    private Optional<Match> matchOf(long message, Optional<DeadLetter> letter, Optional<Event> event) {
        StoredMessage stored = queue.messages().find(message).orElseThrow();
        rows += bytesBesidesBody(message, stored.spec().body().length()) / BYTES_PER_ROW;
        boolean isMatch = filter.matches(stored.spec())
                && filter.allows(Field.MESSAGE_ID, stored.message().id());
        return isMatch ? Optional.of(Match.of(stored, letter, event)) : Optional.empty();
    }

    private void add(Match match) {
        matches.add(match);
        bytes += bytesBesidesBody(match.message().number(), match.bodyBytes())
                + match.stored().spec().body().length()
                + match.letter()
                        .map(DeadLetter::response)
                        .or(() -> match.event().flatMap(Event::response))
                        .map(response -> response.body().length())
                        .orElse(0);
    }

    private long bytesBesidesBody(long message, long bodyBytes) {
        return tables.sizeOf(QueueTables.MESSAGES, Key.of(message)) - bodyBytes;
    }
}
