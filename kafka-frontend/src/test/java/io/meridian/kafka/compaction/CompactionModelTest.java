// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.OpenTransactions;
import io.meridian.engine.topic.admin.AdminOperations.DeleteRecords;
import io.meridian.engine.topic.model.Partition;
import io.meridian.engine.topic.model.TopicConfig;
import io.meridian.engine.topic.model.TopicTotals;
import io.meridian.kafka.compaction.TestPartition.Item;
import io.meridian.kafka.record.Batches;
import io.meridian.testkit.Suite;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares a partition with a model, while producers, deletions and changes of the leader interrupt its compaction. */
final class CompactionModelTest {
    private static final long TOMBSTONE_MILLIS = 8_000;
    private static final long LAG_MILLIS_MAX = 20_000;
    private static final List<String> TRANSACTIONAL_IDS = List.of("a", "b", "c");

    private final TestPartition partition = new TestPartition(
            TestPartition.config(900, new TopicConfig.Compaction(TOMBSTONE_MILLIS, 0, LAG_MILLIS_MAX, 30)));
    private final TreeMap<Long, Item> committed = new TreeMap<>();
    private final Map<String, List<Item>> open = new TreeMap<>();
    private final Random random = new Random();

    /** Ends a run as a crash of the leader would. */
    private static final class CrashException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    static LongStream seeds() {
        return Suite.seeds(1, 30);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("scaled")
    void theLatestValueOfEachKeyAlwaysSurvivesAtItsOffset(long seed) {
        random.setSeed(seed);
        partition.yields = () -> random.nextInt(12) == 0;
        partition.beforeWrite = _ -> interrupt();
        for (int step = 0; step < 150; step++) {
            change();
            partition.keysMax = 2 + random.nextInt(30);
            try {
                partition.pass(random.nextInt(1_200));
            } catch (CrashException _) {
                // The next maintenance finds the run, and its staged segment.
            } catch (CommandException fenced) {
                assertThat(fenced).hasMessageEndingWith("compaction is over");
            }
            check();
        }
        assertThat(partition.swaps).isGreaterThan(10);

        partition.beforeWrite = _ -> check();
        List.copyOf(open.keySet()).forEach(this::endTransaction);
        partition.pass(10 * LAG_MILLIS_MAX);

        assertThat(partition.committed())
                .containsExactlyInAnyOrderElementsOf(
                        latest().stream().filter(item -> item.value() != null).toList());
        assertThat(partition.batches().stream()
                        .mapToInt(RecordBatch::countOrNull)
                        .sum())
                .as("the stored records, with aborted ones and those before the start")
                .isLessThanOrEqualTo(partition.committed().size() + markers() + recordsBeforeStart());
        assertThat(partition.files()).isEqualTo(partition.segments());
    }

    private int markers() {
        return (int)
                partition.batches().stream().filter(RecordBatch::isControlBatch).count();
    }

    private int recordsBeforeStart() {
        long startOffset = partition.log().partition().startOffset();
        return partition.batches().stream()
                .filter(batch -> batch.baseOffset() < startOffset)
                .mapToInt(RecordBatch::countOrNull)
                .sum();
    }

    private void interrupt() {
        check();
        switch (random.nextInt(30)) {
            case 0 -> throw new CrashException();
            case 1 -> partition.runOnce(); // by a new leader, while the old one goes on
            case 2, 3, 4, 5, 6 -> change();
            default -> {}
        }
    }

    private void change() {
        String id = TRANSACTIONAL_IDS.get(random.nextInt(TRANSACTIONAL_IDS.size()));
        int choice = random.nextInt(100);
        if (choice < 2) {
            Partition offsets = partition.log().partition();
            long offset = random.nextLong(offsets.startOffset(), offsets.endOffset() + 1);
            var _ = partition.topics.run(new DeleteRecords(TestPartition.TOPIC, 0, offset));
        } else if (choice < 30 && open.containsKey(id)) {
            endTransaction(id);
        } else if (choice < 55) {
            open.computeIfAbsent(id, _ -> new ArrayList<>()).addAll(append(id));
        } else {
            append("").forEach(item -> committed.put(item.offset(), item));
        }
    }

    private List<Item> append(String transactionalId) {
        List<String> records = Stream.generate(
                        () -> "k" + random.nextInt(40) + (random.nextInt(5) == 0 ? "" : "=" + random.nextLong()))
                .limit(1 + random.nextInt(6))
                .toList();
        CompressionType codec = CompressionType.forId(random.nextInt(CompressionType.values().length));
        List<Item> items = partition.append(transactionalId, codec, records);
        assertThat(items).isNotEmpty();
        return items;
    }

    private void endTransaction(String id) {
        boolean isCommit = random.nextBoolean();
        partition.end(id, isCommit);
        List<Item> items = Objects.requireNonNull(open.remove(id));
        if (isCommit) {
            items.forEach(item -> committed.put(item.offset(), item));
        }
    }

    /** The latest committed record of each key that a consumer can read. */
    private Collection<Item> latest() {
        long stableOffset = new OpenTransactions(partition.topics.state()).stableOffset(partition.log());
        Map<String, Item> latest = new HashMap<>();
        committed
                .subMap(partition.log().partition().startOffset(), stableOffset)
                .values()
                .forEach(item -> latest.put(item.key(), item));
        return latest.values();
    }

    private void check() {
        Map<String, Item> read = new HashMap<>();
        for (Item item : partition.committed()) {
            assertThat(item).isEqualTo(committed.get(item.offset()));
            read.put(item.key(), item);
        }
        for (Item item : latest()) {
            boolean mayBeGone = item.value() == null && partition.nowMillis() - item.timestamp() >= TOMBSTONE_MILLIS;
            if (!mayBeGone || read.containsKey(item.key())) {
                assertThat(read.get(item.key())).isEqualTo(item);
            }
        }
        checkSegments();
        checkMarkers();
    }

    private void checkSegments() {
        Partition offsets = partition.log().partition();
        long offset = offsets.endOffset();
        for (Segment segment : partition.segments().reversed()) {
            Bytes last = Batches.split(partition.topics.fileOf(segment)).getLast();
            assertThat(List.of(segment.endOffset(), BatchHeader.of(last).endOffset()))
                    .containsOnly(offset);
            offset = segment.baseOffset();
        }
        assertThat(offset).isLessThanOrEqualTo(offsets.startOffset());
        assertThat(offsets.bytes()).isEqualTo(bytesOf(partition.segments()));
        TopicTotals totals = partition.topics.state().totals();
        assertThat(totals.diskBytes()).isEqualTo(bytesOf(partition.files()));
        assertThat(totals.segments()).isEqualTo(partition.files().size());
    }

    private static long bytesOf(List<Segment> segments) {
        return segments.stream().mapToLong(Segment::length).sum();
    }

    /** Only the open transactions have records without a later marker. */
    private void checkMarkers() {
        long startOffset = partition.log().partition().startOffset();
        Set<Long> unmarked = new HashSet<>();
        for (RecordBatch batch : partition.batches()) {
            if (batch.isControlBatch()) {
                unmarked.remove(batch.producerId());
            } else if (batch.isTransactional() && batch.baseOffset() >= startOffset) {
                unmarked.add(batch.producerId());
            }
        }
        assertThat(unmarked.size()).isLessThanOrEqualTo(open.size());
    }
}
