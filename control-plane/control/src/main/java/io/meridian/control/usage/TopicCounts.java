// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import static io.meridian.engine.database.DayTable.saturatedSum;

import io.meridian.engine.usage.TopicUsage;
import java.math.BigInteger;

/**
 * The usage of a database's topics over some days, except for the consumed records, which are part of its traffic.
 *
 * @param producedBytes the size of the batches as they were stored
 */
public record TopicCounts(long producedRecords, long producedBytes, BigInteger diskByteSeconds) {
    public static final TopicCounts ZERO = new TopicCounts(0, 0, BigInteger.ZERO);

    static TopicCounts on(long day, TopicUsage.Report usage) {
        return new TopicCounts(
                usage.produced().valueOn(day, 0),
                usage.produced().valueOn(day, 1),
                BigInteger.valueOf(usage.diskByteSeconds().valueOn(day, 0)));
    }

    TopicCounts plus(TopicCounts other) {
        return new TopicCounts(
                saturatedSum(producedRecords, other.producedRecords),
                saturatedSum(producedBytes, other.producedBytes),
                diskByteSeconds.add(other.diskByteSeconds));
    }
}
