// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.group;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.topic.TopicExtension;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.Topic;

/** Expires unused consumer groups, and removes the offsets of deleted topics. It needs no coordinator. */
public final class GroupCleanup implements TopicExtension {
    /** A run stops after this many rows, once it has finished with a group. */
    private static final int ROWS_PER_RUN = 1_000;

    /** Readers ignore the topic's offsets at once, because its number is never reused. */
    @Override
    public void onDeleted(TopicState state, Topic topic) {
        ConsumerGroups groups = new ConsumerGroups(state);
        if (!groups.totals().equals(GroupTotals.NONE)) {
            groups.changeTotals(GroupTotals::plusDeletedTopic);
        }
        if (groups.totals().offsetBytes() > 0) {
            state.tables().put(GroupTables.DELETED_TOPICS, Key.of(topic.number()), "");
            state.maintainBy(state.nowMillis());
        }
    }

    @Override
    public void maintain(TopicState state) {
        state.tables().first(GroupTables.DELETED_TOPICS, Key.ROOT).ifPresent(topic -> removeOffsets(state, topic));
    }

    private static void removeOffsets(TopicState state, Tables.Row<String> topic) {
        ConsumerGroups groups = new ConsumerGroups(state);
        CommittedOffsets offsets = new CommittedOffsets(state);
        state.tables().remove(GroupTables.DELETED_TOPICS, topic.key());
        int rows = 0;
        for (var each = groups.from(topic.value()).iterator(); each.hasNext(); ) {
            String group = each.next().key().firstText();
            if (rows >= ROWS_PER_RUN) {
                state.tables().put(GroupTables.DELETED_TOPICS, topic.key(), group);
                break;
            }
            rows += 1 + offsets.removeAll(group, topic.key());
        }
        if (state.tables().first(GroupTables.DELETED_TOPICS, Key.ROOT).isPresent()) {
            state.maintainBy(state.nowMillis());
        }
    }

    @Override
    public void expire(TopicState state) {
        for (int rows = 0; ; ) {
            Key next = state.tables()
                    .first(GroupTables.GROUPS_BY_EXPIRY, Key.ROOT)
                    .map(Tables.Row::key)
                    .orElse(null);
            if (next == null) {
                return;
            }
            if (next.firstNumber() > state.nowMillis() || rows >= ROWS_PER_RUN) {
                state.maintainBy(next.firstNumber());
                return;
            }
            rows += expireGroup(state, next.afterNumber().firstText());
        }
    }

    /**
     * Only a running coordinator notices that members have died, and it writes regularly. A group with members is
     * therefore kept for one more period, which also covers an outage, and then for as long as a coordinator writes.
     */
    private static int expireGroup(TopicState state, String name) {
        ConsumerGroups groups = new ConsumerGroups(state);
        ConsumerGroup group = groups.find(name).orElseThrow();
        if (group.members() > 0 && (!group.isPostponed() || groups.totals().writtenMillis() > group.activeMillis())) {
            groups.change(name, known -> known.postponedAt(state.nowMillis()));
            return 1;
        }
        groups.fenceCoordinator();
        return groups.delete(name);
    }
}
