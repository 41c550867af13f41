// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.manage;

import io.meridian.engine.Bytes;
import io.meridian.engine.topic.ReadBounds;
import io.meridian.engine.topic.instance.AppendAll;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.kafka.admin.TopicAdmin;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.fetch.FetchOptions;
import io.meridian.kafka.fetch.FetchPosition;
import io.meridian.kafka.fetch.FetchedRecords;
import io.meridian.kafka.fetch.MemoryReservation;
import io.meridian.kafka.fetch.OffsetLookup;
import io.meridian.kafka.fetch.RecordFetcher;
import io.meridian.kafka.produce.NewRecord;
import io.meridian.kafka.produce.Produced;
import io.meridian.kafka.produce.RecordProducer;
import io.meridian.kafka.record.TopicRecord;
import io.meridian.router.budget.SharedBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reads pages of committed records in both directions, and produces single records; see {@link TopicManagement}.
 *
 * <p>Limit (management): Records from which pages are being built | 1/{KafkaParts.REST_HEAP_DIVISOR} of the heap | 429
 */
public final class ManagedRecords {
    /** A page ends after this many bytes of its items, so that a slow reader holds little memory. */
    public static final int PAGE_BYTES_MAX = 256 << 10;

    /** And after this many bytes of the records from which its items are made. */
    private static final int FETCH_BYTES_MAX = 4 << 20;

    /**
     * Limit (management): Page of records: reads in a gap from compaction or aborted transactions | {FETCHES_MAX} | The
     * page is empty, and the next one continues
     */
    private static final int FETCHES_MAX = 16;

    private static final int GAP_GROWTH = 4;

    private final TopicAdmin admin;
    private final TopicSession session;
    private final ManagedTopics topics;
    private final RecordProducer producer;
    private final SharedBudget budget;

    /** Where a page lies. An offset outside the partition stands for its nearest end. */
    public sealed interface Position {
        /** The records from an offset on. */
        record From(long offset) implements Position {}

        /** The records from the first one that is at least this late. */
        record Since(long timestamp) implements Position {}

        /** The last records before an offset. */
        record Before(long offset) implements Position {}
    }

    /**
     * What to read.
     *
     * @param itemOf copies what is needed of a record, whose bytes must not be kept
     */
    public record Query<T>(
            String topic,
            int partition,
            Position position,
            int limit,
            Function<TopicRecord, T> itemOf,
            ToIntFunction<T> bytesOf) {}

    /**
     * The items of all committed records from {@code fromOffset} until {@code nextOffset}, oldest first.
     *
     * @param endOffset the partition's end, or the first offset of an open transaction
     */
    public record Page<T>(List<T> items, long fromOffset, long nextOffset, long startOffset, long endOffset) {}

    ManagedRecords(TopicAdmin admin, ManagedTopics topics, RecordProducer producer, SharedBudget budget) {
        this.admin = admin;
        this.session = admin.session();
        this.topics = topics;
        this.producer = producer;
        this.budget = budget;
    }

    public <T> Page<T> read(Query<T> query) {
        ReadBounds.Result bounds = boundsOf(query.topic, query.partition);
        long start = bounds.partition().startOffset();
        long end = bounds.stableOffset();
        Scan<T> scan = new Scan<>(query, bounds.topic(), start, end);
        return switch (query.position) {
            case Position.From(long offset) -> scan.forward(Math.clamp(offset, start, end));
            case Position.Before(long offset) -> scan.backward(Math.clamp(offset, start, end));
            case Position.Since(long timestamp) -> {
                OffsetLookup.Found found = new OffsetLookup(session)
                        .find(List.of(new OffsetLookup.Query(query.topic, query.partition, timestamp)), true)
                        .getFirst();
                found.error().maybeThrow();
                yield scan.forward(found.offset() < 0 ? end : Math.clamp(found.offset(), start, end));
            }
        };
    }

    private ReadBounds.Result boundsOf(String topic, int partition) {
        if (!Topic.isValidName(topic)) {
            throw Topic.invalidName();
        }
        if (!session.rights().mayConsume(topic)) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception("the user may not consume topic " + topic);
        }
        ReadBounds.Result bounds = session.readLinearizable(
                        new ReadBounds(List.of(new ReadBounds.Wanted(topic, partition))))
                .getFirst();
        if (bounds.error() != TopicError.NONE) {
            throw bounds.error().because("topic " + topic + " does not exist, or has no partition " + partition);
        }
        return bounds;
    }

    /** The fetches for one page. */
    private final class Scan<T> {
        private final Query<T> query;
        private final Topic.Id topic;
        private final long end;

        /** It rises if retention deletes records meanwhile. */
        private long start;

        Scan(Query<T> query, Topic.Id topic, long start, long end) {
            this.query = query;
            this.topic = topic;
            this.start = start;
            this.end = end;
        }

        Page<T> forward(long from) {
            Page<T> page = fetch(from, end);
            // Aborted records can fill a whole fetch.
            for (int i = 1; i < FETCHES_MAX && page.items.isEmpty() && page.nextOffset < end; i++) {
                page = fetch(page.nextOffset, end);
            }
            return pageOf(page.items, from, page.nextOffset);
        }

        /** Records can only be read forward, so this looks for a range before the offset that fits into a page. */
        Page<T> backward(long before) {
            long until = before;
            long span = query.limit;
            for (int i = 0; i < FETCHES_MAX && until > start; i++) {
                long from = Math.max(start, until - span);
                Page<T> page = fetch(from, until);
                if (page.nextOffset < until) {
                    span = Math.clamp(page.nextOffset - from, 1, Math.max(1, (until - from) / 2));
                } else if (page.items.isEmpty()) {
                    // Compaction and aborted transactions leave gaps.
                    until = from;
                    span *= GAP_GROWTH;
                } else {
                    return pageOf(page.items, from, before);
                }
            }
            return pageOf(List.of(), until, before);
        }

        private Page<T> fetch(long from, long until) {
            if (from >= until) {
                return pageOf(List.of(), from, from);
            }
            FetchPosition position = new FetchPosition(
                    new Topic.Ref(query.topic, topic), query.partition, from, FETCH_BYTES_MAX, FetchPosition.NO_EPOCH);
            try (MemoryReservation memory =
                    new MemoryReservation(budget, session.access().databaseId(), 0, session.clock())) {
                FetchedRecords fetched = new RecordFetcher(
                                session,
                                wantedBytes -> reserve(memory, wantedBytes),
                                bytes -> requireRoom(memory.tryAdd(bytes)))
                        .fetch(List.of(position), new FetchOptions(0, 1, FETCH_BYTES_MAX, true), query.limit)
                        .getFirst();
                if (fetched.error() == Errors.OFFSET_OUT_OF_RANGE && fetched.startOffset() > from) {
                    start = Math.min(fetched.startOffset(), end);
                    return pageOf(List.of(), from, Math.min(start, until));
                }
                fetched.error().maybeThrow();
                return itemsOf(fetched, from, until);
            }
        }

        private Page<T> itemsOf(FetchedRecords fetched, long from, long until) {
            List<T> items = new ArrayList<>();
            long bytes = 0;
            for (TopicRecord record : fetched.records()) {
                if (record.offset() >= until) {
                    break;
                }
                T item = query.itemOf.apply(record);
                bytes += query.bytesOf.applyAsInt(item);
                if (bytes > PAGE_BYTES_MAX && !items.isEmpty()) {
                    return pageOf(items, from, record.offset());
                }
                items.add(item);
            }
            return pageOf(items, from, Math.min(fetched.nextOffset(), until));
        }

        private Page<T> pageOf(List<T> items, long from, long next) {
            return new Page<>(items, from, next, start, end);
        }
    }

    private static int reserve(MemoryReservation memory, int wantedBytes) {
        requireRoom(memory.tryReserveAll(wantedBytes));
        return wantedBytes;
    }

    private static void requireRoom(boolean hasRoom) {
        if (!hasRoom) {
            throw TopicManagement.tooManyRequests("too many pages of records are being read on this node");
        }
    }

    /**
     * Appends a record to a topic that exists.
     *
     * @param requestId if it is present, a repetition appends nothing and has the same result
     */
    public Produced produce(NewRecord record, Optional<String> requestId) {
        int partitions = topics.overview(record.topic()).topic().partitions();
        if (requestId.isEmpty()) {
            return producer.produce(admin, List.of(record), () -> true).getFirst();
        }
        // A repetition must choose the same partition, because its result names it.
        Bytes key = record.key();
        OptionalInt partition = key == null && record.partition().isEmpty()
                ? OptionalInt.of(Math.floorMod(requestId.get().hashCode(), partitions))
                : record.partition();
        NewRecord placed =
                new NewRecord(record.topic(), partition, record.timestamp(), key, record.value(), record.headers());
        // The slash keeps it apart from the names of nodes.
        AppendAll.Id id = new AppendAll.Id("/" + requestId.get(), 0, 0);
        return producer.produce(admin, List.of(placed), id, () -> true).getFirst();
    }
}
