// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.topic;

import static io.meridian.engine.family.topic.TestTopics.errorOf;
import static io.meridian.engine.topic.model.TopicError.NONE;
import static io.meridian.engine.topic.model.TopicError.OUT_OF_ORDER_SEQUENCE_NUMBER;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.entry.Section;
import io.meridian.engine.testing.RedisCli;
import io.meridian.engine.topic.RaiseEpoch;
import io.meridian.engine.topic.admin.AdminOperations.DeleteRecords;
import io.meridian.engine.topic.admin.AdminOperations.DeleteTopic;
import io.meridian.engine.topic.admin.Maintain;
import io.meridian.engine.topic.model.ProducerEpoch;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.engine.topic.transaction.TransactionOperations.InitTransactions;
import io.meridian.engine.topic.transaction.TransactionOperations.NewProducerId;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A producer's sequence begins at 0 in each partition, unless the partition may have forgotten its beginning. */
class FirstBatchTest {
    private static final long HOUR_MILLIS = 3_600_000;

    private TestTopics topics = new TestTopics();
    private long producer = topics.run(new NewProducerId());

    FirstBatchTest() {
        var _ = topics.create("t", 3);
    }

    private TopicError send(int partition, int epoch, int sequence) {
        return errorOf(topics.append("t", partition, topics.batch("a").from(producer, epoch, sequence)));
    }

    private void passHours(int hours, Runnable hourly) {
        for (int i = 0; i < hours; i++) {
            topics.redis.pass(HOUR_MILLIS);
            hourly.run();
            var _ = topics.run(new Maintain());
        }
    }

    @Test
    void aLaterBatchIsRefusedUntilTheFirstOneIsStored() {
        assertThat(send(0, 0, 1)).isEqualTo(OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(send(0, 0, 1)).isEqualTo(OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(send(0, 0, 0)).isEqualTo(NONE);
        assertThat(send(0, 0, 1)).isEqualTo(NONE);

        assertThat(send(1, 0, 1)).as("in another partition").isEqualTo(OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(send(1, 1, 1)).as("in another epoch").isEqualTo(OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(send(1, 1, 0)).isEqualTo(NONE);
    }

    @Test
    void theSameHoldsForEachOwnerOfATransactionalId() {
        for (int owner = 0; owner < 2; owner++) {
            ProducerEpoch assigned = topics.run(new InitTransactions("x", 60_000, Optional.empty()));
            producer = assigned.producerId();

            assertThat(send(0, assigned.epoch(), 1)).isEqualTo(OUT_OF_ORDER_SEQUENCE_NUMBER);
            assertThat(send(0, assigned.epoch(), 0)).isEqualTo(NONE);
            passHours(26, () -> {});
        }
    }

    @Test
    void aProducerContinuesInAPartitionThatHasForgottenItAndStillBeginsOthersAtZero() {
        assertThat(send(0, 0, 0)).isEqualTo(NONE);
        int[] next = {0};
        passHours(26, () -> assertThat(send(1, 0, next[0]++)).isEqualTo(NONE));

        assertThat(send(0, 1, 7)).as("a new epoch").isEqualTo(OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(send(0, 0, 7)).isEqualTo(NONE);
        assertThat(send(2, 0, 1)).isEqualTo(OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void aProducerThatWasIdleForADayLeavesNoRowsAndContinues() {
        assertThat(send(0, 0, 0)).isEqualTo(NONE);
        var _ = topics.run(new NewProducerId());
        passHours(26, () -> {});

        assertThat(topics.state().totals().producers()).isZero();
        assertThat(send(0, 0, 1)).isEqualTo(NONE);
        assertThat(send(1, 0, 1)).as("its list of sequences has expired").isEqualTo(NONE);
    }

    @Test
    void aProducerContinuesAfterItsRecordsOrItsTopicWereDeleted() {
        assertThat(send(0, 0, 0)).isEqualTo(NONE);
        var _ = topics.run(new DeleteRecords("t", 0, 1));
        assertThat(send(0, 0, 1)).isEqualTo(NONE);

        var _ = topics.run(new DeleteTopic(Topic.Ref.of("t")));
        var _ = topics.create("t", 3);
        assertThat(send(0, 0, 2)).isEqualTo(NONE);
        assertThat(send(1, 0, 2)).isEqualTo(OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void aProducerContinuesAfterAFailoverHasLostItsFirstBatches() {
        topics.redis.precedeWrites(new Section.Epoch(7));

        assertThat(send(0, 0, 5)).isEqualTo(NONE);
        producer = topics.run(new NewProducerId());
        assertThat(send(0, 0, 5)).isEqualTo(OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    /** A restore of the database raises the leader epoch in this way. */
    @Test
    void aProducerContinuesInALaterLeaderEpoch() {
        var _ = topics.run(new RaiseEpoch());

        assertThat(send(0, 0, 5)).isEqualTo(NONE);
    }

    @Test
    void sequencesBeyondTheLimitMayBeginAnywhere() {
        for (int epoch = 0; epoch < 1_023; epoch++) {
            assertThat(send(0, epoch, 0)).isEqualTo(NONE);
        }
        assertThat(send(1, 0, 1)).isEqualTo(OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(send(1, 0, 0)).isEqualTo(NONE);

        assertThat(send(2, 0, 1)).isEqualTo(NONE);
    }

    @Test
    void newProducerIdsEvictOnlyEachOtherAndARetryIsStillRecognized() {
        assertThat(send(0, 0, 0)).isEqualTo(NONE);
        topics.redis.pass(HOUR_MILLIS);
        for (int i = 0; i < 100_000; i++) {
            var _ = topics.run(new NewProducerId());
        }

        assertThat(topics.append("t", 0, topics.batch("a").from(producer, 0, 0)).baseOffset())
                .isZero();
        assertThat(topics.state().totals().producers()).isOne();
        assertThat(send(1, 0, 1)).as("its list of sequences was evicted").isEqualTo(NONE);
    }

    @Test
    void belowLevel5NothingIsStoredForAnIdAndASequenceMayBeginAnywhere() {
        topics = new TestTopics(RedisCli.atLevel(FeatureLevels.LEVEL_4));
        var _ = topics.create("t", 1);
        producer = topics.run(new NewProducerId());

        assertThat(topics.state().totals().producers()).isZero();
        assertThat(send(0, 0, 1)).isEqualTo(NONE);
    }
}
