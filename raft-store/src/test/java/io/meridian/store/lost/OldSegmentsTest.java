// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.segment.SegmentAppend;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.EnsureTopic;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.log.LogRecord;
import io.meridian.store.log.SegmentLog;
import io.meridian.store.raft.OfflineSnapshot;
import io.meridian.store.segment.SegmentName;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The records of a replica that is set aside after a power failure, which only its log has. */
final class OldSegmentsTest {
    private static final CommandTable TABLE = AllCommands.TABLE;
    private static final long NOW_MILLIS = 2_000_000_000_000L;

    private final GroupState state = GroupState.initialized(TABLE, 1, 1, FeatureLevels.LEVEL_3);
    private final ByteArrayOutputStream records = new ByteArrayOutputStream();
    private LostFolder folder;
    private Path segments;
    private Path file = Path.of("");

    @BeforeEach
    void writeReplica(@TempDir Path path) throws IOException {
        folder = new LostFolder(path);
        segments = ReplicaFolder.segmentsIn(path.resolve(LostFolder.REPLICA));
        OfflineSnapshot.at(path.resolve("replica/snapshot"), 1)
                .write(
                        SnapshotMeta.newBuilder()
                                .setLastIncludedIndex(1)
                                .setLastIncludedTerm(1)
                                .build(),
                        state);
        try (SegmentLog log = SegmentLog.open(Files.createDirectories(path.resolve("replica/log")), _ -> {})) {
            log.reset(2);
            apply(log, new EnsureTopic("clicks", 1));
            for (String value : List.of("first", "second", "third")) {
                Bytes batch = new BatchBuilder(NOW_MILLIS)
                        .add(null, Bytes.of(value), List.of())
                        .build();
                apply(log, new Append(List.of(new Append.Batch("clicks", 0, batch, true, NOW_MILLIS))));
            }
        }
        Files.createDirectories(segments);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void theLogCompletesATruncatedFile(int survivingBytes) throws IOException {
        if (survivingBytes > 0) {
            Files.write(file, Arrays.copyOf(records.toByteArray(), survivingBytes));
        }
        assertThat(folder.mayLackRecords(false)).isTrue();

        folder.completeSegments(TABLE, _ -> true, _ -> true);

        assertThat(file).hasBinaryContent(records.toByteArray());
        assertThat(folder.mayLackRecords(false)).isFalse();
    }

    @Test
    void aReplicaWithoutSegmentsIsOnlyLoadedWhenRecordsAreMissing() throws IOException {
        Files.delete(segments);
        assertThat(folder.mayLackRecords(false)).isFalse();
        assertThat(folder.mayLackRecords(true)).isTrue();

        folder.completeSegments(TABLE, _ -> true, _ -> true);

        assertThat(file).hasBinaryContent(records.toByteArray());
        assertThat(folder.mayLackRecords(true)).isFalse();
    }

    @Test
    void aFullDiskOnlyDelaysIt() throws IOException {
        assertThatIOException()
                .isThrownBy(() -> folder.completeSegments(TABLE, _ -> true, _ -> false))
                .withMessageContaining("too little space");
        assertThat(folder.mayLackRecords(false)).isTrue();

        folder.completeSegments(TABLE, _ -> true, _ -> true);

        assertThat(file).hasBinaryContent(records.toByteArray());
    }

    private void apply(SegmentLog log, TopicOperation<?> operation) throws IOException {
        long index = log.lastIndex() + 1;
        Args line = TopicCommands.lineOf(operation, TopicLimits.DEFAULT);
        CommandBatch batch = new CommandBatch(1, index);
        batch.write(0, 0, TABLE.require(line).spec(), line);
        EntryWriter writer = new EntryWriter();
        writer.begin(NOW_MILLIS, index);
        writer.add(batch);
        byte[] entry = writer.finish().array();
        log.append(List.of(new LogRecord(index, 1, false, ByteBuffer.wrap(entry))));
        var _ = state.open(index, Bytes.of(entry)).applyNext(null);
        for (SegmentAppend append : state.effects().takeAppends()) {
            file = segments.resolve(
                    new SegmentName(append.database(), append.before().id()).fileName());
            records.writeBytes(append.header().bytes().toArray());
            records.writeBytes(append.records().toArray());
        }
    }
}
