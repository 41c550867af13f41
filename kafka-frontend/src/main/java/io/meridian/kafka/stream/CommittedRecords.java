// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.stream;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.topic.ReadBounds;
import io.meridian.engine.topic.model.PartitionKey;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.fetch.FetchOptions;
import io.meridian.kafka.fetch.FetchPosition;
import io.meridian.kafka.fetch.FetchedRecords;
import io.meridian.kafka.fetch.MemoryReservation;
import io.meridian.kafka.fetch.RecordFetcher;
import io.meridian.kafka.record.TopicRecord;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the committed records of partitions for one command, within a time limit and a memory budget. */
final class CommittedRecords {
    static final Reply.Failure UNAVAILABLE =
            FailureKind.CLUSTERDOWN.failure("the records of the partition cannot be read now");

    static final Reply.Failure BUSY = FailureKind.BUSY.failure("too many partitions are being read; try again");

    private static final Reply.Failure TOO_SLOW =
            new Reply.Failure("ERR the partition has too few committed records in this range; ask for a shorter one");

    private static final int FETCH_BYTES_MIN = 16 << 10;
    private static final int FETCH_BYTES_MAX = 1 << 20;

    private final TopicSession session;
    private final RecordFetcher fetcher;
    private final MemoryReservation memory;
    private final long deadlineNanos;
    private long visitedBytes;

    /** The offsets of a partition that may have committed records; empty if there is no such partition. */
    record Bounds(long start, long end) {}

    CommittedRecords(TopicSession session, MemoryReservation memory, long timeoutMillis) {
        this.session = session;
        this.fetcher = new RecordFetcher(session, this::reserve, this::reserveRecord);
        this.memory = memory;
        this.deadlineNanos = session.clock().nanos() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }

    private int reserve(int wantedBytes) {
        int granted = memory.reserve(wantedBytes);
        if (granted == 0) {
            throw new CommandException(BUSY);
        }
        return granted;
    }

    private void reserveRecord(int bytes) {
        // The visitor gets a copy.
        if (!memory.tryAdd(2L * bytes)) {
            throw new CommandException(BUSY);
        }
    }

    List<Bounds> boundsOf(List<PartitionKey> partitions) {
        List<ReadBounds.Wanted> wanted = partitions.stream()
                .map(key -> new ReadBounds.Wanted(key.topic(), key.partition()))
                .toList();
        return session.read(new ReadBounds(wanted)).stream()
                .map(found -> found.error() == TopicError.NONE
                        ? new Bounds(found.partition().startOffset(), found.stableOffset())
                        : new Bounds(0, 0))
                .toList();
    }

    /** Visits the records from one offset up to but excluding another, until the visitor returns false. */
    void visit(PartitionKey key, long from, long until, Predicate<TopicRecord> visitor) {
        long offset = from;
        // Most commands want few records, so the fetches start small.
        for (int bytesMax = FETCH_BYTES_MIN; offset < until; bytesMax = Math.min(4 * bytesMax, FETCH_BYTES_MAX)) {
            if (session.clock().nanos() - deadlineNanos > 0) {
                throw new CommandException(TOO_SLOW);
            }
            // Of the earlier fetches, only the records in the reply are still in memory.
            var _ = memory.resize(Math.min(visitedBytes, StreamReplies.RANGE_BYTES_MAX));
            FetchedRecords fetched = fetcher.fetch(
                            List.of(FetchPosition.of(key.topic(), key.partition(), offset)),
                            new FetchOptions(0, 0, bytesMax, true),
                            (int) Math.min(until - offset, Integer.MAX_VALUE))
                    .getFirst();
            for (TopicRecord record : fetched.records()) {
                visitedBytes += record.bytes();
                if (record.offset() >= until || !visitor.test(copyOf(record))) {
                    return;
                }
            }
            offset = nextOffset(key, offset, fetched);
        }
    }

    /** A record that is a slice would keep its whole fetch in memory. */
    private static TopicRecord copyOf(TopicRecord record) {
        List<BatchBuilder.Header> headers = record.headers().stream()
                .map(header -> new BatchBuilder.Header(header.name().copy(), copyOf(header.value())))
                .toList();
        return new TopicRecord(
                record.offset(), record.timestamp(), copyOf(record.key()), copyOf(record.value()), headers);
    }

    private static @Nullable Bytes copyOf(@Nullable Bytes bytes) {
        return bytes == null ? null : bytes.copy();
    }

    private long nextOffset(PartitionKey key, long offset, FetchedRecords fetched) {
        return switch (fetched.error()) {
            case NONE -> {
                if (fetched.nextOffset() <= offset) {
                    throw new CommandException(UNAVAILABLE);
                }
                yield fetched.nextOffset();
            }
            // Records or the topic were deleted meanwhile.
            case OFFSET_OUT_OF_RANGE, UNKNOWN_TOPIC_OR_PARTITION -> {
                long start = boundsOf(List.of(key)).getFirst().start();
                yield start > offset ? start : Long.MAX_VALUE;
            }
            default -> throw new CommandException(UNAVAILABLE);
        };
    }
}
