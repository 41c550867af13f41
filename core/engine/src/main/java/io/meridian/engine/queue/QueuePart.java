// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.part.HistoryChange;
import io.meridian.engine.part.PartContext;
import io.meridian.engine.part.PartSpec;
import io.meridian.engine.part.TablePart;
import io.meridian.engine.part.ValuePart;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.usage.GroupUsage;
import io.meridian.engine.usage.QueueUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** The queues of a group's databases: their tables, and their usage, which is known even while a database sleeps. */
public final class QueuePart extends ValuePart<QueueUsage> implements TablePart {
    private final RestoreHook onRestored;
    private final List<Publication.Result> published = new ArrayList<>();

    public QueuePart(PartContext group, RestoreHook onRestored) {
        super(
                group,
                PartSpec.of("queue", PartSpec.Scope.MAIN_GROUP, 23).movedAs(23),
                FeatureLevels.LEVEL_3,
                QueueUsage.NONE,
                QueueUsage::readFrom,
                QueueUsage::writeTo);
        this.onRestored = onRestored;
    }

    QueueUsage usage(int database) {
        return get(database);
    }

    @Override
    public void put(int database, @Nullable QueueUsage usage) {
        super.put(database, usage == null || usage.isEmpty() ? null : usage);
    }

    /** Visits the databases whose queues the group serves and that have ever used them, by id. It wakes none. */
    public void forEachServed(ObjIntConsumer<QueueUsage> visitor) {
        forEach((database, usage) -> {
            if (group.isMain(database)) {
                visitor.accept(usage, database);
            }
        });
    }

    /** The heap bytes of a database's queue. It does not wake the database. */
    public long memoryBytes(int database) {
        return group.rows().bytesOf(this, database);
    }

    /** See {@link DatabaseCopy#messagesPerDay}; 0 for a configured database. */
    long ownMessagesPerDay(int database) {
        DatabaseCopy copy = group.databases().find(database);
        return copy == null ? 0 : copy.messagesPerDay();
    }

    /** What the running command, transaction or script has published. The caller that applies it clears the list. */
    public List<Publication.Result> published() {
        return published;
    }

    @Override
    public int firstTag() {
        return Alarms.TAG;
    }

    @Override
    public int lastTag() {
        return 127;
    }

    @Override
    public GroupUsage addUsage(GroupUsage report, int database, long wallSecond, long firstDay, long lastDay) {
        return report.with(usage(database).between(firstDay, lastDay));
    }

    @Override
    public Optional<String> exportWarning(int database, long rowBytes) {
        return rowBytes == 0
                ? Optional.empty()
                : Optional.of(
                        "the database's queue is not in the file: only a backup has its messages, schedules and workflows");
    }

    @Override
    public void rolledBack() {
        published.clear();
    }

    @Override
    public void historyChanged(HistoryChange change) {
        if (change.cause() == HistoryChange.Cause.ROWS_REMOVED) {
            put(change.database(), usage(change.database()).with(QueueUsage.Status.EMPTY));
        }
    }

    @Override
    public boolean afterRestore(HiddenKeyspace keys, Restore restore) {
        return onRestored.adapt(keys, restore);
    }
}
