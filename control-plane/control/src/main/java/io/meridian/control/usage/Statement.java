// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import java.time.YearMonth;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The usage and cost of one month, by owner and database.
 *
 * @param isClosed whether the month has ended
 * @param lines in order of owner and label
 */
public record Statement(YearMonth month, boolean isClosed, Optional<Prices> prices, List<Line> lines) {
    /** What a line is about. */
    public enum Subject {
        /** A database that its owner still has. */
        ACTIVE,
        /** A database that now belongs to another owner. */
        TRANSFERRED,
        DELETED,
        /** The sum of deleted databases that are too many to list. */
        MERGED;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The part of one database's month that is billed to one owner.
     *
     * @param owner empty for a configured database
     * @param isIncomplete whether some of a deleted database's usage may be missing
     */
    public record Line(
            String owner, String uuid, String label, Subject subject, UsageTotals usage, boolean isIncomplete) {}

    /** The sum of some lines' costs; empty without prices. */
    public Optional<Prices.Cost> costOf(List<Line> some) {
        return prices.map(list -> some.stream()
                .map(line -> list.costOf(line.usage(), month))
                .reduce(Prices.Cost.ZERO, Prices.Cost::plus));
    }
}
