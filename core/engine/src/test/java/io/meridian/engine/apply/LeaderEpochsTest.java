// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.GroupTopicsTest.adopt;
import static io.meridian.engine.apply.GroupTopicsTest.receive;
import static io.meridian.engine.apply.GroupTopicsTest.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.dump.MoveCommands;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.family.topic.TestTopics;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.keyspace.OutboundKeys;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.RaiseEpoch;
import io.meridian.engine.topic.RecordDivergence;
import io.meridian.engine.topic.model.Partition;
import io.meridian.engine.topic.model.Partition.EpochStart;
import io.meridian.engine.topic.model.TopicLimits;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The leader epoch of topics rises wherever offsets may be used again, and never falls. */
class LeaderEpochsTest {
    private static final Layout FROM = Layout.first("us/0");
    private static final Layout TO = FROM.moved(Bytes.EMPTY, "eu/0");

    private final TestTopics topics = withOneRecord();

    private static TestTopics withOneRecord() {
        TestTopics topics = new TestTopics();
        var _ = topics.create("clicks", 1);
        var _ = topics.append("clicks", 0, topics.batch("a"));
        return topics;
    }

    private static int epochOf(TestTopics group) {
        return epochOf(group.redis.state());
    }

    private static int epochOf(GroupState state) {
        return TopicCommands.stateOf(state.view(0, 0, 0, 0), TopicLimits.DEFAULT)
                .totals()
                .epoch();
    }

    private static void apply(TestTopics group, Section section) {
        group.redis.precedeWrites(section);
        var _ = group.redis.run("SET other 1");
        group.redis.precedeWrites();
    }

    @Test
    void aFailoverRaisesTheEpochOnceAndTheNextBatchStartsIt() {
        apply(topics, new Section.Epoch(7));
        int epoch = epochOf(topics);
        topics.redis.pass(60_000);
        apply(topics, new Section.Epoch(7));
        var _ = topics.append("clicks", 0, topics.batch("b"));

        assertThat(epoch).isPositive();
        assertThat(topics.log("clicks", 0).partition().epochs())
                .containsExactly(new EpochStart(0, 0), new EpochStart(epoch, 1));
    }

    @Test
    void aNewEpochNeverExtendsASegmentThatTheLostHistoryMayHaveExtended() {
        Segment before = topics.log("clicks", 0).lastSegment().orElseThrow();
        apply(topics, new Section.Epoch(7));
        var _ = topics.append("clicks", 0, topics.batch("b"));
        var _ = topics.append("clicks", 0, topics.batch("c"));

        assertThat(topics.log("clicks", 0).segmentsFrom(0)).hasSize(2).startsWith(before.sealed());
    }

    @Test
    void aNewEpochIsAboveThoseOfTheLostHistory() {
        TestTopics lost = withOneRecord();
        apply(lost, new Section.Epoch(7));
        var _ = lost.run(new RaiseEpoch());

        topics.redis.pass(5_000);
        apply(topics, new Section.Epoch(8));

        assertThat(epochOf(topics)).isGreaterThan(epochOf(lost));
    }

    @Test
    void aFailoverWakesNoDatabaseAndSurvivesARestart() throws IOException {
        SleepingReplica replica = new SleepingReplica(topics.redis.state(), true);
        assertThat(replica.sleep(0)).isTrue();
        replica.state.startEpoch(7);
        replica.restart();
        assertThat(replica.wakes).isZero();
        assertThat(replica.state.epoch()).isEqualTo(7);

        replica.wake(0);
        assertThat(epochOf(replica.state)).isPositive();
    }

    @Test
    void theFirstEntryAfterARestoreRaisesTheEpoch() {
        apply(topics, new Section.Epoch(7));
        int before = epochOf(topics);

        topics.redis.state().resetForRestore();
        apply(topics, new Section.Genesis(1, 2));

        assertThat(epochOf(topics)).isGreaterThan(before);
        assertThat(topics.redis.state().epoch()).isZero();
    }

    @Test
    void aPartitionKeepsOnlyItsLastEpochs() {
        for (int i = 0; i < Partition.EPOCHS_MAX; i++) {
            var _ = topics.run(new RaiseEpoch());
            var _ = topics.append("clicks", 0, topics.batch("b"));
        }

        assertThat(topics.log("clicks", 0).partition().epochs())
                .hasSize(Partition.EPOCHS_MAX)
                .endsWith(new EpochStart(epochOf(topics), Partition.EPOCHS_MAX));
    }

    @Test
    void allEpochsOfACopyThatKeptServingEndWhereItDiverged() {
        var _ = topics.append("clicks", 0, topics.batch("b", "c"));
        int latest = 2_000_000_000;
        List<EpochStart> epochs = List.of(new EpochStart(0, 0), new EpochStart(5, 1), new EpochStart(latest, 2));
        List<RecordDivergence.Copy> copies = List.of(
                new RecordDivergence.Copy("clicks", 0, epochs),
                new RecordDivergence.Copy("clicks", 1, epochs),
                new RecordDivergence.Copy("unknown", 0, epochs));

        var _ = topics.run(new RecordDivergence(latest, copies, false));
        assertThat(epochOf(topics)).isZero();
        var _ = topics.run(new RecordDivergence(latest, copies, true));
        var _ = topics.append("clicks", 0, topics.batch("d"));

        assertThat(epochOf(topics)).isGreaterThan(latest);
        assertThat(topics.log("clicks", 0).partition().divergences())
                .containsExactly(new EpochStart(5, 1), new EpochStart(latest, 1));
    }

    @Test
    void aDatabaseWithoutTopicsGetsNoRow() {
        TestTopics empty = new TestTopics();
        assertThat(empty.run(new RaiseEpoch())).isZero();
        assertThat(empty.redis.state().memoryBytes(0)).isZero();
    }

    @Test
    void aMoveCarriesTheEpochOfAFailover() {
        apply(topics, new Section.Epoch(7));
        int epoch = epochOf(topics);
        TestTopics target = new TestTopics();

        moveTo(target);

        assertThat(epochOf(target)).isEqualTo(epoch);
    }

    @Test
    void onlyFailoversAfterItsArrivalRaiseTheEpochOfAMovedDatabase() throws IOException {
        TestTopics target = new TestTopics();
        apply(target, new Section.Epoch(7));
        var _ = target.redis.run("FLUSHALL");

        moveTo(target);
        GroupState restarted = SnapshotTest.load(SnapshotTest.save(target.redis.state()));
        assertThat(epochOf(restarted)).isZero();

        restarted.startEpoch(8);
        assertThat(epochOf(restarted)).isPositive();
    }

    @Test
    void aSourceThatResumesRaisesTheEpochOnlyIfTheTargetMayHaveLostRecords() {
        Layout unchanged = FROM.with(new Layout.Fence("eu/0", 1, 5, 0));
        Layout failedOver = FROM.with(new Layout.Fence("eu/0", 1, 5, 7));
        Layout fallback = TO.moved(Bytes.EMPTY, "us/0");

        assertThat(epochAfterResuming(unchanged)).isZero();
        assertThat(epochAfterResuming(failedOver)).isPositive();
        assertThat(epochAfterResuming(fallback)).isPositive();
    }

    private static int epochAfterResuming(Layout current) {
        TestTopics source = withOneRecord();
        long revision = send(source, MoveCommands.line(Step.LEAVE, "us/0", adopt(source, "us/0", FROM), TO))
                .revision();
        var _ = send(source, MoveCommands.line(Step.STAY, "us/0", revision, current));
        return epochOf(source);
    }

    private void moveTo(TestTopics target) {
        long sourceRevision = adopt(topics, "us/0", FROM);
        long revision = send(target, MoveCommands.line(Step.EXPECT, "eu/0", adopt(target, "eu/0", FROM), FROM))
                .revision();
        OutboundKeys outbound = topics.redis.state().beginOutboundKeys(0, FROM, TO, "eu/0");
        while (!outbound.isScanComplete()) {
            revision = receive(target, revision, outbound.takeNext());
        }
        var _ = send(topics, MoveCommands.line(Step.LEAVE, "us/0", sourceRevision, TO));
        revision = receive(target, revision, outbound.takeChanged());
        revision = receive(target, revision, outbound.takeRound(0));
        var _ = send(target, MoveCommands.line(Step.OPEN, "eu/0", revision, TO));
    }
}
