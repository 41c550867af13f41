// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.logstorage;

import com.alipay.sofa.jraft.entity.LogId;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.entry.EntryReader;
import io.meridian.engine.entry.Section;
import io.meridian.proto.Epoch;
import io.meridian.proto.LoggedBatch;
import io.meridian.proto.TermEnd;
import io.meridian.store.log.LogRecord;
import io.meridian.store.lost.LogScan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;

/** Compares a log with the source log of a group's epoch, by the last index of each term (Raft §5.3). */
public final class Epochs {
    /** A replica that is more terms behind than this is copied from scratch. */
    private static final int TERMS_MAX = 8;

    /** A leader has 32 entries of writes in flight at most; the rest allows for Raft's own entries. */
    private static final int UNCOMMITTED_ENTRIES_MAX = 40;

    /** Bounds what a failover adds to the topology. An entry usually has one batch for each busy event loop. */
    private static final int UNCOMMITTED_BATCHES_MAX = 1024;

    private Epochs() {}

    /**
     * The last index of each of a log's latest terms, newest first.
     *
     * @param termAt the term of an entry; 0 if the log does not have it
     */
    public static List<TermEnd> termEnds(LogId last, LongUnaryOperator termAt) {
        List<TermEnd> ends = new ArrayList<>();
        long index = last.getIndex();
        long term = last.getTerm();
        while (index > 0 && term > 0 && ends.size() < TERMS_MAX) {
            ends.add(TermEnd.newBuilder().setTerm(term).setIndex(index).build());
            long before = 0;
            while (index - before > 1) {
                long middle = (before + index) >>> 1;
                if (termAt.applyAsLong(middle) == term) {
                    index = middle;
                } else {
                    before = middle;
                }
            }
            index = before;
            term = termAt.applyAsLong(before);
        }
        return ends;
    }

    /**
     * The batches in a log's entries after the committed one, newest entry first.
     *
     * @param entryAt empty if the log does not have the entry
     */
    public static List<LoggedBatch> uncommittedBatches(
            long committedIndex, long lastIndex, LongFunction<Optional<LogRecord>> entryAt) {
        List<LoggedBatch> batches = new ArrayList<>();
        for (long index = lastIndex; index > Math.max(committedIndex, lastIndex - UNCOMMITTED_ENTRIES_MAX); index--) {
            for (Section section : entryAt.apply(index).map(Epochs::sectionsOf).orElse(List.of())) {
                if (section instanceof Section.Writes batch && batches.size() < UNCOMMITTED_BATCHES_MAX) {
                    batches.add(LoggedBatch.newBuilder()
                            .setIndex(index)
                            .setOrigin(batch.origin())
                            .setSequence(batch.sequence())
                            .build());
                }
            }
        }
        return batches;
    }

    private static List<Section> sectionsOf(LogRecord record) {
        try {
            return record.isRaftInternal()
                    ? List.of()
                    : EntryReader.open(LogScan.entryOf(record)).sections();
        } catch (CorruptBytesException _) {
            // The replica stops at this entry, and reports that.
            return List.of();
        }
    }

    /** Whether an entry, and therefore all before it, is known to be in the epoch's source log. */
    public static boolean has(Epoch epoch, long term, long index) {
        return epoch.getTermsList().stream().anyMatch(end -> end.getTerm() == term && index <= end.getIndex());
    }

    /**
     * Whether an entry is known to be missing from the source log. Nothing is known about terms older than those in the
     * epoch.
     */
    static boolean lacks(Epoch epoch, long term, long index) {
        return !has(epoch, term, index)
                && (epoch.getTermsCount() == 0 || epoch.getTermsList().stream().anyMatch(end -> term >= end.getTerm()));
    }

    /** Whether a log with this last entry has lost nothing since it was chosen as the epoch's source. */
    public static boolean reaches(Epoch epoch, LogId last) {
        return epoch.getTermsCount() > 0
                && last.getTerm() >= epoch.getTerms(0).getTerm()
                && last.getIndex() >= epoch.getTerms(0).getIndex();
    }
}
