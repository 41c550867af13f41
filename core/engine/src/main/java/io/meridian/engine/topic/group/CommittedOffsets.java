// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.group;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicError;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The committed offsets of a database's consumer groups. */
public final class CommittedOffsets {
    /**
     * Limit (groups): Committed offsets | {BYTES_MAX}, each counting {ROW_BYTES}, its group's name and its metadata;
     * the memory limit with its [overdraft](#memory-of-a-database) | A new or larger one gets {@code POLICY_VIOLATION};
     * the others advance
     *
     * <p>Changing either constant needs a feature level.
     */
    static final long BYTES_MAX = 32 << 20;

    /** What an offset counts as, besides its group's name and its metadata. */
    private static final long ROW_BYTES = 64;

    private final TopicState state;
    private final Tables tables;
    private final ConsumerGroups groups;

    public CommittedOffsets(TopicState state) {
        this.state = state;
        this.tables = state.tables();
        this.groups = new ConsumerGroups(state);
    }

    Optional<CommittedOffset> find(String group, Topic topic, int partition) {
        return tables.find(GroupTables.OFFSETS, keyOf(group, topic, partition));
    }

    /** A group's offsets, with keys of topic number and partition. Some may belong to deleted topics. */
    Stream<Tables.Row<CommittedOffset>> of(String group) {
        Key prefix = Key.of(group);
        int skipped = prefix.bytes().length();
        return tables.rows(GroupTables.OFFSETS, prefix).map(row -> {
            Bytes key = row.key().bytes();
            return new Tables.Row<>(Key.ofBytes(key.slice(skipped, key.length())), row.value());
        });
    }

    /** Refuses an offset that needs more room than is left. One that replaces another of its size always passes. */
    void admit(String group, Topic topic, int partition, CommittedOffset offset) {
        long growth = growthOf(group, find(group, topic, partition), offset);
        if (growth > 0 && (state.isOverdrawn() || groups.totals().offsetBytes() + growth > BYTES_MAX)) {
            throw TopicError.POLICY_VIOLATION.because(
                    state.isOverdrawn()
                            ? "the database is over its memory limit; delete keys or unused consumer groups"
                            : "the committed offsets have reached their limit of " + BYTES_MAX
                                    + " bytes; delete unused consumer groups");
        }
        if (growth > 0) {
            groups.requireShareFor(growth);
        }
    }

    /** Stores an offset. It never refuses one, so that a transaction can always commit. */
    public void commit(String group, Topic topic, int partition, CommittedOffset offset) {
        if (groups.find(group).isEmpty()) {
            // The group was deleted while a transaction held offsets for it.
            groups.fenceCoordinator();
        }
        Optional<CommittedOffset> old = find(group, topic, partition);
        tables.put(GroupTables.OFFSETS, keyOf(group, topic, partition), offset);
        long growth = growthOf(group, old, offset);
        if (growth != 0) {
            groups.changeTotals(totals -> totals.plusOffsetBytes(growth));
        }
        groups.change(group, known -> known.plus(0, old.isEmpty() ? 1 : 0).activeAt(state.nowMillis()));
    }

    /** Removes a group's offsets of a partition, of a topic or of all topics, and returns their number. */
    int removeAll(String group, Key prefix) {
        List<Tables.Row<CommittedOffset>> rows =
                tables.rows(GroupTables.OFFSETS, Key.of(group).then(prefix)).toList();
        if (!rows.isEmpty()) {
            rows.forEach(row -> tables.remove(GroupTables.OFFSETS, row.key()));
            long bytes =
                    rows.stream().mapToLong(row -> bytesOf(group, row.value())).sum();
            groups.changeTotals(totals -> totals.plusOffsetBytes(-bytes));
            groups.change(group, known -> known.plus(0, -rows.size()));
        }
        return rows.size();
    }

    private static long growthOf(String group, Optional<CommittedOffset> old, CommittedOffset offset) {
        return bytesOf(group, offset) - old.map(known -> bytesOf(group, known)).orElse(0L);
    }

    private static long bytesOf(String group, CommittedOffset offset) {
        return ROW_BYTES + group.length() + offset.metadata().length();
    }

    private static Key keyOf(String group, Topic topic, int partition) {
        return Key.of(group).then(topic.keyOf(partition));
    }
}
