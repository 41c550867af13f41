// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.inspect;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.QueueState;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * The keys that a search has yet to visit. Its first slice fixes the bounds, so that it ends however fast the queue
 * grows, and a bulk retry does not meet the failures of its own new messages.
 *
 * @param until exclusive; empty before the first slice
 * @param lastNumber the highest number that the queue had used when the search began
 */
public record Cursor(Listing listing, boolean isEarliestFirst, Bytes from, Bytes until, long lastNumber) {
    public static Cursor start(Listing listing, boolean isEarliestFirst) {
        return new Cursor(listing, isEarliestFirst, Bytes.EMPTY, Bytes.EMPTY, 0);
    }

    /**
     * This cursor, or for a new search one that covers what exists now.
     *
     * @param dead the table of a list of dead letters, whose keys are times rather than numbers
     */
    public Cursor boundTo(QueueState queue, Table<?> dead) {
        if (!until.isEmpty()) {
            return this;
        }
        long last = queue.totals().current().lastNumber();
        Key end = listing == Listing.DEAD_LETTERS || listing == Listing.DEAD_RUNS
                ? queue.tables()
                        .descending(dead, Key.ROOT, Key.ROOT.end())
                        .findFirst()
                        .map(Tables.Row::key)
                        .orElse(Key.ROOT)
                : Key.of(last);
        return new Cursor(listing, isEarliestFirst, from, end.next().bytes(), last);
    }

    /** The rest of the search, starting with a key. */
    public Cursor resumingAt(Key key) {
        return isEarliestFirst
                ? new Cursor(listing, true, key.bytes(), until, lastNumber)
                : new Cursor(listing, false, from, key.next().bytes(), lastNumber);
    }

    /** The keys of a table that are both in a range and still to be visited, in the search's order. */
    public <V> Stream<Key> keysOf(Tables tables, Table<V> table, Key rangeFrom, Key rangeUntil) {
        Key low = from.compareTo(rangeFrom.bytes()) > 0 ? Key.ofBytes(from) : rangeFrom;
        Key high = until.compareTo(rangeUntil.bytes()) < 0 ? Key.ofBytes(until) : rangeUntil;
        return (isEarliestFirst ? tables.ascending(table, low, high) : tables.descending(table, low, high))
                .map(Tables.Row::key);
    }

    /** Like {@link #keysOf}, through an index whose keys are a prefix and then the listed number. */
    public Stream<Key> keysIn(Tables tables, Table<Long> index, Key prefix) {
        Key low = joined(prefix, from);
        Key high = joined(prefix, until);
        return (isEarliestFirst ? tables.ascending(index, low, high) : tables.descending(index, low, high))
                .map(row -> Key.of(row.value()));
    }

    private static Key joined(Key prefix, Bytes rest) {
        ByteWriter out = new ByteWriter(64);
        Stream.of(prefix.bytes(), rest).forEach(part -> out.raw(part.array(), part.offset(), part.length()));
        return Key.ofBytes(out.toBytes());
    }

    /** Those of some keys that are still to be visited, in the search's order. */
    Stream<Key> keysAmong(Stream<Key> keys) {
        Stream<Bytes> left = keys.map(Key::bytes).filter(key -> key.compareTo(from) >= 0 && key.compareTo(until) < 0);
        return left.sorted(isEarliestFirst ? Comparator.naturalOrder() : Comparator.reverseOrder())
                .distinct()
                .map(Key::ofBytes);
    }
}
