// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.transaction;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.group.CommittedOffsets;
import io.meridian.engine.topic.transaction.TransactionTables.PendingOffset;

/** The consumer offsets that open transactions will commit. */
final class TransactionOffsets {
    private final TopicState state;
    private final Tables tables;

    TransactionOffsets(TopicState state) {
        this.state = state;
        this.tables = state.tables();
    }

    /** Adds or replaces an offset, and returns by how many bytes the transaction has grown. */
    int put(long producerId, PendingOffset pending) {
        Key position = positionOf(pending);
        Key key = Key.of(producerId).then(position);
        int before = tables.find(TransactionTables.OFFSETS, key)
                .map(TransactionOffsets::bytesOf)
                .orElse(0);
        tables.put(TransactionTables.OFFSETS, key, pending);
        tables.put(TransactionTables.OFFSETS_BY_GROUP, position.then(producerId), true);
        return bytesOf(pending) - before;
    }

    boolean contains(String group, Key partition) {
        return tables.first(TransactionTables.OFFSETS_BY_GROUP, Key.of(group).then(partition))
                .isPresent();
    }

    /** Commits or drops the offsets of a producer's transaction. Those of deleted topics are always dropped. */
    void end(long producerId, boolean isCommit) {
        CommittedOffsets committed = new CommittedOffsets(state);
        tables.rows(TransactionTables.OFFSETS, Key.of(producerId)).forEach(row -> {
            PendingOffset pending = row.value();
            tables.remove(TransactionTables.OFFSETS, row.key());
            tables.remove(
                    TransactionTables.OFFSETS_BY_GROUP, positionOf(pending).then(producerId));
            if (isCommit) {
                state.topics()
                        .find(pending.topicNumber())
                        .ifPresent(topic ->
                                committed.commit(pending.group(), topic, pending.partition(), pending.offset()));
            }
        });
    }

    private static Key positionOf(PendingOffset pending) {
        return Key.of(pending.group()).then(pending.topicNumber()).then(pending.partition());
    }

    private static int bytesOf(PendingOffset pending) {
        return Transactions.ROW_BYTES
                + pending.group().length()
                + pending.offset().metadata().length();
    }
}
