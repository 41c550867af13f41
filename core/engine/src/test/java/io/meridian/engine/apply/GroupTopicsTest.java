// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.engine.family.dump.MoveCommands;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.family.queue.QueueCommands;
import io.meridian.engine.family.topic.TestTopics;
import io.meridian.engine.keyspace.Flushes;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.keyspace.OutboundKeys;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.queue.QueuePart;
import io.meridian.engine.queue.inspect.ReadOverview;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.GroupTopics;
import io.meridian.engine.topic.admin.Maintain;
import io.meridian.engine.usage.TopicUsage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the rest of the engine does with a database that has topics. */
class GroupTopicsTest {
    /** More rows than one page of the index holds. */
    private static final int PARTITIONS = 300;

    private final TestTopics topics = new TestTopics();
    private final GroupState state = topics.redis.state();
    private final List<Segment> segments;

    GroupTopicsTest() {
        var _ = topics.create("clicks", PARTITIONS + 1);
        segments = IntStream.range(0, PARTITIONS).mapToObj(this::append).toList();
    }

    private Segment append(int partition) {
        var _ = topics.append("clicks", partition, topics.batch("a"));
        return topics.log("clicks", partition).lastSegment().orElseThrow();
    }

    @Test
    void theVersionRisesForANewOrReplacedSegmentButNotForALongerOne() {
        long version = state.topics().segmentsVersion();
        List<Segment> listed = state.topics().segments(0);
        var _ = append(0);
        assertThat(state.topics().segmentsVersion()).isEqualTo(version);
        assertThat(listed).isEqualTo(segments);

        Segment added = append(PARTITIONS);
        assertThat(state.topics().segmentsVersion()).isEqualTo(version + 1);
        assertThat(state.topics().segments(0)).endsWith(added);

        var key = topics.log("clicks", 0).key().then(0);
        var _ = state.changeRestored(0, keys -> {
            new Tables(keys).put(Segment.TABLE, key, Segment.empty(7, 0, 0));
            return true;
        });
        assertThat(state.topics().segmentsVersion()).isEqualTo(version + 2);
    }

    @Test
    void aSleepersTopicsAreKnownAfterARestartAndAfterWaking() throws IOException {
        long maintenanceMillis = state.topics().maintenance().of(0);
        SleepingReplica replica = new SleepingReplica(state, true);
        assertThat(replica.sleep(0)).isTrue();
        replica.restart();

        for (int wakes = 0; wakes < 2; wakes++) {
            GroupTopics known = replica.state.topics();
            assertThat(known.segments()).isEqualTo(Map.of(0, segments));
            assertThat(known.totals(0).diskBytes())
                    .isEqualTo(segments.stream().mapToLong(Segment::length).sum());
            assertThat(known.maintenance().of(0)).isEqualTo(maintenanceMillis).isNotEqualTo(Alarms.NEVER);
            assertThat(known.memoryBytes(0)).isEqualTo(replica.state.memoryBytes(0));
            assertThat(replica.wakes).isEqualTo(wakes);
            replica.wake(0);
        }
    }

    @Test
    void aStubTakesAboutFiftyBytesForEachSegment() {
        assertThat(new SleepingReplica(state, true).sleep(0)).isTrue();
        ByteWriter stub = new ByteWriter(64);
        state.residency().sleepers().getFirst().writeTo(stub);

        assertThat(stub.length()).isLessThan(50 * PARTITIONS);
    }

    @Test
    void theVersionContinuesAcrossASnapshotInstall() throws IOException {
        GroupState installed = SnapshotTest.load(SnapshotTest.save(state));
        installed.replace(state);

        assertThat(installed.topics().segmentsVersion())
                .isGreaterThan(state.topics().segmentsVersion());
        assertThat(installed.topics().segments(0)).isEqualTo(segments);
    }

    @Test
    void redisCommandsEvictionAndTheQueueDoNotSeeTheirRows() {
        topics.redis.run("DBSIZE").is(0);
        topics.redis.run("FLUSHALL").is(Reply.OK);
        assertThat(state.victims(0, EvictionPolicy.ALLKEYS_RANDOM, Long.MAX_VALUE / 2, 100, 1)
                        .count())
                .isZero();
        assertThat(state.topics().segments(0)).isEqualTo(segments);

        KeyspaceView view = state.view(0, 0, 0, 0);
        assertThat(view.alarms().of(0)).isEqualTo(Alarms.NEVER);
        assertThat(view.usageOf(0, 0, 0).keys()).isZero();
        assertThat(new ReadOverview().run(QueueCommands.stateOf(view)).memoryBytes())
                .isZero();
        assertThat(state.changeRestored(0, QueueCommands::pauseRestored)).isFalse();
        view.part(QueuePart.class).forEachServed((_, database) -> fail("reports a queue in database " + database));
    }

    @Test
    void bothGroupsOfAMoveNameTheSegmentsButOnlyTheMainOneMaintainsThem() {
        TestTopics target = new TestTopics();
        GroupTopics arriving = target.redis.state().topics();
        Layout from = Layout.first("us/0");
        Layout to = from.moved(Bytes.EMPTY, "eu/0");
        long dueMillis = state.topics().maintenance().of(0);
        long sourceRevision = adopt(topics, "us/0", from);
        long revision = send(target, MoveCommands.line(Step.EXPECT, "eu/0", adopt(target, "eu/0", from), from))
                .revision();
        OutboundKeys outbound = state.beginOutboundKeys(0, from, to, "eu/0");
        long version = arriving.segmentsVersion();
        while (!outbound.isScanComplete()) {
            revision = receive(target, revision, outbound.takeNext());
        }
        assertThat(arriving.segmentsVersion()).isGreaterThan(version);

        Segment longer = append(0);
        version = arriving.segmentsVersion();
        revision = receive(target, revision, outbound.takeChanged());
        assertThat(arriving.segmentsVersion())
                .as("a longer row arrives without its bytes")
                .isGreaterThan(version);
        assertThat(arriving.arrivalVersion(0)).isGreaterThan(version);
        assertThat(arriving.arrivalVersion(1)).isLessThan(version);

        var _ = send(topics, MoveCommands.line(Step.LEAVE, "us/0", sourceRevision, to));
        for (TestTopics group : List.of(topics, target)) {
            assertThat(group.redis.state().topics().segments(0))
                    .hasSameSizeAs(segments)
                    .startsWith(longer);
            assertThat(group.redis.state().topics().maintenance().of(0)).isEqualTo(Alarms.NEVER);
            assertThatThrownBy(() -> group.run(new Maintain())).hasMessage(Errors.KEYS_MOVING.line());
        }

        revision = receive(target, revision, outbound.takeRound(0));
        var _ = send(target, MoveCommands.line(Step.OPEN, "eu/0", revision, to));
        outbound.close();
        assertThat(arriving.segments(0)).hasSameSizeAs(segments).allMatch(Segment::isSealed);
        TopicUsage.Report usage = target.usage();
        assertThat(usage.produced().value(0, 0)).isEqualTo(PARTITIONS + 1);
        assertThat(usage.diskBytes()).isEqualTo(arriving.totals(0).diskBytes());
        version = state.topics().segmentsVersion();
        var _ = adopt(topics, "us/0", to);
        assertThat(arriving.maintenance().of(0)).isEqualTo(dueMillis);
        assertThat(state.topics().segments()).isEmpty();
        assertThat(state.topics().segmentsVersion()).isGreaterThan(version);
    }

    static long adopt(TestTopics group, String name, Layout layout) {
        KeyOwnership now = send(group, MoveCommands.line(Step.ADOPT, name, 0, layout));
        while (now.stage() != KeyOwnership.Stage.SETTLED) {
            now = send(group, MoveCommands.line(Step.SWEEP, name, now.revision(), layout));
        }
        return now.revision();
    }

    static long receive(TestTopics group, long revision, OutboundKeys.Batch batch) {
        ByteWriter out = new ByteWriter(256);
        batch.writeTo(out);
        return send(group, MoveCommands.line(revision, out.toBytes(), true)).revision();
    }

    static KeyOwnership send(TestTopics group, Args line) {
        return KeyOwnership.decoded(((Reply.Bulk) group.redis.reply(line.bytesFrom(0))).bytes());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletingADatabaseRemovesItsSegmentsAndItsMaintenance(boolean isAsleep) {
        assertThat(!isAsleep || new SleepingReplica(state, true).sleep(0)).isTrue();
        long version = state.topics().segmentsVersion();

        new Flushes(state.keys()).dropDatabase(0);

        assertThat(state.topics().segmentsVersion()).isGreaterThan(version);
        assertThat(state.topics().segments()).isEmpty();
        assertThat(state.topics().maintenance().of(0)).isEqualTo(Alarms.NEVER);
    }
}
