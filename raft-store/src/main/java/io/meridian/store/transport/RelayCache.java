// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.meridian.proto.RelayBatch;
import io.meridian.proto.RelayEntry;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A relay's cache of the entries in one stream's relay batches, managed by the leader's {@link RelayPacker}. It is
 * independent of the relay's own replica, log and disk. One thread at a time.
 */
final class RelayCache {
    /**
     * Limit (peers): Relay's cache | Per leader node, {BYTES_MAX} or 1/{RelaySender.HEAP_DIVISOR} of that node's heap,
     * and {ENTRIES_MAX} entries; emptied after {RelaySender.IDLE_MILLIS} to {RelaySender.IDLE_MILLIS * 2} without
     * entries | The oldest are dropped, and cross again if needed
     *
     * <p>Large enough for the longest command allowed by default.
     */
    static final long BYTES_MAX = 16 << 20;

    static final int ENTRIES_MAX = 16_384;

    private final NavigableMap<Long, ByteString> byNumber = new TreeMap<>();
    private long bytes;

    /** The same batch with the data of all its entries filled in, and without cache numbers. */
    RelayBatch fill(RelayBatch relayBatch) throws InvalidProtocolBufferException {
        RelayBatch.Builder filled = relayBatch.toBuilder().clearEntries().clearKeepFrom();
        for (RelayEntry entry : relayBatch.getEntriesList()) {
            filled.addEntries(RelayEntry.newBuilder().setData(dataOf(entry)));
        }
        while (!byNumber.isEmpty() && byNumber.firstKey() < relayBatch.getKeepFrom()) {
            bytes -= byNumber.pollFirstEntry().getValue().size();
        }
        if (bytes > BYTES_MAX || byNumber.size() > ENTRIES_MAX) {
            throw new InvalidProtocolBufferException("a relay batch asks to cache too many entries");
        }
        return filled.build();
    }

    private ByteString dataOf(RelayEntry entry) throws InvalidProtocolBufferException {
        if (entry.getData().isEmpty()) {
            ByteString kept = byNumber.get(entry.getNumber());
            if (kept == null) {
                throw new InvalidProtocolBufferException("a relay batch refers to an entry that is not cached");
            }
            return kept;
        }
        if (entry.getNumber() != 0) {
            // Copied; otherwise it would keep its whole batch in memory.
            ByteString own = ByteString.copyFrom(entry.getData().asReadOnlyByteBuffer());
            if (byNumber.putIfAbsent(entry.getNumber(), own) != null) {
                throw new InvalidProtocolBufferException("a relay batch reuses an entry's number");
            }
            bytes += own.size();
        }
        return entry.getData();
    }
}
