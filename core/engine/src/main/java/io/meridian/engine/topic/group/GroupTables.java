// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.group;

import io.meridian.engine.ordered.Table;

/** The tables of consumer groups. */
final class GroupTables {
    /** Has one row. */
    static final Table<GroupTotals> TOTALS = Table.of(160, GroupTotals.class);

    /** By name. */
    static final Table<ConsumerGroup> GROUPS = Table.of(161, ConsumerGroup.class);

    /** By group and record key. */
    static final Table<GroupRecord> RECORDS = Table.of(162, GroupRecord.class);

    /** By group, topic number and partition. */
    static final Table<CommittedOffset> OFFSETS = Table.of(163, CommittedOffset.class);

    /** An index of the groups: their expiry, and then their name. */
    static final Table<Boolean> GROUPS_BY_EXPIRY = Table.of(164, Boolean.class);

    /** By the number of a deleted topic that may still have offsets: the first group that has not been checked. */
    static final Table<String> DELETED_TOPICS = Table.of(165, String.class);

    /** Has at most one row, from feature level 4: the leader epoch in which the members have joined, unless it is 0. */
    static final Table<Long> MEMBERS_EPOCH = Table.of(166, Long.class);

    private GroupTables() {}
}
