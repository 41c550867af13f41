// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.fetch;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.topic.ReadPartitions;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.record.Batches;
import io.meridian.kafka.record.RecordCursor;
import io.meridian.kafka.record.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.IntConsumer;

/**
 * Fetches records as a Kafka consumer would: decoded, from the position on, and without markers.
 *
 * @param largeRecord reserves for a compressed first record that exceeds the fetch's memory, or throws
 */
public record RecordFetcher(TopicSession session, FetchMemory memory, IntConsumer largeRecord) {
    /**
     * Returns an item for each position. The options' byte limit also applies to the decoded records, except for the
     * first one.
     *
     * @param recordsMax the limit for all partitions together
     */
    public List<FetchedRecords> fetch(List<FetchPosition> positions, FetchOptions options, int recordsMax) {
        List<FetchedBatches> fetched = new BatchFetcher(session, memory).fetch(positions, options);
        long storedBytes =
                fetched.stream().mapToLong(each -> each.batches().length()).sum();
        int bytesMax = Math.clamp(options.bytesMax(), 0, BatchLoader.BYTES_MAX);
        // Uncompressed records are slices of their batches, for which there is memory already.
        long granted = storedBytes == 0 ? 0 : storedBytes + memory.reserve(bytesMax);
        Decoder decoder = new Decoder(options.isCommittedOnly(), Math.min(bytesMax, granted), recordsMax);
        List<FetchedRecords> decoded = new ArrayList<>(fetched.size());
        for (int i = 0; i < fetched.size(); i++) {
            decoded.add(decoder.decode(fetched.get(i), positions.get(i).offset()));
        }
        return decoded;
    }

    /** Decodes the partitions of one fetch until a limit is reached. */
    private final class Decoder {
        private final boolean isCommittedOnly;
        private long leftBytes;
        private int leftRecords;
        private boolean isEmpty = true;

        Decoder(boolean isCommittedOnly, long bytesMax, int recordsMax) {
            this.isCommittedOnly = isCommittedOnly;
            this.leftBytes = bytesMax;
            this.leftRecords = recordsMax;
        }

        FetchedRecords decode(FetchedBatches fetched, long fromOffset) {
            ReadPartitions.Result state = fetched.state();
            List<TopicRecord> records = new ArrayList<>();
            long nextOffset = fromOffset;
            for (Bytes batch : Batches.split(fetched.batches())) {
                if (leftRecords <= 0) {
                    break;
                }
                BatchHeader header = BatchHeader.of(batch);
                boolean isSkipped = header.isControl()
                        || (isCommittedOnly
                                && header.isTransactional()
                                && state.aborted().stream().anyMatch(range -> range.contains(header)));
                nextOffset = isSkipped
                        ? header.endOffset()
                        : decode(batch, nextOffset, records).orElse(header.endOffset());
            }
            long endOffset = isCommittedOnly ? state.stableOffset() : state.endOffset();
            return new FetchedRecords(
                    fetched.error(), records, nextOffset, state.startOffset(), endOffset, state.epoch());
        }

        /** Adds a batch's records from an offset on. Returns the offset of the first one that did not fit, if any. */
        private OptionalLong decode(Bytes batch, long fromOffset, List<TopicRecord> records) {
            try (RecordCursor cursor = RecordCursor.open(batch)) {
                while (cursor.next()) {
                    if (cursor.offset() < fromOffset) {
                        continue;
                    }
                    if (leftRecords <= 0 || (!isEmpty && cursor.size() > leftBytes)) {
                        leftRecords = 0;
                        return OptionalLong.of(cursor.offset());
                    }
                    if (cursor.size() > leftBytes && Batches.isCompressed(batch)) {
                        largeRecord.accept(cursor.size());
                    }
                    records.add(cursor.read());
                    leftBytes -= records.getLast().bytes();
                    leftRecords--;
                    isEmpty = false;
                }
            }
            return OptionalLong.empty();
        }
    }
}
