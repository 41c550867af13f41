// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.ordered.SortedIndex;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A database's hidden keyspace for one command. Its keys never expire, and cause no keyspace notifications. */
final class HiddenKeys implements HiddenKeyspace {
    /** The work units of one lookup or change. */
    private static final int ACCESS_WORK_UNITS = 4;

    private final NumberedView view;
    private final GroupKeys group;
    private final long version;

    /** @param version of the mutation; 0 for a query */
    HiddenKeys(NumberedView view, long version) {
        view.requireMain();
        var _ = view.held();
        this.view = view;
        this.group = view.keys;
        this.version = version;
    }

    /** Builds the index of the hidden keys in a table. */
    static SortedIndex indexOf(KeyTable table) {
        List<Object> slots = new ArrayList<>();
        KeyTable.Cursor cursor = table.cursorFrom(0);
        while (cursor.advance()) {
            slots.add(cursor.slot());
        }
        slots.sort(Slot::compareKeys);
        return new SortedIndex(Slot::compareKey, slots);
    }

    private NumberedKeys table() {
        view.chargeWork(ACCESS_WORK_UNITS);
        return group.at(view.database, GroupKeys.HIDDEN);
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        return valueOf(table().find(key));
    }

    @Override
    public @Nullable Entry ceiling(Bytes key) {
        SortedIndex index = table().index;
        return index == null ? null : entryOf(index.ceiling(key));
    }

    @Override
    public @Nullable Entry lower(Bytes key) {
        SortedIndex index = table().index;
        return index == null ? null : entryOf(index.lower(key));
    }

    @Override
    public @Nullable Bytes put(Bytes key, Bytes value) {
        requireMutation();
        view.chargeWork(ACCESS_WORK_UNITS + value.length() / Value.BYTES_PER_WORK_UNIT);
        Object slot = Slot.of(key, new StringValue(value), KeyspaceView.NEVER, version);
        return valueOf(group.atToChange(view.database, GroupKeys.HIDDEN).put(key, slot));
    }

    @Override
    public @Nullable Bytes remove(Bytes key) {
        requireMutation();
        return valueOf(table().remove(key));
    }

    private void requireMutation() {
        if (version == 0) {
            throw new IllegalStateException("a query cannot change hidden keys");
        }
    }

    private static @Nullable Bytes valueOf(@Nullable Object slot) {
        return slot == null ? null : ((StringValue) Slot.value(slot)).peek();
    }

    private static @Nullable Entry entryOf(@Nullable Object slot) {
        return slot == null ? null : new Entry(Slot.key(slot), ((StringValue) Slot.value(slot)).peek());
    }

    @Override
    public long nowMillis() {
        return view.nowMillis() - view.aheadMillis();
    }

    @Override
    public long seed() {
        return view.draw(view.database);
    }

    @Override
    public boolean isFull() {
        return version != 0 && group.budget().isExhausted();
    }

    @Override
    public boolean isOverdrawn() {
        return version != 0 && group.budget().isOverdrawn();
    }

    @Override
    public void reserve(long bytes) {
        requireMutation();
        group.budget().reserve(bytes);
    }
}
