// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.compaction;

import static io.meridian.kafka.compaction.TestPartition.NO_LAG;
import static io.meridian.kafka.compaction.TestPartition.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import io.meridian.engine.family.topic.TestTopics;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.GroupTopics;
import io.meridian.engine.topic.RaiseEpoch;
import io.meridian.engine.topic.admin.AdminOperations.ConfigureTopic;
import io.meridian.engine.topic.admin.AdminOperations.CreateTopic;
import io.meridian.engine.topic.admin.AdminOperations.DeleteRecords;
import io.meridian.engine.topic.admin.AdminOperations.DeleteTopic;
import io.meridian.engine.topic.admin.ConfigOverrides;
import io.meridian.engine.topic.admin.Maintain;
import io.meridian.engine.topic.compaction.CompactionJob;
import io.meridian.engine.topic.compaction.CompactionOperations.AbandonCompaction;
import io.meridian.engine.topic.compaction.CompactionOperations.BeginCompaction;
import io.meridian.engine.topic.compaction.CompactionOperations.SwapSegments;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicConfig;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.kafka.compaction.TestPartition.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.Test;

/** When a partition is compacted, and what ends a run. */
final class CompactionTest {
    private static final long SECOND = 1_000;
    private static final long MINUTE = 60 * SECOND;
    private static final long HOUR = 60 * MINUTE;

    /** A segment.bytes with which each batch gets its own segment. */
    private static final int TINY = 1;

    private static final int LARGE = 1 << 20;

    private static TestPartition partition(int segmentBytes, long lagMin, long lagMax, int dirtyPercent) {
        return new TestPartition(
                TestPartition.config(segmentBytes, new TopicConfig.Compaction(HOUR, lagMin, lagMax, dirtyPercent)));
    }

    /** A partition whose first run will replace its first two segments. */
    private static TestPartition dirtyPartition() {
        TestPartition partition = partition(TINY, 0, NO_LAG, 50);
        partition.append("a=1", "b=1");
        partition.append("a=2", "a=3");
        partition.append("c=1");
        return partition;
    }

    /** Runs an action when the first segment has been staged. */
    private static void beforeFirstSwap(TestPartition partition, Runnable action) {
        partition.beforeWrite = operation -> {
            if (operation instanceof SwapSegments) {
                partition.beforeWrite = _ -> {};
                action.run();
            }
        };
    }

    @Test
    void theActiveSegmentStaysAndAnIdlePartitionNeedsNoMaintenance() {
        TestPartition partition = dirtyPartition();
        partition.append("c=2", "c=3");

        partition.pass(MINUTE);

        assertThat(partition.content()).isEqualTo("1:b=1 3:a=3 4:c=1 5:c=2 6:c=3");
        assertThat(partition.runs).isOne();
        assertThat(partition.dueMillis()).isEqualTo(Alarms.NEVER);
    }

    @Test
    void aDatabaseCountsAsCompactingWhileASegmentIsStaged() {
        TestPartition partition = dirtyPartition();
        GroupTopics topics = partition.topics.redis.state().topics();
        List<Boolean> seen = new ArrayList<>(List.of(topics.isCompacting(0)));
        beforeFirstSwap(partition, () -> seen.add(topics.isCompacting(0)));

        partition.pass(SECOND);
        seen.add(topics.isCompacting(0));

        assertThat(seen).containsExactly(false, true, false);
    }

    @Test
    void aPartitionWaitsForItsDirtyRatio() {
        TestPartition partition = partition(TINY, 0, NO_LAG, 50);
        Stream.of("a=1", "b=1", "c=1", "a=2").forEach(partition::append);
        partition.pass(MINUTE);
        assertThat(partition.swaps).as("unchanged segments are not written").isZero();

        partition.append("b=2");
        partition.append("d=1");
        partition.pass(MINUTE);
        assertThat(partition.runs).isOne();

        partition.append("e=1");
        partition.pass(MINUTE);
        assertThat(partition.content()).isEqualTo("2:c=1 3:a=2 4:b=2 5:d=1 6:e=1");
    }

    @Test
    void recordsStayForTheMinimumLag() {
        TestPartition partition = partition(TINY, 10 * MINUTE, NO_LAG, 0);
        partition.append("a=1", "a=2");
        partition.pass(5 * MINUTE);
        partition.append("a=3", "a=4");
        partition.append("b=1");

        partition.pass(5 * MINUTE - SECOND);
        assertThat(partition.content()).startsWith("0:a=1 1:a=2");
        partition.pass(3 * SECOND);
        assertThat(partition.content()).isEqualTo("1:a=2 2:a=3 3:a=4 4:b=1");
        partition.pass(5 * MINUTE);
        assertThat(partition.content()).isEqualTo("3:a=4 4:b=1");
    }

    @Test
    void theMaximumLagSealsAndCompactsWhateverTheRatioAndSmallSegmentsAreMerged() {
        TestPartition partition = partition(LARGE, 0, MINUTE, 100);
        for (int round = 0; round < 3; round++) {
            partition.append("k" + round + "=old", "k" + round + "=new");
            partition.pass(MINUTE - SECOND);
            assertThat(partition.content()).contains("old");
            partition.pass(3 * SECOND);
        }

        assertThat(partition.content()).isEqualTo("1:k0=new 3:k1=new 5:k2=new");
        assertThat(partition.files()).hasSize(1);
    }

    @Test
    void aTombstoneStaysForItsRetentionFromItsFirstPassAndThenAnEmptyBatchEndsThePartition() {
        TestPartition partition = partition(LARGE, 0, 2 * HOUR, 50);
        partition.append("a=1", "b=1");
        partition.append("a");

        partition.pass(3 * HOUR - SECOND);
        assertThat(partition.content()).isEqualTo("1:b=1 2:a");
        partition.pass(MINUTE);

        assertThat(partition.content()).isEqualTo("1:b=1");
        assertThat(partition.batches().getLast().countOrNull()).isZero();
        assertThat(partition.batches().getLast().nextOffset()).isEqualTo(3);
        assertThat(partition.dueMillis()).isEqualTo(Alarms.NEVER);
    }

    @Test
    void aClockThatJumpsAheadRemovesNoTombstoneForAnHour() {
        TestPartition partition = partition(LARGE, 0, SECOND, 50);
        partition.append("a");
        partition.pass(MINUTE);

        partition.topics.redis.pass(1_000 * HOUR);
        partition.pass(HOUR - MINUTE);
        assertThat(partition.content()).isEqualTo("0:a");
        partition.pass(2 * MINUTE);
        assertThat(partition.content()).isEmpty();
    }

    @Test
    void anOpenTransactionHoldsBackAnAbortedOneSupersedesNothingAndMarkersGoLast() {
        TestPartition partition = partition(LARGE, 0, SECOND, 50);
        partition.append("p", CompressionType.NONE, List.of("a=1"));
        partition.end("p", true);
        partition.append("p", CompressionType.NONE, List.of("a=aborted"));
        partition.append("b=1", "b=2");
        partition.pass(MINUTE);
        assertThat(partition.runs).isZero();

        partition.end("p", false);
        partition.pass(MINUTE);
        assertThat(partition.content()).isEqualTo("0:a=1 4:b=2");
        assertThat(partition.batches()).extracting(RecordBatch::baseOffset).containsExactly(0L, 1L, 3L, 5L);

        partition.append("p", CompressionType.NONE, List.of("c=1"));
        partition.end("p", true);
        partition.pass(2 * HOUR);
        assertThat(partition.content()).isEqualTo("0:a=1 4:b=2 6:c=1");
        assertThat(partition.batches()).extracting(RecordBatch::baseOffset).containsExactly(0L, 1L, 3L, 6L, 7L);
    }

    @Test
    void aDatabaseAtItsDiskQuotaIsCompactedAndTheStagedCopyDoesNotCount() {
        TestPartition partition = partition(LARGE, 0, NO_LAG, 50);
        partition.topics.limits = new TopicLimits(10, 10_000);
        partition.append("big=" + "x".repeat(5_000));
        partition.pass(MINUTE);
        while (!partition.append("a=" + "x".repeat(500)).isEmpty()) {
            assertThat(partition.runs).isZero();
        }
        beforeFirstSwap(partition, () -> assertThat(partition.append("b=1")).hasSize(1));

        partition.pass(SECOND);

        assertThat(partition.committed()).extracting(Item::key).containsExactly("big", "a", "b");
        assertThat(partition.append("a=" + "x".repeat(500))).hasSize(1);
    }

    @Test
    void aQuotaThatFillsAgainAtOnceIsRelievedWithoutAnotherWrite() {
        TestPartition partition = partition(LARGE, 0, NO_LAG, 100);
        partition.topics.limits = new TopicLimits(10, 10_000);
        partition.append("b=1");
        partition.pass(MINUTE);

        for (int round = 0; round < 2; round++) {
            while (partition.log().partition().bytes() < 9_000) {
                partition.append("a=" + "x".repeat(500));
            }
            partition.pass(round == 0 ? SECOND : MINUTE);
            assertThat(partition.committed()).hasSize(2);
        }
        assertThat(partition.dueMillis()).isEqualTo(Alarms.NEVER);
    }

    @Test
    void aNewLeaderDiscardsTheStagedSegmentAndFinishesThePass() {
        TestPartition partition = dirtyPartition();
        beforeFirstSwap(partition, () -> {
            throw new IllegalStateException("the leader has crashed");
        });
        assertThatThrownBy(() -> partition.pass(SECOND)).hasMessageContaining("crashed");
        assertThat(partition.files()).hasSize(4);

        partition.pass(5 * SECOND);

        assertThat(partition.content()).isEqualTo("1:b=1 3:a=3 4:c=1");
        assertThat(partition.files()).isEqualTo(partition.segments());
    }

    @Test
    void aDeletedTopicLeavesNeitherAFileNorWork() {
        TestPartition partition = dirtyPartition();
        beforeFirstSwap(partition, () -> partition.topics.run(new DeleteTopic(Topic.Ref.of(TOPIC))));
        assertThatThrownBy(() -> partition.pass(SECOND)).hasMessageStartingWith("PRODUCER_FENCED");

        partition.pass(MINUTE);

        assertThat(partition.files()).isEmpty();
        assertThat(partition.dueMillis()).isEqualTo(Alarms.NEVER);
    }

    @Test
    void turningCompactionOffStopsARunAtOnce() {
        TestPartition partition = dirtyPartition();
        ConfigureTopic off = new ConfigureTopic(
                TOPIC, partition.topics.settingsOf(TOPIC), ConfigOverrides.NONE, TestPartition.config(TINY, null));
        beforeFirstSwap(partition, () -> partition.topics.run(off));
        assertThatThrownBy(() -> partition.pass(SECOND)).hasMessageStartingWith("PRODUCER_FENCED");

        partition.pass(MINUTE);

        assertThat(partition.committed()).hasSize(5);
        assertThat(partition.files()).isEqualTo(partition.segments());
    }

    @Test
    void aRestoreEndsARunAlthoughItsTokenIsBack() {
        TestPartition partition = dirtyPartition();
        beforeFirstSwap(partition, () -> partition.topics.run(new RaiseEpoch()));

        assertThatThrownBy(() -> partition.pass(SECOND)).hasMessageStartingWith("PRODUCER_FENCED");
    }

    @Test
    void aSwapDoesNotBringBackRecordsThatWereDeletedMeanwhile() {
        TestPartition partition = dirtyPartition();
        beforeFirstSwap(partition, () -> partition.topics.run(new DeleteRecords(TOPIC, 0, 2)));

        partition.pass(SECOND);

        assertThat(partition.content()).isEqualTo("3:a=3 4:c=1");
        assertThat(partition.files()).extracting(Segment::baseOffset).containsExactly(2L, 4L);
    }

    @Test
    void partitionsTakeTurnsAndAFailedOneWaits() {
        TestPartition partition = dirtyPartition();
        TestTopics topics = partition.topics;
        topics.run(new CreateTopic("u", 1, partition.log().topic().config(), ConfigOverrides.NONE, false));
        topics.append("u", 0, topics.batch("a"));
        topics.append("u", 0, topics.batch("a"));
        topics.redis.pass(SECOND);
        topics.run(new Maintain());

        List<CompactionJob> jobs = Stream.generate(
                        () -> topics.run(new BeginCompaction()).orElseThrow())
                .limit(3)
                .toList();
        assertThat(jobs).extracting(job -> job.topic().name()).containsExactly(TOPIC, "u", TOPIC);
        assertThat(topics.run(new AbandonCompaction(jobs.getLast().token()))).isTrue();

        partition.pass(20 * SECOND);
        assertThat(partition.committed()).hasSize(5);
        partition.pass(20 * SECOND);
        assertThat(partition.committed()).hasSize(3);
    }

    @Test
    void aFullKeyMapTakesNoNewKeyButUpdatesItsOwn() {
        KeyMap keys =
                new KeyMap(1_000, NodeBudget.ofHeap(NodeBudget.HEAP_BYTES_MIN).reserve(Use.COMPACTION, 1));
        for (int i = 0; i < 1_000; i++) {
            assertThat(keys.put(Bytes.of("k" + i), i)).isTrue();
        }

        assertThat(keys.put(Bytes.EMPTY, 1_000)).isFalse();
        assertThat(keys.put(Bytes.of("k999"), 2_000)).isTrue();

        assertThat(keys.offsetOf(Bytes.EMPTY)).isEqualTo(-1);
        assertThat(keys.offsetOf(Bytes.of("k999"))).isEqualTo(2_000);
        assertThat(IntStream.range(0, 999)).allMatch(i -> keys.offsetOf(Bytes.of("k" + i)) == i);
    }
}
