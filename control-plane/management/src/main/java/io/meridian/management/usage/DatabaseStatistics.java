// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.usage;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.meridian.management.json.Doc;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of the statistics route. The numbers are absent if the database's groups did not answer. */
public record DatabaseStatistics(
        @Doc("Read and write commands per second.") List<DataPoint> throughput,
        @Doc("Read commands per second.") List<DataPoint> read,
        @Doc("Write commands per second.") List<DataPoint> write,
        @Doc("Keys that reads found, per second.") List<DataPoint> hits,
        @Doc("Keys that reads did not find, per second.") List<DataPoint> misses,
        List<DataPoint> connectionCount,
        @Doc("The number of keys.") List<DataPoint> keyspace,
        @Doc("The size of keys and values in bytes.") List<DataPoint> diskusage,

        @Doc("All latencies are in milliseconds, and 0 for an idle interval.")
        List<DataPoint> latencymean,

        @JsonProperty("latency_50") List<DataPoint> latency50,
        @JsonProperty("latency_99") List<DataPoint> latency99,
        List<DataPoint> readLatencyMean,
        @JsonProperty("read_latency_99") List<DataPoint> readLatency99,
        List<DataPoint> writeLatencyMean,
        @JsonProperty("write_latency_99") List<DataPoint> writeLatency99,

        @Doc("The calls in each interval, for the most frequent commands.")
        List<CommandCount> commandCounts,

        @Doc("The weekdays of the three daily series.") List<String> days,
        List<DataPoint> dailyrequests,
        List<DataPoint> bandwidths,
        List<DataPoint> dailybilling,
        @Nullable Long dailyNetCommands,
        @Nullable Long dailyReadRequests,
        @Nullable Long dailyWriteRequests,
        @Nullable Long dailybandwidth,
        @Nullable Long currentStorage,
        @Nullable Long totalMonthlyRequests,
        @Nullable Long totalMonthlyReadRequests,
        @Nullable Long totalMonthlyWriteRequests,

        @Doc("The reads and writes that ran a script or function.") @Nullable
        Long totalMonthlyScriptRequests,

        @Nullable Long totalMonthlyBandwidth,
        @Doc("The byte-months so far.") @Nullable Long totalMonthlyStorage,

        @Doc("The messages that the queue has accepted.") @Nullable
        Long totalMonthlyMessages,

        @Doc("0 if no prices are configured.") @Nullable BigDecimal totalMonthlyBilling,
        @Nullable String currency,

        @Doc("Whether the month's cost has reached the budget, so that nodes throttle the database.") @Nullable
        Boolean budgetExhausted,

        @Doc("The length of each interval.") int stepSeconds,

        @Doc("Before this time some node has no samples, for example because it has restarted.")
        String completeSince,

        @Doc("The nodes that did not answer. Their activity is missing from the series.")
        List<String> missingNodes,

        @Doc("Why the numbers are absent, and the daily series are zero.") @Nullable
        String usageError) {
    /** One value of a series. */
    public record DataPoint(
            @Doc("The start of the interval, as in 2027-01-31 15:12:50 +0000 UTC.")
            String x,

            BigDecimal y) {}

    /** The series of one command. */
    public record CommandCount(String metricIdentifier, List<DataPoint> dataPoints) {}
}
