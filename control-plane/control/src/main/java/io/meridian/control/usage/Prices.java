// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.YearMonth;

/**
 * A price list. Requests are read and write commands; bandwidth is the bytes in both directions; messages are
 * those that the queue has accepted, however often they are attempted; records count when they are produced, and each
 * time that they are consumed.
 *
 * @param currency an ISO 4217 code; it is only a label
 */
public record Prices(
        String currency,
        BigDecimal per100kRequests,
        BigDecimal perGibBandwidth,
        BigDecimal perGibMonth,
        BigDecimal per100kMessages,
        BigDecimal per100kRecords,
        BigDecimal perGibMonthOnDisk) {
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
        BigDecimal records = BigDecimal.valueOf(usage.topics().producedRecords())
                .add(BigDecimal.valueOf(usage.traffic().consumedRecords()));
        return new Cost(
                cost(BigDecimal.valueOf(usage.traffic().commands()), per100kRequests, REQUESTS_UNIT),
                cost(BigDecimal.valueOf(usage.traffic().bandwidthBytes()), perGibBandwidth, GIB),
                cost(new BigDecimal(usage.byteSeconds()), perGibMonth, gibMonth),
                cost(BigDecimal.valueOf(usage.queue().published()), per100kMessages, REQUESTS_UNIT),
                cost(records, per100kRecords, REQUESTS_UNIT),
                cost(new BigDecimal(usage.topics().diskByteSeconds()), perGibMonthOnDisk, gibMonth));
    }

    private static BigDecimal cost(BigDecimal quantity, BigDecimal price, BigDecimal unit) {
        return quantity.multiply(price).divide(unit, DECIMALS, RoundingMode.HALF_EVEN);
    }
}
