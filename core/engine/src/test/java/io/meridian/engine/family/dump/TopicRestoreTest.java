// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.DatabaseCursor;
import io.meridian.engine.family.topic.TestTopics;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.group.CoordinatorOperations.ClaimGroups;
import io.meridian.engine.topic.group.CoordinatorOperations.ConfirmClaim;
import io.meridian.engine.topic.group.CoordinatorOperations.GroupRecords;
import io.meridian.engine.topic.group.CoordinatorOperations.LoadGroups;
import io.meridian.engine.topic.group.CoordinatorOperations.WriteGroups;
import io.meridian.engine.topic.group.GroupRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that load topics into a running database. */
class TopicRestoreTest {
    private static final String GROUP = "us/0";
    private static final long RESTORE = 1;
    private static final long NEW_ID = 77;

    private final TestTopics topics = new TestTopics();
    private final Map<Bytes, Bytes> rows = new TreeMap<>();
    private List<Bytes> batches = List.of();
    private Bytes segmentKey = Bytes.EMPTY;
    private long fence;
    private long loaded;
    private boolean isInPlace;

    @BeforeEach
    void saveAndLockADatabase() {
        topics.create("clicks", 1);
        topics.append("clicks", 0, topics.batch("a", "b"));
        topics.append("clicks", 0, topics.batch("c"));
        fence = topics.run(new ClaimGroups());
        GroupRecords member = new GroupRecords("g", List.of(new GroupRecord(Bytes.of("key"), Bytes.of("value"), 1)));
        var _ = topics.run(new WriteGroups(fence, List.of(member), List.of(), List.of(), List.of()));
        batches = topics.batches("clicks", 0);
        DatabaseCursor cursor = topics.redis.state().beginWalk(0);
        while (cursor.take()) {
            cursor.visitTaken((_, _, _, _) -> {}, rows::put);
        }
        cursor.close();
        segmentKey = rows.keySet().stream()
                .filter(key -> (key.at(0) & 0xFF) == Segment.TABLE.tag())
                .findFirst()
                .orElseThrow();
        topics.append("clicks", 0, topics.batch("discarded"));
        send(RestoreCommands.lockLine(RESTORE, 0, GROUP, Layout.first(GROUP), Bytes.EMPTY));
    }

    private Reply send(Args line) {
        Reply reply = topics.redis.reply(line.bytesFrom(0));
        topics.writeFiles();
        return reply;
    }

    private Reply load(int number, Bytes key, Bytes value) {
        ByteWriter command = new ByteWriter(64);
        ImportBatch.write(command, number, List.of(key, value));
        Reply reply = send(
                isInPlace
                        ? RestoreCommands.loadLine(RESTORE, loaded, command.toBytes())
                        : RestoreCommands.stageLine(RESTORE, loaded, command.toBytes()));
        loaded += reply instanceof Reply.Failure ? 0 : 1;
        return reply;
    }

    private void loadRows() {
        rows.put(segmentKey, Segment.TABLE.codec().encode(Segment.empty(NEW_ID, 0, topics.redis.nowMillis())));
        rows.forEach((key, value) -> load(HiddenKeyspace.NUMBER, key, value));
    }

    /** The segment that is being restored, as the store finds it among those that need a file. */
    private Segment segment() {
        return Objects.requireNonNull(topics.redis.state().topics().segments().get(0))
                .getLast();
    }

    @Test
    void aCancelledRestoreKeepsTheOldRecordsAndGivesUpItsOwn() {
        List<Segment> old = List.copyOf(topics.redis.state().topics().segments(0));
        loadRows();
        load(RestoreCommands.BATCH_NUMBER, segmentKey, batches.getFirst());
        assertThat(topics.redis.state().topics().segments().get(0)).containsExactly(old.getFirst(), segment());
        long version = topics.redis.state().topics().segmentsVersion();

        send(RestoreCommands.cancelLine(RESTORE, 1));

        assertThat(topics.redis.state().topics().segments().get(0)).isEqualTo(old);
        assertThat(topics.redis.state().topics().segmentsVersion()).isGreaterThan(version);
        assertThat(topics.batches("clicks", 0)).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRecordsReturnInAHigherEpochAndTheCoordinatorIsFenced(boolean inPlace) {
        isInPlace = inPlace;
        if (isInPlace) {
            send(RestoreCommands.flushLine(RESTORE));
        }
        loadRows();
        for (Bytes batch : batches) {
            load(RestoreCommands.BATCH_NUMBER, segmentKey, batch);
            assertThat(topics.fileOf(segment()).length()).isEqualTo(segment().length());
        }
        if (isInPlace) {
            send(RestoreCommands.unlockLine(RESTORE, loaded));
        } else {
            send(RestoreCommands.prepareLine(RESTORE, loaded));
            send(RestoreCommands.swapLine(RESTORE));
        }
        assertThat(topics.redis.state().topics().segments().get(0)).containsExactly(segment());

        assertThat(topics.batches("clicks", 0)).isEqualTo(batches);
        assertThat(topics.append("clicks", 0, topics.batch("next")).baseOffset())
                .isEqualTo(3);
        assertThat(topics.log("clicks", 0).partition().epochs()).hasSize(2);
        assertThatThrownBy(() -> topics.run(new ConfirmClaim(fence))).hasMessageContaining("have changed");
        // A member that stayed could commit the position that it had before the restore.
        assertThat(topics.run(new LoadGroups(topics.run(new ClaimGroups()), "")).groups())
                .containsExactly(new GroupRecords("g", List.of()));
    }

    @Test
    void aMalformedBatchOrOneWithoutASegmentAppendsNothing() {
        Bytes batch = batches.getFirst();
        assertThat(load(RestoreCommands.BATCH_NUMBER, segmentKey, batch)).isInstanceOf(Reply.Failure.class);
        loadRows();

        for (int length : List.of(0, 60, batch.length() - 1)) {
            assertThat(load(RestoreCommands.BATCH_NUMBER, segmentKey, batch.slice(0, length)))
                    .isInstanceOf(Reply.Failure.class);
        }
        assertThat(segment().length()).isZero();
    }
}
