// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.DatabaseMap;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.SortedIndex;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.part.PartContext;
import io.meridian.engine.part.ResidentRows;
import io.meridian.engine.part.StoredRows;
import io.meridian.engine.part.TablePart;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Follows the hidden keys of a group's databases: it lists their alarms, and tells each part about its own rows. */
final class HiddenTables implements StoredRows {
    /** Only of the databases whose hidden keys the group serves now. */
    final Alarms alarms;

    private final DatabaseMap<DatabaseKeys> byId;
    private final DatabaseMap<DatabaseKeys> staged;
    private final PartContext group;
    private final List<TablePart> parts;
    // By table tag, the position of its part; -1 if it has none.
    private final int[] owners = new int[Table.INCOMPLETE_TAG + 1];

    HiddenTables(
            DatabaseMap<DatabaseKeys> byId,
            DatabaseMap<DatabaseKeys> staged,
            PartContext group,
            List<TablePart> parts) {
        this.byId = byId;
        this.staged = staged;
        this.group = group;
        this.parts = parts;
        this.alarms = new Alarms(group.effects()::alarmsChanged);
        Arrays.fill(owners, -1);
        for (int position = 0; position < parts.size(); position++) {
            Arrays.fill(
                    owners, parts.get(position).firstTag(), parts.get(position).lastTag() + 1, position);
        }
    }

    /** Follows the creation or loading of a database's table of hidden keys. */
    void installed(DatabaseKeys owner, SortedIndex index) {
        owner.rows = new ResidentRows(index, parts, Slot::hiddenEntry, HiddenTables::heapBytesOf);
        owner.firstAlarm = owner.rows.firstAlarm();
        replaced(owner);
    }

    /** Follows a change of one hidden key, which the index already has. */
    void changed(DatabaseKeys owner, Bytes key, @Nullable Object before, @Nullable Object after) {
        ResidentRows rows = Objects.requireNonNull(owner.rows);
        int tag = key.at(0) & 0xFF;
        if (tag == Alarms.TAG) {
            owner.firstAlarm = rows.firstAlarm();
            listAlarm(owner.id);
        }
        int position = owners[tag];
        if (position > 0) {
            rows.count(position, heapBytesOf(after) - heapBytesOf(before));
        }
        if (position >= 0 && parts.get(position).watches(tag)) {
            parts.get(position)
                    .rowChanged(owner.idOrStagingId(), tag, Slot.hiddenValue(before), Slot.hiddenValue(after));
        }
    }

    private static long heapBytesOf(@Nullable Object slot) {
        return slot == null ? 0 : Slot.memoryBytes(slot) + SortedIndex.ITEM_BYTES;
    }

    /** Call before all hidden keys are removed, asleep or not, and {@link #replaced} afterwards. */
    void beforeDrop(DatabaseKeys owner) {
        parts.forEach(part -> part.beforeRowsDropped(owner.idOrStagingId()));
        owner.firstAlarm = Alarms.NEVER;
    }

    /** See {@link TablePart#rowsReplaced}. */
    void replaced(DatabaseKeys owner) {
        if (!owner.isStaged) {
            listAlarm(owner.id);
            parts.forEach(part -> part.rowsReplaced(owner.id));
        }
    }

    void servingChanged(int database) {
        listAlarm(database);
        parts.forEach(part -> part.servingChanged(database));
    }

    private void listAlarm(int database) {
        DatabaseKeys keys = byId.get(database);
        alarms.set(database, keys != null && group.servesRows(database) ? keys.firstAlarm : Alarms.NEVER);
    }

    /** What the stub of a resident database must say about its hidden keys. */
    SleepingKeys.Hidden summarize(DatabaseKeys owner) {
        List<SleepingKeys.Summary> summaries = new ArrayList<>();
        for (int position = 1; position < parts.size(); position++) {
            TablePart part = parts.get(position);
            Bytes summary = part.summarize(owner.id, bytesOf(part, owner.id));
            if (!summary.isEmpty()) {
                summaries.add(new SleepingKeys.Summary(part.firstTag(), summary.copy()));
            }
        }
        return new SleepingKeys.Hidden(owner.firstAlarm, owner.secrets(), summaries);
    }

    private @Nullable DatabaseKeys find(int id) {
        return DatabaseIds.isStaging(id) ? staged.get(DatabaseIds.ownerOf(id)) : byId.get(id);
    }

    @Override
    public @Nullable ResidentRows resident(int database) {
        DatabaseKeys keys = find(database);
        return keys == null ? null : keys.rows;
    }

    @Override
    public Bytes summary(TablePart part, int database) {
        DatabaseKeys keys = find(database);
        SleepingKeys stub = keys == null ? null : keys.stub;
        return stub == null ? Bytes.EMPTY : stub.hidden().summaryOf(part.firstTag());
    }

    @Override
    public long bytesOf(TablePart part, int database) {
        int position = owners[part.firstTag()];
        DatabaseKeys keys = find(database);
        if (keys == null) {
            return 0;
        }
        if (position > 0) {
            if (keys.rows != null) {
                return keys.rows.bytes(position);
            }
            Bytes summary = summary(part, database);
            return summary.isEmpty() ? 0 : part.sleepingBytes(database, summary);
        }
        long bytes = keys.hiddenBytes();
        for (int other = 1; other < parts.size(); other++) {
            bytes -= bytesOf(parts.get(other), database);
        }
        return bytes;
    }

    @Override
    public void forEach(IntConsumer action) {
        byId.forEach((_, id) -> action.accept(id));
        staged.forEach((_, id) -> action.accept(DatabaseIds.stagingOf(id)));
    }
}
