// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.command.CommandTable;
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
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which records of lost Kafka transactions a folder offers for replay. */
final class TransactionScanTest {
    private static final CommandTable TABLE = AllCommands.TABLE;
    private static final long NOW_MILLIS = 2_000_000_000_000L;

    private final GroupState state = emptyState();
    private final List<byte[]> entries = new ArrayList<>();
    private String id = "payments";
    private ProducerEpoch producer;
    private int survivingEntries;
    private long number;
    private int sequence;

    @TempDir
    private Path folder;

    TransactionScanTest() {
        var _ = run(new EnsureTopic("clicks", 1));
        producer = run(new InitTransactions(id, 60_000, Optional.empty()));
        survivingEntries = entries.size();
    }

    @Test
    void eachCommittedTransactionIsOneCommandWithEachBatchOnce() throws IOException {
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

        assertThat(offered(true)).containsExactly("REPLAYED a b", "REPLAYED c");
    }

    @Test
    void aCommitThatTheOldGroupRefusedCommitsNothing() throws IOException {
        produce("fenced");
        var _ = run(new InitTransactions(id, 60_000, Optional.empty()));
        assertThat(log(new EndTransaction(id, producer, number, true))).isInstanceOf(Reply.Failure.class);

        assertThat(offered(true)).isEmpty();
    }

    @Test
    void aTransactionWhoseFirstRecordsSurvivedIsOnlyExported() throws IOException {
        produce("a");
        survivingEntries = entries.size();
        produce("b");
        end(true);
        produce("c");
        end(true);

        assertThat(offered(true)).containsExactly("MANUAL b", "MANUAL commit", "REPLAYED c");
        assertThat(exported()).containsExactly("b");
    }

    @Test
    @Tag("long")
    void aTransactionThatIsTooLargeForOneEntryIsOnlyExported() throws IOException {
        for (int i = 0; i < 17; i++) {
            produce("large", 1_000_000);
        }
        end(true);
        for (int i = 0; i < 16; i++) {
            produce("fits", 1_000_000);
        }
        end(true);

        assertThat(offered(true))
                .hasSize(19)
                .endsWith("MANUAL large", "MANUAL commit", "REPLAYED" + " fits".repeat(16));
        assertThat(exported()).hasSize(17).containsOnly("large");
    }

    @Test
    void theTransactionsOfTwoProducersAreKeptApart() throws IOException {
        produce("a");
        ProducerEpoch first = producer;
        long firstNumber = number;
        id = "refunds";
        producer = run(new InitTransactions(id, 60_000, Optional.empty()));
        sequence = 0;
        produce("b");
        assertThat(run(new EndTransaction("payments", first, firstNumber, true)))
                .isTrue();
        produce("c");
        end(true);

        assertThat(offered(true)).containsExactly("REPLAYED a", "REPLAYED b c");
        assertThat(exported()).isEmpty();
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
        produce(value, 0);
    }

    private void produce(String value, int paddingBytes) {
        number = run(new BeginTransaction(id, producer));
        var _ = run(new AddPartitionsToTransaction(id, producer, List.of(new TopicPartitions("clicks", List.of(0)))));
        Bytes batch = new BatchBuilder(NOW_MILLIS)
                .add(null, Bytes.of("value=" + value + ";" + " ".repeat(paddingBytes)), List.of())
                .from(producer.producerId(), producer.epoch(), sequence++)
                .transactional()
                .build();
        assertThat(run(new Append(List.of(new Append.Batch("clicks", 0, batch, true, NOW_MILLIS)), id)))
                .allMatch(result -> result.refusal().isEmpty());
    }

    private void end(boolean isCommit) {
        assertThat(run(new EndTransaction(id, producer, number, isCommit))).isTrue();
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
                    String values = valuesIn(command.args().textAt(3));
                    offered.add(write.replay(TABLE) + " "
                            + (values.isEmpty()
                                    ? LostTopicOperations.nameOf(command.args()).split(" ", 3)[1]
                                    : values));
                }));
        return offered;
    }

    private List<String> exported() throws IOException {
        Path file = folder.resolve("database-0-held-records.jsonl");
        return (Files.exists(file) ? Files.readAllLines(file) : List.<String>of())
                .stream()
                        .map(line -> line.substring(line.lastIndexOf(':') + 2, line.length() - 2))
                        .map(batch -> valuesIn(new String(Base64.getDecoder().decode(batch), ISO_8859_1)))
                        .toList();
    }

    private static String valuesIn(String bytes) {
        return Pattern.compile("value=(\\w+);")
                .matcher(bytes)
                .results()
                .map(value -> value.group(1))
                .collect(Collectors.joining(" "));
    }
}
