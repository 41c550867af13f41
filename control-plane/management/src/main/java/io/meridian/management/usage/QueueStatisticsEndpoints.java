// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.usage;

import io.meridian.control.usage.DatabaseUsage;
import io.meridian.control.usage.Months;
import io.meridian.control.usage.Period;
import io.meridian.control.usage.Prices;
import io.meridian.control.usage.UsageReader;
import io.meridian.control.usage.UsageTotals;
import io.meridian.engine.queue.model.DailyCounts;
import io.meridian.engine.usage.QueueUsage;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.identity.Permission;
import io.meridian.management.json.Doc;
import io.meridian.management.redis.DatabaseLookup;
import io.meridian.management.usage.DatabaseStatistics.DataPoint;
import io.meridian.metadata.Database;
import io.netty.handler.codec.http.HttpMethod;
import java.math.BigDecimal;
import java.time.YearMonth;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/** Upstash's route for the statistics of a QStash user, which is a database's queue. It wakes no database. */
public record QueueStatisticsEndpoints(DatabaseLookup lookup, UsageReader reader, Optional<Prices> prices) {
    private static final String LONGEST_PERIOD = "30d";
    private static final int LONGEST_DAYS = 30;

    /** The queue is counted by day, so all shorter periods get this many days. */
    private static final int USUAL_DAYS = 7;

    /** The series of one outcome. */
    public record MessageSeries(String id, List<DataPoint> dataPoints) {}

    /** All series have one point per UTC day, oldest first. */
    public record QueueStatistics(
            @Doc("The weekdays of the points.") List<String> days,
            @Doc("The attempts to deliver messages.") List<DataPoint> dailyRequests,

            @Doc("The accepted messages, which are billed and count towards the quota.")
            List<DataPoint> dailyUsed,

            @Doc("The size of their bodies in bytes.") List<DataPoint> dailyBandwidths,

            @Doc("Their cost; 0 if no prices are configured.")
            List<DataPoint> dailyBillings,

            @Doc("The messages that were delivered, failed and canceled.")
            List<MessageSeries> dailyQstashMessages,

            long dlqMessageCount,

            @Doc("The messages that wait, whether or not they are due.")
            long backlog,

            boolean paused,
            long totalMonthlyMessages,

            @Doc("The cost of this month's messages, without the database's other costs.")
            BigDecimal totalMonthlyBilling) {}

    public List<Endpoint> all() {
        return List.of(Endpoint.named(
                        "getQStashStats", "Returns the daily usage of a database's queue.", Permission.VIEW_DATABASES)
                .at(HttpMethod.GET, "/v2/qstash/stats/{id}")
                .allowsDatabaseTokens()
                .query("period", "30d gives 30 days. The default and the periods of a database's statistics give 7.")
                .returns(QueueStatistics.class, this::get));
    }

    private static int daysOf(ApiCall call) {
        String word = call.query("period").orElse("");
        List<String> shorter = Period.offered().stream().map(Period::word).toList();
        if (word.isEmpty() || shorter.contains(word)) {
            return USUAL_DAYS;
        }
        if (word.equals(LONGEST_PERIOD)) {
            return LONGEST_DAYS;
        }
        throw ApiErrors.invalid("'period' must be one of " + String.join(", ", shorter) + ", " + LONGEST_PERIOD);
    }

    private QueueStatistics get(ApiCall call) {
        long today = reader.today();
        long firstDay = today - daysOf(call) + 1;
        YearMonth month = Months.ofDay(today);
        Database database = Database.of(lookup.require(call, call.path("id")));
        DatabaseUsage usage = reader.readWithoutWaking(database, Math.min(firstDay, Months.firstDay(month)), today);
        Days days =
                new Days(usage, LongStream.rangeClosed(firstDay, today).boxed().toList());
        QueueUsage.Status status = usage.queueStatus();
        UsageTotals monthly = usage.in(month);
        return new QueueStatistics(
                days.numbers.stream().map(StatisticsEndpoints::weekdayOf).toList(),
                days.counts(DailyCounts::attempts),
                days.counts(DailyCounts::published),
                days.counts(DailyCounts::bytes),
                days.series(day -> costOf(usage.on(day), Months.ofDay(day))),
                List.of(
                        new MessageSeries("delivered", days.counts(DailyCounts::delivered)),
                        new MessageSeries("failed", days.counts(DailyCounts::failed)),
                        new MessageSeries("canceled", days.counts(DailyCounts::canceled))),
                status.deadLetters(),
                status.backlog(),
                status.pause() != QueueUsage.Pause.NONE,
                monthly.queue().published(),
                costOf(monthly, month));
    }

    private BigDecimal costOf(UsageTotals usage, YearMonth month) {
        return prices.map(list -> list.costOf(usage, month).messages()).orElse(BigDecimal.ZERO);
    }

    private record Days(DatabaseUsage usage, List<Long> numbers) {
        List<DataPoint> counts(ToLongFunction<DailyCounts> counter) {
            return series(
                    day -> BigDecimal.valueOf(counter.applyAsLong(usage.on(day).queue())));
        }

        List<DataPoint> series(LongFunction<BigDecimal> value) {
            return numbers.stream()
                    .map(day -> StatisticsEndpoints.point(TimeUnit.DAYS.toSeconds(day), value.apply(day)))
                    .toList();
        }
    }
}
