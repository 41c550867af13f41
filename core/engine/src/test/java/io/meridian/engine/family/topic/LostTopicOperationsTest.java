// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.EnsureTopic;
import io.meridian.engine.topic.RaiseEpoch;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.admin.AdminOperations.DeleteRecords;
import io.meridian.engine.topic.admin.Maintain;
import io.meridian.engine.topic.group.CoordinatorOperations.ClaimGroups;
import io.meridian.engine.topic.instance.AppendAll;
import io.meridian.engine.topic.model.ProducerHistory;
import io.meridian.engine.topic.model.TopicLimits;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The replay of topic operations that a failover has lost. */
class LostTopicOperationsTest {
    private static final long PRODUCER = 7;

    private final TestTopics topics = new TestTopics();

    LostTopicOperationsTest() {
        var _ = topics.create("clicks", 1);
    }

    private Append.Batch batch(String topic, String text, int producerEpoch, int sequence) {
        Bytes bytes = topics.batch(text).from(PRODUCER, producerEpoch, sequence).build();
        return new Append.Batch(topic, 0, bytes, false, topics.redis.nowMillis());
    }

    private Append append(String text, int producerEpoch, int sequence) {
        return new Append(List.of(batch("clicks", text, producerEpoch, sequence)));
    }

    private static List<Args> kept(TopicOperation<?>... lost) {
        return Stream.of(lost)
                .map(operation -> TopicCommands.lineOf(operation, TopicLimits.DEFAULT))
                .flatMap(line -> LostTopicOperations.substitutesFor(line).stream())
                .toList();
    }

    private List<Reply> replay(TopicOperation<?>... lost) {
        return kept(lost).stream()
                .map(line -> {
                    Reply reply = topics.redis.reply(line.bytesFrom(0));
                    topics.writeFiles();
                    return reply;
                })
                .toList();
    }

    /** The one-letter values of the stored records, whose checksums must hold. */
    private String stored() {
        StringBuilder letters = new StringBuilder();
        for (Bytes batch : topics.batches("clicks", 0)) {
            assertThat(BatchHeader.of(batch).matches(batch.slice(BatchHeader.BYTES, batch.length())))
                    .isTrue();
            letters.append((char) batch.at(batch.length() - 2));
        }
        return letters.toString();
    }

    @Test
    void aProducerThatHasWaitedContinuesAfterItsReplayedBatches() {
        var _ = topics.run(append("a", 0, 0));

        var _ = replay(append("a", 0, 0), append("b", 0, 1), append("b", 0, 1));
        var _ = topics.run(append("c", 0, 2));

        assertThat(stored()).isEqualTo("abc");
    }

    @Test
    void theBatchesOfAProducerThatHasGoneOnAreStoredOnceAndDoNotDisturbIt() {
        var _ = topics.run(append("x", 1, 0));

        var _ = replay(append("a", 0, 3), append("b", 0, 4), append("a", 0, 3), append("c", 0, 9));
        var _ = topics.run(append("y", 1, 1));

        assertThat(stored()).isEqualTo("xabcy");
    }

    @Test
    void aBatchThatItsProducerHasResentInANewEpochIsNotStoredAgain() {
        Append acknowledged = append("a", 0, 3);
        topics.redis.pass(1);
        Append inFlight = append("b", 0, 4);
        var _ = topics.run(append("b", 1, 0));
        produceMany(1, 1);
        var _ = topics.run(append("y", 2, 0));

        var _ = replay(acknowledged, inFlight, inFlight);

        assertThat(stored()).isEqualTo("bxxxxxxya");
    }

    @Test
    void aBatchThatItsProducerHasResentInTheSameEpochIsNotStoredAgain() {
        var _ = topics.run(append("b", 0, 4));
        produceMany(0, 5);

        var _ = replay(append("a", 0, 3), append("b", 0, 4));

        assertThat(stored()).isEqualTo("bxxxxxxa");
    }

    @Test
    void aResentBatchStandsForOnlyOneOfSeveralEqualLostBatches() {
        var _ = topics.run(append("b", 1, 0));

        var _ = replay(append("b", 0, 3), append("b", 0, 4), append("b", 0, 3));

        assertThat(stored()).isEqualTo("bb");
    }

    @Test
    void recordsThatMayHaveBeenResentInOtherBatchesAreStoredWithAWarning() {
        Append earlier = append("a", 0, 3);
        topics.redis.pass(1);
        var _ = topics.append("clicks", 0, topics.batch("b", "c").from(PRODUCER, 1, 0));

        assertThat(warningOf(earlier)).isEmpty();
        assertThat(warningOf(append("b", 0, 4)))
                .get(STRING)
                .startsWith("offsets 3 to 3 of partition 0 of topic clicks");
        assertThat(stored()).isEqualTo("cab");
    }

    @Test
    void theBatchesOfAProducerThatMayHaveBeenForgottenAreStoredWithAWarning() {
        Append beforeManyEpochs = append("a", 0, 3);
        Append ofYesterday = append("b", 3, 9);
        for (int epoch = 1; epoch <= 3; epoch++) {
            produceMany(epoch, 0);
        }

        assertThat(warningOf(beforeManyEpochs)).get(STRING).contains("no longer knows");
        topics.redis.pass(TimeUnit.DAYS.toMillis(1));
        assertThat(warningOf(ofYesterday)).get(STRING).contains("no longer knows");
        assertThat(stored()).endsWith("xab");
    }

    @Test
    void aLostBatchAfterTheSequenceHasWrappedIsNoDuplicate() {
        Bytes nearlyAll =
                topics.batch("a").from(PRODUCER, 0, Integer.MAX_VALUE - 1).build();
        ProducerHistory history =
                ProducerHistory.NONE.with(batch("clicks", "a", 0, 0).bytes(), 0).with(nearlyAll, 0);

        assertThat(history.contains(BatchHeader.of(nearlyAll))).isTrue();
        assertThat(history.contains(BatchHeader.of(batch("clicks", "b", 0, 1).bytes())))
                .isFalse();
    }

    private Optional<String> warningOf(Append lost) {
        return LostTopicOperations.duplicateWarningIn(
                kept(lost).getFirst(), replay(lost).getFirst());
    }

    /** Produces more batches than a partition remembers for retries. */
    private void produceMany(int producerEpoch, int firstSequence) {
        topics.redis.pass(1);
        for (int i = 0; i < 6; i++) {
            var _ = topics.run(append("x", producerEpoch, firstSequence + i));
        }
    }

    @Test
    void aProduceOverRestIsStoredOnceWithItsRetries() {
        Append.Batch batch = new Append.Batch("clicks", 0, topics.batch("a").build(), false, topics.redis.nowMillis());
        AppendAll produce = new AppendAll(new AppendAll.Id("node", 0, 1), List.of(batch));

        var _ = replay(produce, produce);

        assertThat(stored()).isEqualTo("a");
    }

    @Test
    void aBatchThatCannotBeStoredIsReportedAndTheOthersAreStored() {
        Append both = new Append(List.of(batch("gone", "a", 0, 0), batch("clicks", "b", 0, 0)));

        assertThat(replay(both).getFirst()).isInstanceOf(Reply.Failure.class);
        assertThat(stored()).isEqualTo("b");
    }

    @Test
    void theOldGroupsReplyTellsWhichBatchesItRefused() {
        Append both = new Append(List.of(batch("gone", "a", 0, 0), batch("clicks", "b", 0, 0)));
        Reply reply = topics.redis.reply(
                TopicCommands.lineOf(both, TopicLimits.DEFAULT).bytesFrom(0));

        assertThat(kept(both))
                .map(line -> LostTopicOperations.isRefusedBatch(line, reply))
                .containsExactly(true, false);
    }

    @Test
    void deletionsAndUncommittedBatchesFailAndInternalOperationsAreDropped() {
        var _ = topics.run(append("a", 0, 0));
        Bytes transactional =
                topics.batch("b").from(PRODUCER, 0, 1).transactional().build();
        TopicOperation<?>[] lost = {
            new Maintain(),
            new ClaimGroups(),
            new RaiseEpoch(),
            new EnsureTopic("new", 1),
            new DeleteRecords("clicks", 0, 1),
            new Append(List.of(new Append.Batch("clicks", 0, transactional, false, 0)), "payments")
        };

        assertThat(kept(lost))
                .map(LostTopicOperations::nameOf)
                .containsExactly(
                        "TOPIC EnsureTopic",
                        "TOPIC DeleteRecords (cannot be replayed)",
                        "TOPIC Produce in a transaction (cannot be replayed)");
        assertThat(replay(lost)).map(Reply.Failure.class::isInstance).containsExactly(false, true, true);
        assertThat(stored()).isEqualTo("a");
    }
}
