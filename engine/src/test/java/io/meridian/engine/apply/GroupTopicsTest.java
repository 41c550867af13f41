// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.family.topic.TestTopics;
import io.meridian.engine.keyspace.GroupTopics;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.segment.Segment;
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletingADatabaseRemovesItsSegmentsAndItsMaintenance(boolean isAsleep) {
        assertThat(!isAsleep || new SleepingReplica(state, true).sleep(0)).isTrue();
        long version = state.topics().segmentsVersion();

        state.keys().flushes().dropDatabase(0);

        assertThat(state.topics().segmentsVersion()).isGreaterThan(version);
        assertThat(state.topics().segments()).isEmpty();
        assertThat(state.topics().maintenance().of(0)).isEqualTo(Alarms.NEVER);
    }
}
