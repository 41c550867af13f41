// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.YearMonth;
import java.util.function.Function;

/**
 * A price list. Requests are read and write commands; bandwidth is the bytes in both directions; messages are
 * those that the queue has accepted, however often they are attempted; records count when they are produced, and each
 * time that they are consumed.
 *
 * @param currency an ISO 4217 code; it is only a label
 * @param regionSurvivalFactor multiplies all costs of a day on which the database asked to survive a region
 */
public record Prices(
        String currency,
        BigDecimal per100kRequests,
        BigDecimal perGibBandwidth,
        BigDecimal perGibMonth,
        BigDecimal per100kMessages,
        BigDecimal per100kRecords,
        BigDecimal perGibMonthOnDisk,
        BigDecimal regionSurvivalFactor) {
    /** Each cost is rounded once, to this many decimals; sums of costs are exact. */
    public static final int DECIMALS = 6;

    private static final BigDecimal REQUESTS_UNIT = BigDecimal.valueOf(100_000);
    private static final BigDecimal GIB = BigDecimal.valueOf(1L << 30);

    /** An amount of money, by what it is charged for. */
    public record Cost(
            BigDecimal requests,
            BigDecimal bandwidth,
            BigDecimal storage,
            BigDecimal messages,
            BigDecimal records,
            BigDecimal disk) {
        private static final BigDecimal NONE = BigDecimal.valueOf(0, DECIMALS);

        public static final Cost ZERO = new Cost(NONE, NONE, NONE, NONE, NONE, NONE);

        public BigDecimal total() {
            return requests.add(bandwidth)
                    .add(storage)
                    .add(messages)
                    .add(records)
                    .add(disk);
        }

        public Cost plus(Cost other) {
            return new Cost(
                    requests.add(other.requests),
                    bandwidth.add(other.bandwidth),
                    storage.add(other.storage),
                    messages.add(other.messages),
                    records.add(other.records),
                    disk.add(other.disk));
        }
    }

    /** The cost of usage in a month, whose length defines a GiB-month. */
    public Cost costOf(UsageTotals usage, YearMonth month) {
        BigDecimal gibMonth = GIB.multiply(BigDecimal.valueOf(Months.seconds(month)));
        return new Cost(
                cost(usage, used -> BigDecimal.valueOf(used.traffic().commands()), per100kRequests, REQUESTS_UNIT),
                cost(usage, used -> BigDecimal.valueOf(used.traffic().bandwidthBytes()), perGibBandwidth, GIB),
                cost(usage, used -> new BigDecimal(used.byteSeconds()), perGibMonth, gibMonth),
                cost(usage, used -> BigDecimal.valueOf(used.queue().published()), per100kMessages, REQUESTS_UNIT),
                cost(usage, Prices::records, per100kRecords, REQUESTS_UNIT),
                cost(usage, used -> new BigDecimal(used.topics().diskByteSeconds()), perGibMonthOnDisk, gibMonth));
    }

    private static BigDecimal records(UsageTotals usage) {
        return BigDecimal.valueOf(usage.topics().producedRecords())
                .add(BigDecimal.valueOf(usage.traffic().consumedRecords()));
    }

    private BigDecimal cost(
            UsageTotals usage, Function<UsageTotals, BigDecimal> measure, BigDecimal price, BigDecimal unit) {
        BigDecimal surviving = usage.regionSurvival().map(measure).orElse(BigDecimal.ZERO);
        BigDecimal quantity = measure.apply(usage).subtract(surviving).add(surviving.multiply(regionSurvivalFactor));
        return quantity.multiply(price).divide(unit, DECIMALS, RoundingMode.HALF_EVEN);
    }
}
