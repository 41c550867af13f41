// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.transaction;

import io.meridian.engine.topic.AbortedRanges;
import io.meridian.engine.topic.PartitionLog;
import io.meridian.engine.topic.TopicExtension;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.group.CommittedOffset;
import io.meridian.engine.topic.group.PendingOffsets;
import io.meridian.engine.topic.model.ProducerEpoch;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.transaction.TransactionTables.PendingOffset;

/** Connects transactions to the maintenance, to retention and to consumer groups. */
public final class TransactionExtension implements TopicExtension, PendingOffsets {
    /** An open transaction keeps its rows for the topic until it ends. */
    @Override
    public void onDeleted(TopicState state, Topic topic) {
        new AbortedRanges(state).forget(topic);
    }

    @Override
    public void onTrimmed(TopicState state, PartitionLog log) {
        new AbortedRanges(state).forgetBefore(log, log.partition().startOffset());
    }

    @Override
    public void maintain(TopicState state) {
        new Transactions(state).abortTimedOut();
        new AbortedRanges(state).cleanUp();
    }

    @Override
    public void expire(TopicState state) {
        new TransactionalIds(state).expire();
    }

    @Override
    public void add(
            TopicState state,
            Transaction transaction,
            String group,
            Topic topic,
            int partition,
            CommittedOffset offset) {
        new Transactions(state)
                .addOffset(
                        transaction.id(),
                        new ProducerEpoch(transaction.producerId(), transaction.producerEpoch()),
                        new PendingOffset(group, topic.number(), partition, offset));
    }

    @Override
    public boolean contains(TopicState state, String group, Topic topic, int partition) {
        return new TransactionOffsets(state).contains(group, topic.keyOf(partition));
    }
}
