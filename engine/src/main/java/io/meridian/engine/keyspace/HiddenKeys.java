// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.ordered.KeySort;
import io.meridian.engine.ordered.SortedIndex;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.workflow.model.Entry;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentAppend;
import io.meridian.engine.usage.MeteredKeyspace;
import io.meridian.engine.usage.QueueUsage;
import io.meridian.engine.usage.TopicUsage;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A database's hidden keyspace for one command. Its keys never expire, and cause no keyspace notifications. */
final class HiddenKeys implements MeteredKeyspace {
    /** The work units of one lookup or change, which takes about 2 microseconds with its encoding. */
    private static final int ACCESS_WORK_UNITS = 16;

    /** Present while only some of the hidden keys have arrived from another group. */
    static final Bytes INCOMPLETE = Bytes.of(new byte[] {(byte) Table.INCOMPLETE_TAG});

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
        Object[] slots = new Object[Math.toIntExact(table.size())];
        KeyTable.Cursor cursor = table.cursorFrom(0);
        for (int i = 0; cursor.advance(); i++) {
            slots[i] = cursor.slot();
        }
        KeySort.sort(slots, Slot::key);
        return new SortedIndex(Slot::compareKey, Arrays.asList(slots));
    }

    /** Runs an action that removes all hidden keys, and then puts the secrets back if this is the main group. */
    static void keepingSecrets(GroupKeys group, int database, long version, long nowMillis, Runnable removal) {
        DatabaseKeys before = group.databases().find(database);
        Bytes secrets = before == null ? Bytes.EMPTY : before.secrets();
        removal.run();
        group.auxiliary()
                .queueUsage(database, group.auxiliary().queueUsage(database).with(QueueUsage.Status.EMPTY));
        meterDisk(group, database, 0, nowMillis - group.aheadMillis());
        if (!secrets.isEmpty() && group.databases().isMain(database)) {
            group.atToChange(database, HiddenKeyspace.NUMBER).put(SECRETS, slotOf(SECRETS, secrets, version));
        }
    }

    private static void meterDisk(GroupKeys group, int database, long bytes, long wallMillis) {
        Optional<TopicUsage> usage = group.auxiliary().topicUsage(database);
        if (usage.isPresent() || bytes > 0) {
            group.auxiliary().topicUsage(database, usage.orElse(TopicUsage.NONE).withDiskBytes(bytes, wallMillis));
        }
    }

    static Object slotOf(Bytes key, Bytes value, long version) {
        return Slot.of(key, new StringValue(value), KeyspaceView.NEVER, version);
    }

    private NumberedKeys table() {
        view.chargeWork(ACCESS_WORK_UNITS);
        return group.at(view.database, HiddenKeyspace.NUMBER);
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
        return valueOf(group.atToChange(view.database, HiddenKeyspace.NUMBER).put(key, slotOf(key, value, version)));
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
    public void append(Segment before, BatchHeader header, Bytes records) {
        requireMutation();
        group.effects().appended(new SegmentAppend(DatabaseIds.ownerOf(view.database), before, header, records));
    }

    @Override
    public void meterProduced(BatchHeader header) {
        requireMutation();
        Savepoint savepoint = group.savepoint();
        if (savepoint == null) {
            group.databases().topics.produced(header);
        } else {
            savepoint.onCommit(() -> group.databases().topics.produced(header));
        }
        TopicUsage usage = group.auxiliary().topicUsage(view.database).orElse(TopicUsage.NONE);
        group.auxiliary()
                .topicUsage(view.database, usage.plusProduced(header.recordCount(), header.totalBytes(), nowMillis()));
    }

    @Override
    public void meterDisk(long bytes) {
        requireMutation();
        meterDisk(group, view.database, bytes, nowMillis());
    }

    @Override
    public void topicChanged(long topic) {
        group.effects().topicChanged(view.database, topic);
    }

    @Override
    public void partitionChanged(Bytes key) {
        group.effects().partitionChanged(view.database, key);
    }

    @Override
    public boolean isSplit() {
        KeyOwnership partial = view.partialOwnership();
        return partial != null && partial.layout().isSplit();
    }

    @Override
    public int epochFloor() {
        return group.auxiliary().leaderEpochs().floorOf(view.database);
    }

    @Override
    public int featureLevel() {
        return view.featureLevel();
    }

    @Override
    public int nextEpoch(int current) {
        requireMutation();
        return group.auxiliary().leaderEpochs().next(current, group.wallSecond(view.nowMillis()));
    }

    @Override
    public QueueUsage usage() {
        return group.auxiliary().queueUsage(view.database);
    }

    @Override
    public void setUsage(QueueUsage usage) {
        requireMutation();
        group.auxiliary().queueUsage(view.database, usage);
    }

    @Override
    public long ownMessagesPerDay() {
        DatabaseCopy copy = group.auxiliary().databases().find(view.database);
        return copy == null ? 0 : copy.messagesPerDay();
    }

    @Override
    public List<Publication.Result> published() {
        requireMutation();
        return group.published();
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
    public long memoryBytes() {
        return table().memoryBytes();
    }

    @Override
    public long queueBytes() {
        return memoryBytes() - group.databases().topics.memoryBytes(view.database);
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
        return isOverdrawn() ? 0 : Math.max(0, group.budget().hiddenLimit() - memoryBytes());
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
