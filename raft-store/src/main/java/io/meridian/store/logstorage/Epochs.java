// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.logstorage;

import com.alipay.sofa.jraft.entity.LogId;
import io.meridian.proto.Epoch;
import io.meridian.proto.TermEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

/** Compares a log with the source log of a group's epoch, by the last index of each term (Raft §5.3). */
public final class Epochs {
    /** A replica that is more terms behind than this is copied from scratch. */
    private static final int TERMS_MAX = 8;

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
