// SPDX-License-Identifier: Apache-2.0
package io.meridian.usage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.control.usage.ActivitySample.Commands;
import io.meridian.control.usage.ClusterStatistics.Statistics;
import io.meridian.control.usage.DatabaseUsage;
import io.meridian.control.usage.Months;
import io.meridian.control.usage.Period;
import io.meridian.control.usage.Statement;
import io.meridian.control.usage.Statement.Line;
import io.meridian.control.usage.TimeSeries;
import io.meridian.engine.database.UsageByDay.Amounts;
import io.meridian.metadata.Database;
import io.meridian.router.stats.ActivityCounts;
import io.meridian.server.CommandLines;
import io.meridian.server.node.StartException;
import io.meridian.server.node.UsageParts;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Statistics, metrics, budgets and statements, with clients on several nodes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class UsageIT {
    /** Each request costs one unit. */
    private static final String PRICES = "billing: {per-100k-requests: 100000, throttled-commands-per-second: 1}";

    private static final String SERIES = """
            throughput read write hits misses connection_count keyspace diskusage latencymean latency_99
            read_latency_mean read_latency_99 write_latency_mean write_latency_99 dailyrequests bandwidths dailybilling""";

    private static final List<String> NODES = List.of("us-1", "us-2", "us-3");

    private LocalCluster cluster;
    private Tenants tenants;
    private Scraper scraper;

    @BeforeAll
    void start(@TempDir Path folder) throws StartException {
        cluster = LocalCluster.start(ClusterPlan.oneRegion(3).with(PRICES + "\n" + ManagementClient.SETTINGS), folder);
        tenants = new Tenants(cluster);
        scraper = new Scraper(cluster);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private UsageParts usage(String node) {
        return cluster.node(node).usage();
    }

    private Tenant create(String owner) {
        return tenants.create("us-1", Tenants.draft("shop", "us").setOwner(owner));
    }

    /** Each node gets two writes, one of them a script, and two reads, one of them a miss. */
    private void useOnEachNode(Tenant tenant) {
        for (String node : NODES) {
            try (Client client = tenants.client(node, tenant)) {
                Stream.of("SET " + node + " v", "EVAL 'return 1' 0", "GET " + node, "GET missing")
                        .forEach(client::run);
            }
        }
    }

    private Statistics completeStatistics(String node, Tenant tenant) {
        AtomicReference<Statistics> last = new AtomicReference<>();
        Await.until("all nodes answer", () -> {
            Statistics now = usage(node).statistics().of(Database.of(tenant.record()), Period.HOUR);
            last.set(now);
            return now.current().isPresent() && now.series().missingNodes().isEmpty();
        });
        return Objects.requireNonNull(last.get());
    }

    private void awaitReported(Tenant tenant, long requests) {
        Await.until("the reports are applied", () -> {
            NODES.forEach(node -> cluster.node(node).router().reportUsage());
            Statistics now = completeStatistics("us-2", tenant);
            return now.recorded()
                            .orElseThrow()
                            .in(Months.ofDay(now.today()))
                            .traffic()
                            .commands()
                    == requests;
        });
    }

    @Test
    void anyNodeShowsTheActivityOfAll() {
        Tenant tenant = create("statistics");
        useOnEachNode(tenant);
        useOnEachNode(create("neighbour"));

        for (String node : NODES) {
            Statistics statistics = completeStatistics(node, tenant);

            TimeSeries.Point hour = statistics.series().whole();
            assertThat(hour.calls()).containsAllEntriesOf(Map.of("SET", 3L, "EVAL", 3L, "GET", 6L));
            assertThat(hour.sample().counts().at(ActivityCounts.HITS)).isEqualTo(3);
            assertThat(hour.sample().counts().at(ActivityCounts.MISSES)).isEqualTo(3);
            assertThat(hour.sample().quantileSeconds(Commands.WRITES, 0.99)).isPositive();
            DatabaseUsage current = statistics.current().orElseThrow();
            Amounts traffic = current.on(statistics.today())
                    .plus(current.on(statistics.today() - 1))
                    .traffic();
            assertThat(List.of(traffic.reads(), traffic.writes(), traffic.scripts(), current.keys()))
                    .containsExactly(6L, 6L, 3L, 3L);
        }
    }

    @Test
    void theStatisticsRouteHasUpstashsShape() {
        Tenant tenant = create("carol");
        useOnEachNode(tenant);
        var _ = completeStatistics("us-2", tenant);
        ManagementClient carol = ManagementClient.of(cluster, "us-2", "carol");
        String path = "/v2/redis/stats/" + tenant.uuid();

        for (String period : List.of("1h", "3h", "12h", "1d", "3d", "7d")) {
            JsonNode statistics = carol.get(path + "?period=" + period).ok();

            for (String name : SERIES.split("\\s+", -1)) {
                assertThat(statistics.path(name).size()).as(name).isGreaterThanOrEqualTo(2);
                assertThat(statistics.get(name).get(1).get("x").asText())
                        .matches("\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d \\+0000 UTC");
                assertThat(statistics.get(name).findValues("y")).as(name).allMatch(JsonNode::isNumber);
            }
            assertThat(statistics
                            .get("command_counts")
                            .get(0)
                            .get("metric_identifier")
                            .asText())
                    .isEqualTo("GET");
            assertThat(statistics.get("keyspace").findValuesAsText("y"))
                    .startsWith("0")
                    .endsWith("3");
            assertThat(statistics.get("total_monthly_script_requests").asLong()).isEqualTo(3);
            assertThat(statistics.get("total_monthly_billing").asDouble()).isEqualTo(12);
        }
        carol.get(path + "?period=1m").fails(400, "1h, 3h, 12h, 1d, 3d, 7d");
        carol.as("bob", "bob-key").get(path).fails(404, "no such database");
    }

    @Test
    @Tag("long")
    void upstashsToolsReadTheStatistics(@TempDir Path empty) {
        Tenant tenant = tenants.create("us-1", Tenants.draft("tools", "us").setOwner("carol"));
        useOnEachNode(tenant);

        Program.requireNode()
                .runChecks(
                        "js/upstash-statistics.mjs",
                        2,
                        Map.of(
                                "API_URL",
                                cluster.consoleUrl("us-3"),
                                "ACCOUNT",
                                "carol",
                                "KEY",
                                "carol-key",
                                "EMPTY_FOLDER",
                                empty.toString(),
                                "DATABASE_ID",
                                tenant.uuid()));
    }

    @Test
    void anOwnerGetsItsOwnStatementAndAnOperatorEveryones(@TempDir Path keys) throws IOException {
        ManagementClient alice = ManagementClient.of(cluster, "us-1", "alice");
        JsonNode database = alice.create("=1+1, x");
        ManagementClient.rest(database, "rest_token", "['SET','k','v']").ok();
        String usage = "/v2/redis/usage/" + ManagementClient.idOf(database);
        assertThat(alice.get(usage).ok().at("/days/0/usage/write_requests").asLong())
                .isEqualTo(1);
        Await.until("the report is applied", () -> {
            cluster.node("us-1").router().reportUsage();
            return alice.get("/v2/billing/statement")
                            .json()
                            .at("/owners/0/usage/requests")
                            .asLong()
                    == 1;
        });
        Path key = Files.writeString(keys.resolve("key"), "alice-key");
        Function<String, String> meridian = words -> CommandLines.run(Stream.concat(
                                Stream.of(words.split(" ", -1)),
                                Stream.of("--url", cluster.consoleUrl("us-3"), "--api-key-file", key.toString()))
                        .toList())
                .output();

        JsonNode statement = alice.get("/v2/billing/statement").ok();

        assertThat(statement.findValuesAsText("owner")).containsExactly("alice");
        assertThat(statement.at("/owners/0/databases/0/database_name").asText()).isEqualTo("=1+1, x");
        assertThat(statement.at("/cost/total").asText()).isEqualTo("1.000000");
        assertThat(meridian.apply("database statement --csv"))
                .contains(",\"'=1+1, x\",active,false,1,0,1,")
                .endsWith(",1.000000\r\n");
        assertThat(meridian.apply("database statement"))
                .containsPattern("alice +\\(total\\) +0 +1 +0 +\\d+ +\\d+ +0 +0 +0 +0 +1.000000");
        assertThat(meridian.apply("database usage " + ManagementClient.idOf(database)))
                .contains("COST USD", "1.000000");
        assertThat(alice.as("viewer", "viewer-key")
                        .get("/v2/billing/statement")
                        .ok()
                        .findValuesAsText("owner"))
                .contains("", "alice");
        alice.get("/v2/billing/statement?owner=bob").fails(403, "only an operator");
        alice.get("/v2/billing/statement.csv?month=2020-01").fails(400, "there is no usage for 2020-01");
        alice.get(usage + "?month=2027-13").fails(400, "'month' must be");
        alice.as("bob", "bob-key").get(usage).fails(404, "no such database");
    }

    @Test
    void aTokenOpensItsOwnDatabasesMetrics() {
        Tenant tenant = create("metrics");
        useOnEachNode(tenant);
        awaitReported(tenant, 12);
        String basic =
                Base64.getEncoder().encodeToString(("any:" + tenant.readOnlyToken()).getBytes(StandardCharsets.UTF_8));

        String page = scraper.get("us-2", "Basic " + basic).body();

        assertThat(Scraper.valueOf(page, "commands_total", "write")).isEqualTo(6);
        assertThat(Scraper.valueOf(page, "keys")).isEqualTo(3);
        assertThat(Scraper.valueOf(page, "cost")).isEqualTo(12);
        assertThat(page.lines().filter(line -> !line.startsWith("#")))
                .allMatch(line -> line.contains("database=\"" + tenant.name() + "\""));
        assertThat(page).doesNotContain("us-");
        for (String wrong : List.of("Bearer " + tenant.token() + "x", "Basic !", "Bearer", "Basic Og==")) {
            assertThat(scraper.get("us-2", wrong).statusCode()).as(wrong).isEqualTo(401);
        }
        assertThat(Program.requireFetched("prometheus", "prometheus-2/promtool")
                        .run(Map.of(), page, "check", "metrics"))
                .isEqualTo(new Program.Result(0, ""));
    }

    @Test
    void scrapesObeyTheAllowListAndARateLimit() {
        Tenant tenant = create("scrapes");
        String bearer = "Bearer " + tenant.token();

        Await.until("a scrape is refused", () -> scraper.get("us-1", bearer).statusCode() == 429);
        assertThat(scraper.get("us-1", "Bearer " + LocalCluster.token("us")).statusCode())
                .isEqualTo(200);
        var _ = tenants.on("us-1")
                .update(
                        tenant.uuid(),
                        record -> record.toBuilder().addAllowedIps("192.0.2.1").build());

        Await.until("the address is refused", () -> scraper.get("us-1", bearer).statusCode() == 401);
        HttpResponse<String> refused = scraper.get("us-1", bearer);
        assertThat(refused.body()).isEqualTo(scraper.get("us-1", bearer + "x").body());
    }

    @Test
    void aDatabaseIsThrottledOnEveryNodeUntilItsBudgetIsRaised() {
        Tenant tenant = create("budget");
        useOnEachNode(tenant);
        awaitReported(tenant, 12);
        List<String> burst = Collections.nCopies(5, "GET k");

        var _ = tenants.on("us-1")
                .update(
                        tenant.uuid(),
                        record -> record.toBuilder().setBudget(12).build());

        for (String node : NODES) {
            try (Client client = tenants.client(node, tenant)) {
                Await.until(
                        node + " throttles",
                        () -> client.pipeline(burst).getLast().contains("used up its monthly budget"));
            }
        }
        var _ = tenants.on("us-1")
                .update(
                        tenant.uuid(),
                        record -> record.toBuilder().setBudget(Long.MAX_VALUE).build());
        for (String node : NODES) {
            try (Client client = tenants.client(node, tenant)) {
                Await.until(
                        node + " lifts the throttle",
                        () -> client.pipeline(burst).stream().allMatch("(nil)"::equals));
            }
        }
    }

    @Test
    void aDeletedDatabaseIsBilledUpToItsLastCommand() {
        Tenant deleted = create("ada");
        useOnEachNode(deleted);
        tenants.on("us-3").delete(deleted.uuid());
        Tenant kept = create("ada");

        for (String node : NODES) {
            Statement statement = usage(node)
                    .statements()
                    .of(Months.ofDay(usage(node).reader().today()), "ada"::equals);

            assertThat(statement.lines().stream()
                            .map(line -> line.uuid() + " " + line.subject() + " "
                                    + line.usage().traffic().commands()))
                    .containsExactlyInAnyOrder(deleted.uuid() + " DELETED 12", kept.uuid() + " ACTIVE 0");
            assertThat(statement.lines()).noneMatch(Line::isIncomplete);
            assertThat(statement.costOf(statement.lines()).orElseThrow().total())
                    .hasToString("12.000000");
        }
    }
}
