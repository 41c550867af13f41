// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import io.meridian.engine.database.UsageByDay.Amounts;
import io.meridian.engine.queue.model.DailyCounts;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.YearMonth;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A database's usage over some days.
 *
 * @param regionSurvival the part of it from days on which the database asked to survive a region
 */
public record UsageTotals(
        Amounts traffic,
        BigInteger byteSeconds,
        DailyCounts queue,
        TopicCounts topics,
        Optional<UsageTotals> regionSurvival) {
    public static final UsageTotals NOTHING =
            new UsageTotals(Amounts.NOTHING, BigInteger.ZERO, DailyCounts.ZERO, TopicCounts.ZERO);

    private static final BigDecimal HOUR_SECONDS = BigDecimal.valueOf(3_600);
    private static final int BYTE_HOUR_DECIMALS = 3;

    public UsageTotals(Amounts traffic, BigInteger byteSeconds, DailyCounts queue, TopicCounts topics) {
        this(traffic, byteSeconds, queue, topics, Optional.empty());
    }

    UsageTotals withRegionSurvival(UsageTotals part) {
        return new UsageTotals(
                traffic, byteSeconds, queue, topics, part.equals(NOTHING) ? Optional.empty() : Optional.of(part));
    }

    public UsageTotals plus(UsageTotals other) {
        return new UsageTotals(
                traffic.plus(other.traffic),
                byteSeconds.add(other.byteSeconds),
                queue.plus(other.queue),
                topics.plus(other.topics),
                Stream.concat(regionSurvival.stream(), other.regionSurvival.stream())
                        .reduce(UsageTotals::plus));
    }

    /** Rounded for display; costs are computed from the byte-seconds. */
    public BigDecimal byteHours() {
        return hoursOf(byteSeconds);
    }

    /** The same for the records of topics. */
    public BigDecimal diskByteHours() {
        return hoursOf(topics.diskByteSeconds());
    }

    private static BigDecimal hoursOf(BigInteger byteSeconds) {
        return new BigDecimal(byteSeconds).divide(HOUR_SECONDS, BYTE_HOUR_DECIMALS, RoundingMode.HALF_EVEN);
    }

    /** The constant size that would use as many byte-seconds in a whole month. */
    public long byteMonths(YearMonth month) {
        return byteSeconds
                .divide(BigInteger.valueOf(Months.seconds(month)))
                .min(BigInteger.valueOf(Long.MAX_VALUE))
                .longValueExact();
    }
}
