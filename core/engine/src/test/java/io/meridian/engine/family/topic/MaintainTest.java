// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.topic;

import static io.meridian.engine.topic.model.TopicConfig.UNLIMITED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.admin.AdminOperations.ConfigureTopic;
import io.meridian.engine.topic.admin.AdminOperations.CreateTopic;
import io.meridian.engine.topic.admin.AdminOperations.DeleteRecords;
import io.meridian.engine.topic.admin.AdminOperations.DeleteTopic;
import io.meridian.engine.topic.admin.ConfigOverrides;
import io.meridian.engine.topic.admin.Maintain;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicConfig;
import io.meridian.engine.topic.model.TopicLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MaintainTest {
    private static final long SECOND = 1_000;
    private static final long MINUTE = 60 * SECOND;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;

    /** A segment.ms with which each batch gets its own segment. */
    private static final long AT_ONCE = 0;

    private final TestTopics topics = new TestTopics();

    private static TopicConfig config(long retentionMillis, long retentionBytes, long segmentMillis) {
        TopicConfig base = TopicConfig.DEFAULT;
        return new TopicConfig(
                true,
                Optional.empty(),
                retentionMillis,
                retentionBytes,
                base.segmentBytes(),
                segmentMillis,
                base.batchBytesMax(),
                base.timestamps());
    }

    private void create(int partitions, TopicConfig config) {
        var _ = topics.run(new CreateTopic("t", partitions, config, ConfigOverrides.NONE, false));
    }

    private void append(int partition, int batches) {
        for (int i = 0; i < batches; i++) {
            assertThat(topics.append("t", partition, topics.batch("a")).refusal())
                    .isEmpty();
        }
    }

    private long dueMillis() {
        return topics.redis.state().topics().maintenance().of(0);
    }

    /** Lets time pass, and maintains whenever a leader would. Returns the segments that each run has deleted. */
    private List<Integer> pass(long millis) {
        List<Integer> runs = new ArrayList<>();
        long until = topics.state().nowMillis() + millis;
        while (dueMillis() <= until) {
            topics.redis.pass(Math.max(0, dueMillis() - topics.state().nowMillis()));
            runs.add(topics.run(new Maintain()));
            assertThat(runs).hasSizeLessThan(100);
        }
        topics.redis.pass(until - topics.state().nowMillis());
        return runs;
    }

    private long startAfter(long millis) {
        var _ = pass(millis);
        return topics.log("t", 0).partition().startOffset();
    }

    @Test
    void segmentsExpireByTheirNewestRecordAndTheActiveOneGoesLast() {
        create(1, config(HOUR, UNLIMITED, 15 * MINUTE));
        for (int i = 0; i < 3; i++) {
            append(0, 1);
            assertThat(startAfter(10 * MINUTE)).isZero();
        }

        assertThat(startAfter(40 * MINUTE)).isZero();
        assertThat(startAfter(2 * SECOND)).isEqualTo(2);
        assertThat(startAfter(10 * MINUTE)).isEqualTo(3);
        assertThat(topics.state().totals().diskBytes()).isZero();
        assertThat(dueMillis()).isEqualTo(Alarms.NEVER);
        assertThat(topics.append("t", 0, topics.batch("a")).baseOffset()).isEqualTo(3);
    }

    @Test
    void recordsWithOldOrNoTimestampsAreKeptByTheTimeOfTheirAppend() {
        create(1, config(HOUR, UNLIMITED, DAY));
        var _ = topics.append("t", 0, new BatchBuilder(1).add(null, Bytes.EMPTY, List.of()));
        assertThat(startAfter(5 * MINUTE)).isZero();
        assertThat(startAfter(2 * SECOND)).isOne();

        var _ = topics.append("t", 0, new BatchBuilder(BatchHeader.NO_TIMESTAMP).add(null, Bytes.EMPTY, List.of()));
        assertThat(startAfter(HOUR)).isOne();
        assertThat(startAfter(2 * SECOND)).isEqualTo(2);
    }

    @Test
    void aSegmentGoesOnceTheRestReachesTheRetainedSize() {
        create(1, config(UNLIMITED, 3L * topics.batch("a").totalBytes(), MINUTE));
        append(0, 2);
        assertThat(startAfter(MINUTE)).isZero();
        append(0, 2);
        assertThat(startAfter(SECOND)).isZero();
        assertThat(dueMillis()).isEqualTo(Alarms.NEVER);

        append(0, 1);

        assertThat(startAfter(SECOND)).isEqualTo(2);
    }

    @Test
    void aChangedRetentionAppliesToAllPartitionsInBoundedRuns() {
        create(600, config(Long.MAX_VALUE, UNLIMITED, DAY));
        for (int partition = 0; partition < 600; partition++) {
            append(partition, 1);
        }
        assertThat(pass(DAY)).containsOnly(0);

        var _ = topics.run(
                new ConfigureTopic("t", topics.settingsOf("t"), ConfigOverrides.NONE, config(HOUR, UNLIMITED, DAY)));

        assertThat(pass(0)).hasSizeGreaterThan(2);
        assertThat(topics.state().totals().segments()).isZero();
    }

    @Test
    void aTopicThatIsOnlyCompactedKeepsItsRecords() {
        TopicConfig base = config(1, 1, DAY);
        create(
                1,
                new TopicConfig(
                        false,
                        Optional.of(new TopicConfig.Compaction(0, 0, Long.MAX_VALUE, 50)),
                        1,
                        1,
                        base.segmentBytes(),
                        AT_ONCE,
                        base.batchBytesMax(),
                        base.timestamps()));
        append(0, 3);
        topics.redis.pass(MINUTE);

        assertThat(topics.run(new Maintain())).isZero();
        assertThatThrownBy(() -> topics.run(new DeleteRecords("t", 0, 1))).hasMessageStartingWith("POLICY_VIOLATION");
    }

    @Test
    void manySegmentsAreDeletedInSeveralRuns() {
        create(1, config(UNLIMITED, UNLIMITED, AT_ONCE));
        append(0, 700);

        assertThat(topics.run(new DeleteRecords("t", 0, 699))).isEqualTo(699);

        assertThat(pass(0)).hasSizeGreaterThan(2);
        assertThat(topics.batches("t", 0)).hasSize(1);
    }

    @Test
    void aDeletedTopicIsPurgedInSeveralRunsAndLeavesNoRows() {
        create(1, config(DAY, UNLIMITED, AT_ONCE));
        append(0, 1);
        var _ = topics.run(new DeleteTopic(Topic.Ref.of("t")));
        assertThat(pass(SECOND)).contains(1);
        long rows = topics.redis.state().size();

        ConfigOverrides settings = new ConfigOverrides(List.of(new ConfigOverrides.Entry("segment.ms", "1")));
        var _ = topics.run(new CreateTopic("t", 3, config(DAY, UNLIMITED, AT_ONCE), settings, false));
        append(0, 400);
        append(2, 300);
        assertThat(pass(SECOND)).containsOnly(0);
        var _ = topics.run(new DeleteTopic(Topic.Ref.of("t")));

        assertThat(pass(0)).hasSizeGreaterThan(2);
        assertThat(topics.redis.state().size()).isEqualTo(rows);
        assertThat(topics.state().totals().diskBytes()).isZero();
        assertThat(dueMillis()).isEqualTo(Alarms.NEVER);
    }

    @Test
    void aTopicThatIsCreatedAgainDuringThePurgeKeepsItsRecords() {
        create(1, TopicConfig.DEFAULT);
        append(0, 2);
        var _ = topics.run(new DeleteTopic(Topic.Ref.of("t")));
        create(1, TopicConfig.DEFAULT);
        append(0, 1);

        assertThat(startAfter(SECOND)).isZero();
        assertThat(topics.redis.state().topics().segments(0))
                .containsExactly(topics.log("t", 0).lastSegment().orElseThrow());
    }

    @Test
    void smallSegmentsStopRollingAtTheDatabasesLimitOfFiles() {
        topics.limits = new TopicLimits(2, 0);
        create(2, config(UNLIMITED, UNLIMITED, AT_ONCE));

        append(0, 50);
        append(1, 50);

        assertThat(topics.redis.state().topics().segments(0)).hasSize(4 * 2 + 1);
        assertThat(topics.batches("t", 0)).hasSize(50);
    }

    @Test
    void aFullDatabaseOnAFullDiskCanStillBeRelieved() {
        create(1, TopicConfig.DEFAULT);
        append(0, 1);
        topics.redis.pass(MINUTE);
        topics.redis.precedeWrites(new Section.Budget(0), new Section.Overdrawn(0));

        for (TopicOperation<?> relief : List.of(
                new ConfigureTopic("t", ConfigOverrides.NONE, ConfigOverrides.NONE, config(1, UNLIMITED, DAY)),
                new Maintain(),
                new DeleteRecords("t", 0, 1),
                new DeleteTopic(Topic.Ref.of("t")))) {
            Args line = TopicCommands.lineOf(relief, topics.limits);
            assertThat(AllCommands.TABLE.require(line).spec().addsNothing()).isTrue();
            assertThat(topics.run(relief)).isNotNull();
        }
        assertThat(topics.state().totals().segments()).isZero();
        assertThatThrownBy(() -> create(1, TopicConfig.DEFAULT)).hasMessageStartingWith("OOM");
    }

    @Test
    void producersExpire() {
        create(1, config(UNLIMITED, UNLIMITED, DAY));
        var _ = topics.append("t", 0, topics.batch("a").from(7, 0, 0));

        assertThat(pass(DAY + 2 * MINUTE)).hasSize(2);
        assertThat(topics.state().totals().producers()).isZero();
    }

    @Test
    void anOverdueRunDeletesOnlyAfterAnHourAndGrantsThatOnce() {
        create(1, config(DAY, UNLIMITED, DAY));
        var _ = topics.append("t", 0, topics.batch("a").from(7, 0, 0));
        topics.redis.pass(365 * DAY);
        assertThat(startAfter(HOUR - SECOND)).isZero();
        assertThat(topics.state().totals().producers()).isOne();

        topics.redis.pass(DAY);

        assertThat(startAfter(0)).isOne();
    }

    @Test
    void aCorrectedClockLosesNothingAndRetentionContinuesByIt() {
        create(1, config(DAY, UNLIMITED, DAY));
        append(0, 1);
        topics.redis.pass(365 * DAY);
        assertThat(startAfter(MINUTE)).isZero();

        topics.redis.precedeWrites(new Section.ClockOffset(365 * DAY));
        assertThat(topics.run(new Maintain())).isZero();

        assertThat(startAfter(DAY - 2 * MINUTE)).isZero();
        assertThat(startAfter(2 * MINUTE)).isOne();
    }
}
