// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.group;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.TopicError;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Creates, changes and deletes the consumer groups of a database. Changing a limit needs a feature level. */
final class ConsumerGroups {
    /** Limit (groups): Groups | {GROUPS_MAX}; no new one in a full database | {@code POLICY_VIOLATION} */
    static final int GROUPS_MAX = 10_000;

    /**
     * Limit (groups): Subscriptions and assignments | {RECORD_BYTES_MAX}, and the memory limit with its
     * [overdraft](#memory-of-a-database) | A new member gets {@code POLICY_VIOLATION}. At {RECORD_BYTES_MAX * 2} a
     * write that adds more fails, and the coordinator reloads after {ShardLoop.PENALTY_NANOS}
     */
    static final long RECORD_BYTES_MAX = 16 << 20;

    /**
     * Limit (groups): Subscriptions, assignments and offsets together | 1/{MEMORY_DIVISOR} of the memory that is left,
     * counting evictable keys as free; at least {BYTES_MIN} | A new member, and a new or larger offset, get
     * {@code POLICY_VIOLATION}
     *
     * <p>A consumer must not displace the keys.
     */
    private static final int MEMORY_DIVISOR = 8;

    /** They may always take this much. */
    private static final long BYTES_MIN = 256 << 10;

    private final TopicState state;
    private final Tables tables;

    ConsumerGroups(TopicState state) {
        this.state = state;
        this.tables = state.tables();
    }

    GroupTotals totals() {
        return tables.find(GroupTables.TOTALS, Key.ROOT).orElse(GroupTotals.NONE);
    }

    void changeTotals(UnaryOperator<GroupTotals> change) {
        tables.put(GroupTables.TOTALS, Key.ROOT, change.apply(totals()));
    }

    /** Makes the coordinator reload, after a change that it has not made itself. */
    void fenceCoordinator() {
        changeTotals(totals -> totals.withFence(GroupTotals.NO_FENCE));
    }

    Optional<ConsumerGroup> find(String name) {
        return tables.find(GroupTables.GROUPS, Key.of(name));
    }

    /** The groups from a name on, in order. */
    Stream<Tables.Row<ConsumerGroup>> from(String name) {
        return tables.ascending(GroupTables.GROUPS, Key.of(name), Key.ROOT.end());
    }

    /** Checks that there is room for another member, and creates its group if necessary. */
    void admit(String name) {
        boolean isNew = find(name).isEmpty();
        if (isNew ? state.isFull() : state.isOverdrawn()) {
            throw TopicError.POLICY_VIOLATION.because("the database's memory is full");
        }
        if (isNew && totals().groups() >= GROUPS_MAX) {
            throw TopicError.POLICY_VIOLATION.because(
                    "the database already has " + GROUPS_MAX + " consumer groups; delete unused ones");
        }
        requireRecordBytesBelow(RECORD_BYTES_MAX);
        requireShareFor(0);
        change(name, group -> group.activeAt(state.nowMillis()));
    }

    /** Checks that the records and offsets of all groups stay within their share of the memory. */
    void requireShareFor(long moreBytes) {
        long share = Math.max(BYTES_MIN, state.headroomBytes() / MEMORY_DIVISOR);
        if (totals().recordBytes() + totals().offsetBytes() + moreBytes > share) {
            throw TopicError.POLICY_VIOLATION.because(
                    "the consumer groups have used up their share of the database's memory; delete unused groups or free memory");
        }
    }

    void requireRecordBytesBelow(long limit) {
        if (totals().recordBytes() >= limit) {
            throw TopicError.POLICY_VIOLATION.because(
                    "the subscriptions and assignments of the database's consumer groups exceed " + limit + " bytes");
        }
    }

    /** Changes a group, which is created if it does not exist. */
    void change(String name, UnaryOperator<ConsumerGroup> change) {
        ConsumerGroup before = find(name).orElse(null);
        ConsumerGroup after = change.apply(before == null ? new ConsumerGroup(0, 0, state.nowMillis(), false) : before);
        tables.put(GroupTables.GROUPS, Key.of(name), after);
        if (before == null) {
            changeTotals(totals -> totals.plusGroups(1));
        } else if (before.expiryMillis() == after.expiryMillis()) {
            return;
        } else {
            tables.remove(GroupTables.GROUPS_BY_EXPIRY, expiryKeyOf(name, before));
        }
        tables.put(GroupTables.GROUPS_BY_EXPIRY, expiryKeyOf(name, after), true);
        state.maintainBy(after.expiryMillis());
    }

    Stream<GroupRecord> recordsOf(String name) {
        return tables.rows(GroupTables.RECORDS, Key.of(name)).map(Tables.Row::value);
    }

    /** Replaces the record with the same key, or removes it for a tombstone. */
    void store(String name, GroupRecord record) {
        Key key = Key.of(name).then(Key.ofBytes(record.key()));
        Optional<GroupRecord> old = tables.find(GroupTables.RECORDS, key);
        boolean isTombstone = record.value().isEmpty();
        if (isTombstone) {
            tables.remove(GroupTables.RECORDS, key);
        } else {
            tables.put(GroupTables.RECORDS, key, record);
        }
        long bytes =
                (isTombstone ? 0 : record.bytes()) - old.map(GroupRecord::bytes).orElse(0L);
        int members = record.members() - old.map(GroupRecord::members).orElse(0);
        changeTotals(totals -> totals.plusRecordBytes(bytes));
        change(name, group -> group.plus(members, 0).activeAt(state.nowMillis()));
    }

    /** Removes a group's records, but not its offsets, and returns how many they were. */
    int removeRecords(String name) {
        List<GroupRecord> records = recordsOf(name).toList();
        records.forEach(record -> store(name, new GroupRecord(record.key(), Bytes.EMPTY, 0)));
        return records.size();
    }

    /** Deletes a group with its records and offsets, and returns how many rows that were. */
    int delete(String name) {
        if (find(name).isEmpty()) {
            return 0;
        }
        int records = removeRecords(name);
        int offsets = new CommittedOffsets(state).removeAll(name, Key.ROOT);
        tables.remove(GroupTables.GROUPS_BY_EXPIRY, expiryKeyOf(name, find(name).orElseThrow()));
        tables.remove(GroupTables.GROUPS, Key.of(name));
        changeTotals(totals -> totals.plusGroups(-1));
        return 1 + records + offsets;
    }

    private static Key expiryKeyOf(String name, ConsumerGroup group) {
        return Key.of(group.expiryMillis()).then(name);
    }
}
