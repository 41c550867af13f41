// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.entry.EntryReader;
import io.meridian.engine.entry.Section;
import io.meridian.store.log.LogRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Extracts the writes from a log's entries, which must be passed in order, without duplicates. Not thread-safe. */
public final class LogScan {
    // A retried batch is in the log twice but was applied once. Batches may arrive out of order.
    private final Map<Long, NavigableSet<Long>> sequencesByOrigin = new HashMap<>();
    // A group applies no batch that its origin has abandoned or already had answered.
    private final Map<Long, Long> minSequenceByOrigin = new HashMap<>();

    /** The writes of the next record; none for an internal Raft entry. */
    List<LostWrite> next(LogRecord record) {
        return record.isRaftInternal() ? List.of() : next(entryOf(record));
    }

    public static Bytes entryOf(LogRecord record) {
        byte[] entry = new byte[record.content().remaining()];
        record.content().duplicate().get(entry);
        return Bytes.of(entry);
    }

    /** The writes of the next entry, excluding batches that an earlier entry contained. */
    List<LostWrite> next(Bytes entry) {
        List<LostWrite> writes = new ArrayList<>();
        for (Section section : EntryReader.open(entry).sections()) {
            if (section instanceof Section.Writes batch && isFirst(batch)) {
                ByteReader in = new ByteReader(batch.bytes());
                for (int position = 0; in.remaining() > 0; position++) {
                    writes.add(LostWrite.read(new LostWrite.Id(batch.origin(), batch.sequence(), position), in));
                }
            }
        }
        return writes;
    }

    /** Records a batch, and returns whether the group would have applied it at this point. */
    private boolean isFirst(Section.Writes batch) {
        NavigableSet<Long> seen = sequencesByOrigin.computeIfAbsent(batch.origin(), _ -> new TreeSet<>());
        long minSequence = minSequenceByOrigin.merge(batch.origin(), batch.ackedBelow(), Math::max);
        seen.headSet(minSequence).clear();
        return batch.sequence() >= minSequence && seen.add(batch.sequence());
    }
}
