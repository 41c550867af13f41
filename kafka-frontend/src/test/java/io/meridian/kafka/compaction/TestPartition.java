// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.compaction;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Reservation;
import io.meridian.engine.budget.Use;
import io.meridian.engine.family.topic.TestTopics;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader.Range;
import io.meridian.engine.topic.AbortedRanges;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.OpenTransactions;
import io.meridian.engine.topic.PartitionLog;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.admin.AdminOperations.CreateTopic;
import io.meridian.engine.topic.admin.ConfigOverrides;
import io.meridian.engine.topic.admin.Maintain;
import io.meridian.engine.topic.compaction.CompactionJob;
import io.meridian.engine.topic.compaction.CompactionOperations.BeginCompaction;
import io.meridian.engine.topic.compaction.CompactionOperations.IsCompactionDue;
import io.meridian.engine.topic.compaction.CompactionOperations.SwapSegments;
import io.meridian.engine.topic.model.AbortedRange;
import io.meridian.engine.topic.model.ProducerEpoch;
import io.meridian.engine.topic.model.TopicConfig;
import io.meridian.engine.topic.transaction.TransactionOperations.AddPartitionsToTransaction;
import io.meridian.engine.topic.transaction.TransactionOperations.BeginTransaction;
import io.meridian.engine.topic.transaction.TransactionOperations.EndTransaction;
import io.meridian.engine.topic.transaction.TransactionOperations.InitTransactions;
import io.meridian.engine.topic.transaction.TransactionOperations.TopicPartitions;
import io.meridian.kafka.record.Batches;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** A compacted topic of one partition on {@link TestTopics}, with a leader that compacts it and a consumer. */
final class TestPartition implements RunContext {
    static final String TOPIC = "t";
    static final long NO_LAG = Long.MAX_VALUE;

    final TestTopics topics = new TestTopics();
    int keysMax = 1_000;
    Consumer<TopicOperation<?>> beforeWrite = _ -> {};
    BooleanSupplier yields = () -> false;
    int runs;
    int swaps;

    private final Map<String, ProducerEpoch> producers = new HashMap<>();
    private final Map<String, Integer> sequences = new HashMap<>();

    /** A record as a consumer sees it. */
    record Item(
            long offset,
            long timestamp,
            String key,
            @Nullable String value) {
        @Override
        public String toString() {
            return offset + ":" + key + (value == null ? "" : "=" + value);
        }
    }

    TestPartition(TopicConfig config) {
        var _ = topics.run(new CreateTopic(TOPIC, 1, config, ConfigOverrides.NONE, false));
    }

    /** A config with {@code cleanup.policy=compact,delete}, and no retention. */
    static TopicConfig config(int segmentBytes, TopicConfig.@Nullable Compaction compaction) {
        TopicConfig base = TopicConfig.DEFAULT;
        return new TopicConfig(
                true,
                Optional.ofNullable(compaction),
                TopicConfig.UNLIMITED,
                TopicConfig.UNLIMITED,
                segmentBytes,
                Long.MAX_VALUE,
                base.batchBytesMax(),
                base.timestamps());
    }

    PartitionLog log() {
        return topics.log(TOPIC, 0);
    }

    long nowMillis() {
        return topics.state().nowMillis();
    }

    /** Appends a batch of records like "key=value", or "key" for a tombstone. */
    List<Item> append(String... records) {
        return append("", CompressionType.NONE, List.of(records));
    }

    /** Returns the records as stored; none if they are refused. */
    List<Item> append(String transactionalId, CompressionType codec, List<String> records) {
        MemoryRecordsBuilder builder = MemoryRecords.builder(
                ByteBuffer.allocate(256), Compression.of(codec).build(), TimestampType.CREATE_TIME, 0);
        if (!transactionalId.isEmpty()) {
            ProducerEpoch producer = producers.computeIfAbsent(
                    transactionalId, id -> topics.run(new InitTransactions(id, 900_000, Optional.empty())));
            var _ = topics.run(new AddPartitionsToTransaction(
                    transactionalId, producer, List.of(new TopicPartitions(TOPIC, List.of(0)))));
            int sequence = sequences.merge(transactionalId, records.size(), Integer::sum) - records.size();
            builder.setProducerState(producer.producerId(), (short) producer.epoch(), sequence, true);
        }
        List<Item> items = new ArrayList<>();
        for (String record : records) {
            String[] parts = record.split("=", 2);
            Item item = new Item(
                    log().partition().endOffset() + items.size(),
                    nowMillis() - items.size() % 3,
                    parts[0],
                    parts.length > 1 ? parts[1] : null);
            builder.append(item.timestamp, Utils.utf8(item.key), item.value == null ? null : Utils.utf8(item.value));
            items.add(item);
        }
        Append.Batch batch = new Append.Batch(
                TOPIC, 0, Bytes.of(Utils.toArray(builder.build().buffer())), false, nowMillis());
        Append.Result result =
                topics.run(new Append(List.of(batch), transactionalId)).getFirst();
        return result.refusal().isEmpty() ? items : List.of();
    }

    void end(String transactionalId, boolean isCommit) {
        ProducerEpoch producer = Objects.requireNonNull(producers.get(transactionalId));
        long number = topics.run(new BeginTransaction(transactionalId, producer));
        var _ = topics.run(new EndTransaction(transactionalId, producer, number, isCommit));
    }

    /** Lets time pass, and maintains and compacts whenever a leader would. */
    void pass(long millis) {
        long untilMillis = nowMillis() + millis;
        while (dueMillis() <= untilMillis) {
            topics.redis.pass(Math.max(0, dueMillis() - nowMillis()));
            var _ = topics.run(new Maintain());
            while (topics.run(new IsCompactionDue())) {
                runOnce();
            }
        }
        topics.redis.pass(untilMillis - nowMillis());
    }

    /** When the maintenance is due. */
    long dueMillis() {
        return topics.redis.state().topics().maintenance().of(0);
    }

    void runOnce() {
        Optional<CompactionJob> job = topics.run(new BeginCompaction());
        if (job.isPresent()) {
            runs++;
            try {
                Reservation memory =
                        NodeBudget.ofHeap(NodeBudget.HEAP_BYTES_MIN).reserve(Use.COMPACTION, 1);
                var _ = new Cleaner(this, job.get(), new KeyMap(keysMax, memory)).run();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    /** The stored batches, as Kafka's library reads them. */
    List<RecordBatch> batches() {
        List<RecordBatch> batches = new ArrayList<>();
        for (Bytes bytes : topics.batches(TOPIC, 0)) {
            RecordBatch batch = MemoryRecords.readableRecords(ByteBuffer.wrap(bytes.toArray()))
                    .firstBatch();
            batch.ensureValid();
            batches.add(batch);
        }
        return batches;
    }

    /** Reads as Java's consumer does with {@code read_committed}: an abort lasts until it meets the marker. */
    List<Item> committed() {
        long startOffset = log().partition().startOffset();
        long stableOffset = new OpenTransactions(topics.state()).stableOffset(log());
        Deque<AbortedRange> ranges = new ArrayDeque<>(new AbortedRanges(topics.state())
                .find(log(), startOffset, stableOffset, Integer.MAX_VALUE - 1)
                .ranges());
        Set<Long> aborting = new HashSet<>();
        List<Item> items = new ArrayList<>();
        for (RecordBatch batch : batches()) {
            if (batch.lastOffset() < startOffset || batch.baseOffset() >= stableOffset) {
                continue;
            }
            while (!ranges.isEmpty() && ranges.getFirst().firstOffset() <= batch.lastOffset()) {
                aborting.add(ranges.removeFirst().producerId());
            }
            if (batch.isControlBatch()) {
                if (ControlRecordType.parse(batch.iterator().next().key()) == ControlRecordType.ABORT) {
                    aborting.remove(batch.producerId());
                }
            } else if (!batch.isTransactional() || !aborting.contains(batch.producerId())) {
                batch.forEach(record -> items.add(new Item(
                        record.offset(),
                        record.timestamp(),
                        Utils.utf8(record.key()),
                        record.hasValue() ? Utils.utf8(record.value()) : null)));
            }
        }
        items.removeIf(item -> item.offset < startOffset || item.offset >= stableOffset);
        return items;
    }

    /** {@link #committed} as text, like "0:key=value 3:deleted". */
    String content() {
        return committed().stream().map(Item::toString).collect(Collectors.joining(" "));
    }

    List<Segment> segments() {
        return log().segmentsFrom(0).toList();
    }

    /** The segments whose files the store keeps. */
    List<Segment> files() {
        return List.copyOf(topics.redis.state().topics().segments(0));
    }

    @Override
    public <R> R run(TopicOperation<R> operation) {
        if (!(operation instanceof TopicOperation.Read)) {
            beforeWrite.accept(operation);
        }
        swaps += operation instanceof SwapSegments ? 1 : 0;
        return topics.run(operation);
    }

    /** Returns at most two batches, so that a scan takes many reads. */
    @Override
    public Bytes read(Segment segment, Range range) throws IOException {
        if (!files().contains(segment)) {
            throw new NoSuchFileException("segment " + segment.id());
        }
        ByteWriter out = new ByteWriter(256);
        Batches.split(topics.fileOf(segment)).stream()
                .filter(batch -> BatchHeader.of(batch).endOffset() > range.fromOffset()
                        && BatchHeader.of(batch).baseOffset() < range.untilOffset())
                .limit(2)
                .forEach(batch -> out.raw(batch.array(), batch.offset(), batch.length()));
        return out.toBytes();
    }

    @Override
    public void awaitCopies() {}

    @Override
    public void throttle(long bytes) {}

    @Override
    public boolean shouldYield(long bytes) {
        return yields.getAsBoolean();
    }
}
