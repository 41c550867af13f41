// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.logstorage;

import io.meridian.proto.Epoch;
import io.meridian.proto.EpochEnd;
import io.meridian.proto.TermEnd;
import io.meridian.store.log.LogRecord;
import io.meridian.store.log.SegmentLog;
import io.meridian.store.lost.LostWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Finds the entries in a replica's log that the group's current epoch lacks, and saves their writes. No one else may
 * have the log open. For any other range of a log, use {@link LostWriter} directly.
 *
 * @param logEpoch the number of the epoch that the log belongs to
 * @param leftAfter the last index before the log left the current epoch, for a failover that has since been abandoned
 * @param snapshotTerms the term of each snapshot's last entry, by its index
 * @param committedIndex an index that the replica knows to be committed
 */
public record LostWrites(
        Path logFolder, long logEpoch, OptionalLong leftAfter, Map<Long, Long> snapshotTerms, long committedIndex) {
    /**
     * A summary of the lost writes.
     *
     * @param writes the number of commands and transactions saved
     * @param isComplete false if the log starts after the last common entry, or if that entry is unknown
     */
    public record Found(long writes, boolean isComplete) {}

    /** Saves the writes, then syncs the writer's files and closes it. */
    public Found save(Epoch epoch, LostWriter lost) throws IOException {
        try (lost;
                SegmentLog log = SegmentLog.open(logFolder, _ -> {})) {
            Survivors survivors = survivorsIn(epoch);
            long common = lastCommon(log, survivors);
            boolean isComplete = isComplete(log, common, survivors);
            // A later leader lacks committed entries if it was a sole voter with an older copy of its directory.
            if (isComplete && common > 0 && committedIndex <= common && isSuperseded(log, epoch)) {
                return new Found(lost.finish(), true);
            }
            for (EpochEnd end : epoch.getEarlierList()) {
                end.getUncommittedList().stream()
                        .filter(batch -> batch.getIndex() <= end.getIndex())
                        .forEach(batch -> lost.skipBatch(batch.getOrigin(), batch.getSequence()));
            }
            // Starts at the first entry, because a lost entry may be a retry of a batch that the group has.
            for (long index = log.firstIndex(); common < log.lastIndex() && index <= log.lastIndex(); index++) {
                lost.take(log.read(index).orElseThrow(), index > common);
            }
            return new Found(lost.finish(), isComplete);
        }
    }

    /**
     * Whether the group has kept an entry of a later leader in this log's epoch. That leader had all entries that were
     * committed before its term (Raft §5.4), so nobody was answered from the rest of this log, and its origins may have
     * resent it.
     */
    private boolean isSuperseded(SegmentLog log, Epoch epoch) throws IOException {
        long lastTerm = termAt(log, log.lastIndex());
        return leftAfter.isEmpty()
                && lastTerm > 0
                && endIn(epoch).stream()
                        .anyMatch(end -> Stream.concat(epoch.getTermsList().stream(), end.getTermsList().stream())
                                .anyMatch(kept -> kept.getTerm() > lastTerm && kept.getIndex() <= end.getIndex()));
    }

    private Optional<EpochEnd> endIn(Epoch epoch) {
        return epoch.getEarlierList().stream()
                .filter(end -> end.getNumber() == logEpoch)
                .findFirst();
    }

    /**
     * Whether a version before 0.4.0 has certainly saved all of the writes. It knew only the terms of the last
     * failover.
     */
    public boolean wereAllSavedByEarlierVersion(Epoch epoch) throws IOException {
        Epoch.Builder known = epoch.toBuilder();
        known.getEarlierBuilderList().forEach(EpochEnd.Builder::clearTerms);
        Survivors survivors = survivorsIn(known.build());
        try (SegmentLog log = SegmentLog.open(logFolder, _ -> {})) {
            return isComplete(log, lastCommon(log, survivors), survivors);
        }
    }

    /**
     * What the current epoch has of this log.
     *
     * @param terms the last kept entry of each known term
     * @param lastIndex no later entry of an unknown term was kept
     * @param hasOlderTerms whether these are the terms of the failover that ended the log's epoch. Its source had all
     *     committed entries of older terms (Raft §5.4)
     */
    private record Survivors(Epoch terms, long lastIndex, boolean hasOlderTerms) {
        boolean lack(long term, long index) {
            return Epochs.lacks(terms, term, index) || (index > lastIndex && !Epochs.has(terms, term, index));
        }

        boolean have(long term, long index) {
            return Epochs.has(terms, term, index) || (hasOlderTerms && term > 0 && !lack(term, index));
        }
    }

    private Survivors survivorsIn(Epoch epoch) {
        Optional<EpochEnd> found = endIn(epoch);
        if (found.isEmpty()) {
            return new Survivors(epoch, Long.MAX_VALUE, false);
        }
        EpochEnd end = found.get();
        Epoch.Builder terms = epoch.toBuilder();
        for (TermEnd term : end.getTermsList()) {
            terms.addTerms(term.toBuilder().setIndex(Math.min(term.getIndex(), end.getIndex())));
        }
        return new Survivors(
                terms.build(),
                end.getIndex(),
                end.getTermsCount() > 0 || end.equals(epoch.getEarlierList().getLast()));
    }

    private long lastCommon(SegmentLog log, Survivors survivors) throws IOException {
        if (leftAfter.isPresent()) {
            return leftAfter.getAsLong();
        }
        long index = log.lastIndex();
        while (index >= log.firstIndex() && survivors.lack(termAt(log, index), index)) {
            index--;
        }
        return index;
    }

    private boolean isComplete(SegmentLog log, long common, Survivors survivors) throws IOException {
        if (leftAfter.isPresent()) {
            return common + 1 >= log.firstIndex();
        }
        // Two logs with entries of one leader are equal up to the earlier of those entries.
        return common == 0
                || survivors.have(termAt(log, common), common)
                || Epochs.has(survivors.terms(), termAt(log, common + 1), common);
    }

    /** Returns 0 if the term is unknown. */
    private long termAt(SegmentLog log, long index) throws IOException {
        return log.read(index).map(LogRecord::term).orElse(snapshotTerms.getOrDefault(index, 0L));
    }
}
