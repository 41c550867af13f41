// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.inspect;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.DeadLetters;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.QueueTables;
import io.meridian.engine.queue.inspect.Filter.Field;
import io.meridian.engine.queue.model.Event;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.model.QueueError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Finds the keys that a search must visit: by id or by time where its filter allows, and otherwise all.
 *
 * <p>Limit (queue-steps): {@code ACTIVE} events of a message that is returned unsent | Two per attempt | Not logged
 */
final class Candidates {
    /** How many events of the messages that a filter names are collected in one read. */
    private static final int CHAINED_EVENTS_MAX = 10_000;

    /** The most events of one attempt: two ACTIVE, one ERROR and one RETRY. */
    private static final int EVENTS_PER_ATTEMPT = 4;

    private final QueueState queue;
    private final Tables tables;
    private final Filter filter;
    private final Cursor cursor;

    Candidates(QueueState queue, Filter filter, Cursor cursor) {
        this.queue = queue;
        this.tables = queue.tables();
        this.filter = filter;
        this.cursor = cursor;
    }

    /** The keys of existing rows, in the search's order. The stream is lazy if it is long. */
    Stream<Key> keys() {
        boolean namesMessages = filter.restricts(Field.MESSAGE_ID);
        return switch (cursor.listing()) {
            case MESSAGES ->
                namesMessages
                        ? cursor.keysAmong(named().map(Tables.Row::key))
                        : byTime(QueueTables.MESSAGES, Message::createdMillis, QueueTables.PROGRESS);
            case DEAD_LETTERS -> deadLetters();
            case EVENTS ->
                namesMessages ? eventsOfNamed() : byTime(QueueTables.EVENTS, Event::millis, QueueTables.EVENTS);
            case RUNS, DEAD_RUNS -> throw QueueError.INVALID.because("the cursor is not of a list of messages");
        };
    }

    /** The progress of the messages whose numbers are in the filter's ids. The search compares the whole ids. */
    private Stream<Tables.Row<Progress>> named() {
        return filter.valuesOf(Field.MESSAGE_ID).stream()
                .map(id -> Key.of(Message.numberOf(id)))
                .flatMap(key ->
                        tables.find(QueueTables.PROGRESS, key).map(found -> new Tables.Row<>(key, found)).stream());
    }

    private Stream<Key> deadLetters() {
        if (filter.restricts(Field.DEAD_LETTER_ID)) {
            return cursor.keysAmong(filter.valuesOf(Field.DEAD_LETTER_ID).stream()
                    .flatMap(id -> queue.deadLetters().find(id).stream())
                    .map(letter -> DeadLetters.keyOf(letter.millis(), letter.message())));
        }
        if (filter.restricts(Field.MESSAGE_ID)) {
            return cursor.keysAmong(named().filter(row -> row.value().deadMillis() != 0)
                    .map(row -> DeadLetters.keyOf(
                            row.value().deadMillis(), row.key().firstNumber())));
        }
        return cursor.keysOf(
                tables,
                QueueTables.DEAD_LETTERS,
                Key.of(filter.fromMillis()),
                Key.of(filter.toMillis()).end());
    }

    /** Follows each message's chain of events. If there may be too many, visits the part of the log that has them. */
    private Stream<Key> eventsOfNamed() {
        List<Tables.Row<Progress>> messages = named().toList();
        long eventsMax = 0;
        long first = Long.MAX_VALUE;
        long last = 0;
        for (Tables.Row<Progress> message : messages) {
            eventsMax += EVENTS_PER_ATTEMPT * (message.value().retried() + 2L);
            first = Math.min(first, message.key().firstNumber());
            last = Math.max(last, message.value().history().lastEvent());
        }
        if (eventsMax > CHAINED_EVENTS_MAX) {
            return cursor.keysOf(
                    tables, QueueTables.EVENTS, Key.of(first), Key.of(last).end());
        }
        List<Key> keys = new ArrayList<>();
        for (Tables.Row<Progress> message : messages) {
            long event = message.value().history().lastEvent();
            while (event != 0) {
                keys.add(Key.of(event));
                event = tables.get(QueueTables.EVENTS, Key.of(event)).previous();
            }
        }
        return cursor.keysAmong(keys.stream());
    }

    /**
     * The keys of a table that is ordered by number. Numbers rise with time since the clock last stepped back, so only
     * the rows from before that step must all be visited.
     *
     * @param walked has the same keys, and may be cheaper to decode
     */
    private <V> Stream<Key> byTime(Table<V> table, ToLongFunction<V> timeOf, Table<?> walked) {
        long ordered = queue.totals().current().timeOrderedFrom();
        long from = filter.fromMillis() == 0 ? ordered : firstAfter(table, timeOf, ordered, filter.fromMillis() - 1);
        long until = filter.toMillis() == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : firstAfter(table, timeOf, from, filter.toMillis());
        Stream<Key> older = cursor.keysOf(tables, walked, Key.ROOT, Key.of(ordered));
        Stream<Key> newer = cursor.keysOf(tables, walked, Key.of(from), Key.of(until));
        return cursor.isEarliestFirst() ? Stream.concat(older, newer) : Stream.concat(newer, older);
    }

    /** Finds by binary search the number, at least {@code lowest}, at which the rows after a time begin. */
    private <V> long firstAfter(Table<V> table, ToLongFunction<V> timeOf, long lowest, long millis) {
        long low = lowest;
        long high = queue.totals().current().lastNumber() + 1;
        while (low < high) {
            long middle = (low + high) >>> 1;
            Optional<Tables.Row<V>> row =
                    tables.ascending(table, Key.of(middle), Key.ROOT.end()).findFirst();
            if (row.isPresent() && timeOf.applyAsLong(row.get().value()) <= millis) {
                low = row.get().key().firstNumber() + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
