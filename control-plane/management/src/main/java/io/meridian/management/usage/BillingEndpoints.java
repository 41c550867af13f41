// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.usage;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.meridian.control.usage.ClusterStatistics;
import io.meridian.control.usage.DatabaseUsage;
import io.meridian.control.usage.Months;
import io.meridian.control.usage.Prices;
import io.meridian.control.usage.Statement;
import io.meridian.control.usage.Statement.Line;
import io.meridian.control.usage.Statements;
import io.meridian.control.usage.UsageReader;
import io.meridian.control.usage.UsageTotals;
import io.meridian.engine.database.UsageByDay.Amounts;
import io.meridian.http.Response;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.identity.Permission;
import io.meridian.management.json.Doc;
import io.meridian.management.redis.DatabaseLookup;
import io.meridian.metadata.Database;
import io.meridian.proto.DatabaseRecord;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Reports daily usage and monthly statements. */
public final class BillingEndpoints {
    private static final String MONTH_DOC =
            "As in 2027-01, in UTC; the default is the current month. The two before it are kept.";
    private static final String OWNER_DOC = "For operators: only this account, or team:ID. The default is all owners.";

    private final DatabaseLookup lookup;
    private final UsageReader reader;
    private final ClusterStatistics statistics;
    private final Statements statements;
    private final Optional<Prices> prices;

    /** The usage of some days. */
    public record Usage(
            @Doc("Reads and writes.") long requests,
            long readRequests,
            long writeRequests,

            @Doc("The reads and writes that ran a script or function.")
            long scriptRequests,

            @Doc("Commands that are free, such as PING.") long otherCommands,
            @Doc("Received and sent.") long bandwidthBytes,
            BigDecimal byteHours,

            @Doc("The messages that the queue has accepted.")
            long messages,

            @Doc("The attempts to deliver messages.") long messageAttempts,

            @Doc("The size of the accepted messages' bodies.")
            long messageBytes,

            @Doc("The records that topics have stored.") long producedRecords,

            @Doc("The size of their batches.") long producedBytes,

            @Doc("The records of topics that were sent to clients.")
            long consumedRecords,

            @Doc("The size of the topics on one replica.") BigDecimal diskByteHours) {
        static Usage of(UsageTotals totals) {
            Amounts traffic = totals.traffic();
            return new Usage(
                    traffic.commands(),
                    traffic.reads(),
                    traffic.writes(),
                    traffic.scripts(),
                    traffic.others(),
                    traffic.bandwidthBytes(),
                    totals.byteHours(),
                    totals.queue().published(),
                    totals.queue().attempts(),
                    totals.queue().bytes(),
                    totals.topics().producedRecords(),
                    totals.topics().producedBytes(),
                    traffic.consumedRecords(),
                    totals.diskByteHours());
        }
    }

    /** Amounts of money are decimal strings, so that no client rounds them. */
    public record Cost(
            String requests,
            String bandwidth,
            String storage,
            String messages,
            String records,
            String disk,
            String total) {
        static @Nullable Cost of(Optional<Prices.Cost> known) {
            return known.map(cost -> new Cost(
                            cost.requests().toPlainString(),
                            cost.bandwidth().toPlainString(),
                            cost.storage().toPlainString(),
                            cost.messages().toPlainString(),
                            cost.records().toPlainString(),
                            cost.disk().toPlainString(),
                            cost.total().toPlainString()))
                    .orElse(null);
        }
    }

    /** The configured prices, as decimal strings. */
    public record PriceList(
            String currency,
            @JsonProperty("per_100k_requests") String per100kRequests,
            String perGibBandwidth,
            String perGibMonth,
            @JsonProperty("per_100k_messages") String per100kMessages,
            @JsonProperty("per_100k_records") String per100kRecords,
            String perGibMonthOnDisk,

            @Doc("Multiplies all costs of a day on which the database asked to survive a region.")
            String regionSurvivalFactor) {
        static @Nullable PriceList of(Optional<Prices> known) {
            return known.map(list -> new PriceList(
                            list.currency(),
                            list.per100kRequests().toPlainString(),
                            list.perGibBandwidth().toPlainString(),
                            list.perGibMonth().toPlainString(),
                            list.per100kMessages().toPlainString(),
                            list.per100kRecords().toPlainString(),
                            list.perGibMonthOnDisk().toPlainString(),
                            list.regionSurvivalFactor().toPlainString()))
                    .orElse(null);
        }
    }

    /** One day of a database. */
    public record DayUsage(
            String day, Usage usage, @Nullable Cost cost) {}

    /** One month of a database, whoever owned it. */
    public record MonthUsage(
            String databaseId,
            String month,

            @Doc("Absent if no prices are configured, as are all costs.") @Nullable
            PriceList prices,

            Usage usage,
            @Nullable Cost cost,
            @Doc("The days with any usage, oldest first.") List<DayUsage> days) {}

    /** The part of a database's month that is billed to one owner. */
    public record StatementLine(
            @Doc("Empty if the state is 'merged'.") String databaseId,
            String databaseName,

            @Doc("active, transferred to another owner, deleted, or merged: the sum of many deleted databases.")
            String state,

            @Doc("Present if some of a deleted database's usage may be missing.") @Nullable
            Boolean incomplete,

            Usage usage,
            @Nullable Cost cost) {}

    /** One owner's databases, with their sums. */
    public record OwnerStatement(
            @Doc("An account, or team:ID; empty for configured databases.")
            String owner,

            Usage usage,
            @Nullable Cost cost,
            List<StatementLine> databases) {}

    /** A month's statement. */
    public record MonthStatement(
            String month,
            @Doc("Whether the month has ended.") boolean closed,

            @Doc("Absent if no prices are configured, as are all costs.") @Nullable
            PriceList prices,

            @Nullable Cost cost,
            List<OwnerStatement> owners) {}

    public BillingEndpoints(
            DatabaseLookup lookup,
            UsageReader reader,
            ClusterStatistics statistics,
            Statements statements,
            Optional<Prices> prices) {
        this.lookup = lookup;
        this.reader = reader;
        this.statistics = statistics;
        this.statements = statements;
        this.prices = prices;
    }

    public List<Endpoint> all() {
        return List.of(
                Endpoint.named(
                                "getDatabaseUsage",
                                "Returns a database's usage in a month, by day.",
                                Permission.VIEW_BILLING)
                        .at(HttpMethod.GET, "/v2/redis/usage/{id}")
                        .allowsDatabaseTokens()
                        .query("month", MONTH_DOC)
                        .returns(MonthUsage.class, this::usage),
                Endpoint.named(
                                "getStatement",
                                "Returns a month's usage and cost, by owner and database.",
                                Permission.VIEW_BILLING)
                        .at(HttpMethod.GET, "/v2/billing/statement")
                        .query("month", MONTH_DOC)
                        .query("owner", OWNER_DOC)
                        .returns(MonthStatement.class, call -> view(statement(call))),
                Endpoint.named(
                                "getStatementCsv",
                                "Returns a month's statement as CSV, one row per owner and database.",
                                Permission.VIEW_BILLING)
                        .at(HttpMethod.GET, "/v2/billing/statement.csv")
                        .query("month", MONTH_DOC)
                        .query("owner", OWNER_DOC)
                        .returnsRaw(List.of("text/csv"), call -> csv(statement(call))));
    }

    private YearMonth month(ApiCall call) {
        Optional<String> given = call.query("month");
        if (given.filter(text -> !text.matches("[0-9]{4}-(0[1-9]|1[0-2])")).isPresent()) {
            throw ApiErrors.invalid("'month' must be a year and a month, as in 2027-01");
        }
        return given.map(YearMonth::parse).orElseGet(() -> Months.ofDay(reader.today()));
    }

    private MonthUsage usage(ApiCall call) {
        YearMonth month = month(call);
        DatabaseRecord record = lookup.require(call, call.path("id"));
        DatabaseUsage usage = statistics.usageIn(Database.of(record), month);
        List<DayUsage> days = LongStream.rangeClosed(Months.firstDay(month), Months.lastDay(month))
                .filter(day -> !usage.on(day).equals(UsageTotals.NOTHING))
                .mapToObj(day -> new DayUsage(
                        LocalDate.ofEpochDay(day).toString(), Usage.of(usage.on(day)), costOf(usage.on(day), month)))
                .toList();
        UsageTotals all = usage.in(month);
        return new MonthUsage(
                record.getUuid(), month.toString(), PriceList.of(prices), Usage.of(all), costOf(all, month), days);
    }

    private @Nullable Cost costOf(UsageTotals usage, YearMonth month) {
        return Cost.of(prices.map(list -> list.costOf(usage, month)));
    }

    private Statement statement(ApiCall call) {
        Optional<String> owner = call.query("owner");
        if (owner.filter(wanted -> !call.principal().sees(wanted)).isPresent()) {
            throw ApiErrors.forbidden("only an operator may read another owner's statement");
        }
        return statements.of(
                month(call),
                other -> owner.map(other::equals)
                        .orElseGet(() -> call.principal().sees(other)));
    }

    private static MonthStatement view(Statement statement) {
        List<OwnerStatement> owners = new ArrayList<>();
        statement.lines().stream()
                .collect(Collectors.groupingBy(Line::owner, TreeMap::new, Collectors.toList()))
                .forEach((owner, lines) -> owners.add(new OwnerStatement(
                        owner,
                        Usage.of(lines.stream().map(Line::usage).reduce(UsageTotals.NOTHING, UsageTotals::plus)),
                        Cost.of(statement.costOf(lines)),
                        lines.stream().map(line -> view(statement, line)).toList())));
        return new MonthStatement(
                statement.month().toString(),
                statement.isClosed(),
                PriceList.of(statement.prices()),
                Cost.of(statement.costOf(statement.lines())),
                owners);
    }

    private static StatementLine view(Statement statement, Line line) {
        return new StatementLine(
                line.uuid(),
                line.label(),
                line.subject().word(),
                line.isIncomplete() ? true : null,
                Usage.of(line.usage()),
                Cost.of(statement.costOf(List.of(line))));
    }

    private static Response csv(Statement statement) {
        return Response.of(HttpResponseStatus.OK, StatementCsv.CONTENT_TYPE, StatementCsv.of(statement))
                .withHeader("Content-Disposition", "attachment; filename=\"statement-" + statement.month() + ".csv\"");
    }
}
