// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Replay;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.topic.LostTopicOperations;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.EnsureTopic;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.model.ProducerEpoch;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.engine.topic.transaction.TransactionOperations.AddPartitionsToTransaction;
import io.meridian.engine.topic.transaction.TransactionOperations.BeginTransaction;
import io.meridian.engine.topic.transaction.TransactionOperations.EndTransaction;
import io.meridian.engine.topic.transaction.TransactionOperations.InitTransactions;
import io.meridian.engine.topic.transaction.TransactionOperations.TopicPartitions;
import io.meridian.store.log.LogRecord;
import io.meridian.store.log.SegmentLog;
import io.meridian.store.raft.OfflineSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which records of lost Kafka transactions a folder offers for replay. */
final class TransactionScanTest {
    private static final CommandTable TABLE = AllCommands.TABLE;
    private static final String ID = "payments";
    private static final long NOW_MILLIS = 2_000_000_000_000L;

    private final GroupState state = emptyState();
    private final List<byte[]> entries = new ArrayList<>();
    private ProducerEpoch producer;
    private int survivingEntries;
    private long number;
    private int sequence;

    @TempDir
    private Path folder;

    TransactionScanTest() {
        var _ = run(new EnsureTopic("clicks", 1));
        producer = run(new InitTransactions(ID, 60_000, Optional.empty()));
        survivingEntries = entries.size();
    }

    @Test
    void onlyCommittedBatchesAreOfferedAndEachOnce() throws IOException {
        produce("a");
        sequence--;
        produce("a");
        produce("b");
        end(true);
        produce("aborted");
        end(false);
        produce("c");
        end(true);
        produce("open");

        assertThat(offered(true)).containsExactly("WHOLE a", "WHOLE b", "WHOLE c");
    }

    @Test
    void aCommitThatTheOldGroupRefusedCommitsNothing() throws IOException {
        produce("fenced");
        var _ = run(new InitTransactions(ID, 60_000, Optional.empty()));
        assertThat(log(new EndTransaction(ID, producer, number, true))).isInstanceOf(Reply.Failure.class);

        assertThat(offered(true)).isEmpty();
    }

    @Test
    void aTransactionWhoseFirstRecordsSurvivedIsPartial() throws IOException {
        produce("a");
        survivingEntries = entries.size();
        produce("b");
        end(true);
        produce("c");
        end(true);

        assertThat(offered(true)).containsExactly("PARTIAL b", "MANUAL commit", "WHOLE c");
    }

    @Test
    void aLostCommitOfSurvivingRecordsIsReported() throws IOException {
        produce("a");
        survivingEntries = entries.size();
        end(true);

        assertThat(offered(true)).containsExactly("MANUAL commit");
    }

    @Test
    void withoutTheOldStateRecordsAreOnlyReported() throws IOException {
        produce("a");
        end(true);

        assertThat(offered(false)).containsExactly("MANUAL a", "MANUAL commit");
    }

    private void produce(String value) {
        number = run(new BeginTransaction(ID, producer));
        var _ = run(new AddPartitionsToTransaction(ID, producer, List.of(new TopicPartitions("clicks", List.of(0)))));
        Bytes batch = new BatchBuilder(NOW_MILLIS)
                .add(null, Bytes.of("value=" + value + ";"), List.of())
                .from(producer.producerId(), producer.epoch(), sequence++)
                .transactional()
                .build();
        assertThat(run(new Append(List.of(new Append.Batch("clicks", 0, batch, true, NOW_MILLIS)), ID)))
                .allMatch(result -> result.refusal().isEmpty());
    }

    private void end(boolean isCommit) {
        assertThat(run(new EndTransaction(ID, producer, number, isCommit))).isTrue();
    }

    private <R> R run(TopicOperation<R> operation) {
        return TopicCommands.resultOf(operation, log(operation));
    }

    private Reply log(TopicOperation<?> operation) {
        long index = entries.size() + 2L;
        Args line = TopicCommands.lineOf(operation, TopicLimits.DEFAULT);
        CommandBatch batch = new CommandBatch(1, index);
        batch.write(0, 0, TABLE.require(line).spec(), line);
        EntryWriter entry = new EntryWriter();
        entry.begin(NOW_MILLIS, index);
        entry.add(batch);
        entries.add(entry.finish().array());
        return state.open(index, Bytes.of(entries.getLast())).applyNext(null)[0];
    }

    private static GroupState emptyState() {
        return GroupState.initialized(TABLE, 1, 1, FeatureLevels.LEVEL_3);
    }

    private List<String> offered(boolean hasMemory) throws IOException {
        OfflineSnapshot.at(folder.resolve("replica/snapshot"), 1)
                .write(
                        SnapshotMeta.newBuilder()
                                .setLastIncludedIndex(1)
                                .setLastIncludedTerm(1)
                                .build(),
                        emptyState());
        try (LostWriter writer = new LostWriter(folder, TABLE, "us/0", 0);
                SegmentLog log = SegmentLog.open(Files.createDirectories(folder.resolve("replica/log")), _ -> {})) {
            log.reset(2);
            for (int i = 0; i < entries.size(); i++) {
                log.append(List.of(new LogRecord(i + 2, 1, false, ByteBuffer.wrap(entries.get(i)))));
                writer.take(log.read(i + 2).orElseThrow(), i >= survivingEntries);
            }
            var _ = writer.finish();
        }
        LostFolder lost = new LostFolder(folder);
        var _ = lost.checkOutcomes(TABLE, _ -> hasMemory);
        List<String> offered = new ArrayList<>();
        lost.read(
                TABLE,
                (write, _) -> write.commands().forEach(command -> {
                    Replay replay = write.replay(TABLE);
                    Matcher value = Pattern.compile("value=(\\w+);")
                            .matcher(command.args().textAt(3));
                    offered.add((replay == Replay.REPLAYED ? write.commit().name() : replay.name()) + " "
                            + (value.find()
                                    ? value.group(1)
                                    : LostTopicOperations.nameOf(command.args()).split(" ", 3)[1]));
                }));
        return offered;
    }
}
