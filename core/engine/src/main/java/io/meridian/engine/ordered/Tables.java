// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.ordered;

import io.meridian.engine.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Typed access to a database's hidden keys for one command, whose changes can be undone until it ends. */
public final class Tables {
    private final HiddenKeyspace keys;
    private final List<Undo> changes = new ArrayList<>();

    /** A stored value with its key. */
    public record Row<V>(Key key, V value) {}

    private record Undo(Bytes key, @Nullable Bytes value) {}

    public Tables(HiddenKeyspace keys) {
        this.keys = keys;
    }

    public <V> Optional<V> find(Table<V> table, Key key) {
        return Optional.ofNullable(keys.get(key.in(table.tag()))).map(table.codec()::decode);
    }

    /** A value that another row refers to, and that therefore exists. */
    public <V> V get(Table<V> table, Key key) {
        return find(table, key)
                .orElseThrow(() -> new IllegalStateException("a " + table.type().getSimpleName() + " is missing"));
    }

    /** The length of an encoded value; 0 if there is none. */
    public int sizeOf(Table<?> table, Key key) {
        Bytes value = keys.get(key.in(table.tag()));
        return value == null ? 0 : value.length();
    }

    public <V> void put(Table<V> table, Key key, V value) {
        Bytes tagged = key.in(table.tag());
        changes.add(new Undo(tagged, keys.put(tagged, table.codec().encode(value))));
    }

    /** Returns whether the row existed. */
    public boolean remove(Table<?> table, Key key) {
        Bytes tagged = key.in(table.tag());
        Bytes old = keys.remove(tagged);
        if (old != null) {
            changes.add(new Undo(tagged, old));
        }
        return old != null;
    }

    /** The first row whose key starts with a prefix. */
    public <V> Optional<Row<V>> first(Table<V> table, Key prefix) {
        return Optional.ofNullable(firstBetween(table, prefix, prefix.end()));
    }

    /** The rows whose keys start with a prefix, in order; see {@link #ascending}. */
    public <V> Stream<Row<V>> rows(Table<V> table, Key prefix) {
        return ascending(table, prefix, prefix.end());
    }

    /**
     * The rows from one key up to but excluding another. The stream is lazy and looks up each row afresh, so the caller
     * may change the table meanwhile. The caller must bound how many rows it takes.
     */
    public <V> Stream<Row<V>> ascending(Table<V> table, Key from, Key until) {
        return walk(() -> firstBetween(table, from, until), row -> firstBetween(table, row.key.next(), until));
    }

    /** The same rows as {@link #ascending}, last first. */
    public <V> Stream<Row<V>> descending(Table<V> table, Key from, Key until) {
        return walk(() -> lastBetween(table, from, until), row -> lastBetween(table, from, row.key));
    }

    @SuppressWarnings("NullAway") // Stream.iterate ends at the first null, and never passes it on.
    private static <V> Stream<Row<V>> walk(Supplier<@Nullable Row<V>> first, Function<Row<V>, @Nullable Row<V>> next) {
        return Stream.iterate(first.get(), Objects::nonNull, next::apply);
    }

    private <V> @Nullable Row<V> firstBetween(Table<V> table, Key from, Key until) {
        HiddenKeyspace.Entry entry = keys.ceiling(from.in(table.tag()));
        return entry == null || entry.key().compareTo(until.in(table.tag())) >= 0 ? null : rowOf(table, entry);
    }

    private <V> @Nullable Row<V> lastBetween(Table<V> table, Key from, Key until) {
        HiddenKeyspace.Entry entry = keys.lower(until.in(table.tag()));
        return entry == null || entry.key().compareTo(from.in(table.tag())) < 0 ? null : rowOf(table, entry);
    }

    private static <V> Row<V> rowOf(Table<V> table, HiddenKeyspace.Entry entry) {
        return new Row<>(
                Key.ofBytes(entry.key().slice(1, entry.key().length())),
                table.codec().decode(entry.value()));
    }

    public boolean hasChanges() {
        return !changes.isEmpty();
    }

    /** Undoes all changes of this command. */
    public void rollBack() {
        rollBackTo(0);
    }

    /** Marks the current state for {@link #rollBackTo}. */
    public int savepoint() {
        return changes.size();
    }

    /** Undoes the changes since a savepoint. */
    public void rollBackTo(int savepoint) {
        while (changes.size() > savepoint) {
            Undo change = changes.removeLast();
            var _ = change.value == null ? keys.remove(change.key) : keys.put(change.key, change.value);
        }
    }
}
