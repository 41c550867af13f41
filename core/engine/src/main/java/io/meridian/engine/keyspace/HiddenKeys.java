// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.ordered.SortedIndex;
import io.meridian.engine.part.TablePart;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.value.Value;
import org.jspecify.annotations.Nullable;

/** A database's hidden keyspace for one command. Its keys never expire, and cause no keyspace notifications. */
final class HiddenKeys implements HiddenKeyspace {
    /** The work units of one lookup or change, which takes about 2 microseconds with its encoding. */
    private static final int ACCESS_WORK_UNITS = 16;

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

    private NumberedKeys table() {
        view.chargeWork(ACCESS_WORK_UNITS);
        return group.at(view.database, HiddenKeyspace.NUMBER);
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        return Slot.hiddenValue(table().find(key));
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
        return Slot.hiddenValue(
                group.atToChange(view.database, HiddenKeyspace.NUMBER).put(key, Slot.ofHidden(key, value, version)));
    }

    @Override
    public @Nullable Bytes remove(Bytes key) {
        requireMutation();
        return Slot.hiddenValue(table().remove(key));
    }

    @Override
    public int database() {
        return view.database;
    }

    @Override
    public <P> P part(Class<P> type) {
        return group.parts().get(type);
    }

    @Override
    public void onCommit(Runnable action) {
        requireMutation();
        Savepoint savepoint = group.savepoint();
        if (savepoint == null) {
            action.run();
        } else {
            savepoint.onCommit(action);
        }
    }

    @Override
    public void requireMutation() {
        if (version == 0) {
            throw new IllegalStateException("a query cannot change hidden keys");
        }
    }

    private static @Nullable Entry entryOf(@Nullable Object slot) {
        return slot == null ? null : Slot.hiddenEntry(slot);
    }

    @Override
    public boolean isSplit() {
        KeyOwnership partial = view.partialOwnership();
        return partial != null && partial.layout().isSplit();
    }

    @Override
    public int featureLevel() {
        return view.featureLevel();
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
    public long memoryBytes(Class<?> part) {
        var _ = table();
        return group.context().rows().bytesOf((TablePart) part(part), view.database);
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
    public long headroomBytes() {
        if (version == 0) {
            return Long.MAX_VALUE;
        }
        return isOverdrawn() ? 0 : Math.max(0, group.budget().hiddenLimit() - table().memoryBytes());
    }

    @Override
    public boolean isDiskFull() {
        return version != 0 && group.isDiskFull();
    }

    @Override
    public boolean isOutOfTime() {
        return version != 0 && group.scriptWork().isExhausted();
    }

    @Override
    public void reserve(long bytes) {
        requireMutation();
        group.budget().reserve(bytes);
    }
}
