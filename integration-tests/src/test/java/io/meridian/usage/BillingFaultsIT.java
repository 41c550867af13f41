// SPDX-License-Identifier: Apache-2.0
package io.meridian.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.control.common.ControlException;
import io.meridian.control.usage.ActivityRecorder;
import io.meridian.control.usage.ClusterStatistics.Statistics;
import io.meridian.control.usage.DatabaseUsage;
import io.meridian.control.usage.FinalUsages;
import io.meridian.control.usage.Months;
import io.meridian.control.usage.Period;
import io.meridian.control.usage.Statement.Line;
import io.meridian.control.usage.Statement.Subject;
import io.meridian.metadata.Database;
import io.meridian.router.quota.Metering;
import io.meridian.server.node.Serving;
import io.meridian.server.node.StartException;
import io.meridian.server.node.UsageParts;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Usage and statements across months, sleep, moves, restarts and outages. */
@Tag("long")
final class BillingFaultsIT {
    private static final String SETTINGS =
            "timeouts: {request: 20s}\nbilling: {per-100k-requests: 100000, per-gib-month: 1, throttled-commands-per-second: 1}";

    @TempDir
    private Path folder;

    private static UsageParts usage(LocalCluster cluster, String node) {
        return cluster.node(node).usage();
    }

    private static YearMonth monthOn(LocalCluster cluster, String node) {
        return Months.ofDay(usage(cluster, node).reader().today());
    }

    /** Retries while the groups elect leaders. */
    private static List<Line> lines(LocalCluster cluster, String node, YearMonth month, String owner) {
        List<Line> lines = new ArrayList<>();
        StringBuilder failure = new StringBuilder();
        Await.until(() -> "a statement: " + failure, () -> {
            try {
                lines.addAll(usage(cluster, node)
                        .statements()
                        .of(month, owner::equals)
                        .lines());
                return true;
            } catch (ControlException failed) {
                failure.replace(0, failure.length(), failed.getMessage());
                return false;
            }
        });
        return lines;
    }

    private static void putToSleep(LocalCluster cluster, Tenant tenant) {
        Await.until(
                "the database sleeps",
                () -> cluster.replica("us-1", "us").sleep().sleep(tenant.id()).isEmpty());
    }

    private static void setClocks(LocalCluster cluster, LocalDate day) {
        Duration ahead = Duration.between(Instant.now(), day.atTime(12, 0).toInstant(ZoneOffset.UTC));
        cluster.plan().nodes().forEach(node -> cluster.setClockAhead(node, ahead));
        Await.until(
                "the clocks agree",
                () -> cluster.plan().nodes().stream()
                        .allMatch(node -> usage(cluster, node).reader().today() == day.toEpochDay()));
    }

    @Test
    void aSleepingDatabaseAccruesStorageAndEachOwnerPaysForItsDays() throws StartException {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).with(SETTINGS), folder)) {
            YearMonth month = monthOn(cluster, "us-1").plusMonths(1);
            setClocks(cluster, month.atDay(1));
            Tenants tenants = new Tenants(cluster);
            Tenant tenant = tenants.create("us-1", Tenants.draft("shop", "us").setBudget(1_000));
            Database database = Database.of(tenant.record());
            List<String> burst = Collections.nCopies(5, "DBSIZE");
            try (Client client = tenants.client("us-1", tenant)) {
                client.run("SETRANGE large 1000000 x");
                client.pipeline(Collections.nCopies(1_000, "DBSIZE"));
                Await.until(
                        "the throttle", () -> client.pipeline(burst).getLast().contains("monthly budget"));
            }
            cluster.node("us-1").router().reportUsage();
            putToSleep(cluster, tenant);

            setClocks(cluster, month.atDay(11));
            var _ = tenants.on("us-1")
                    .update(
                            tenant.uuid(),
                            record -> record.toBuilder()
                                    .setOwner("bob")
                                    .setLabel("secret")
                                    .build());
            setClocks(cluster, month.plusMonths(1).atDay(1));
            try (Client client = tenants.client("us-1", tenant)) {
                Await.until(
                        "the new month lifts the throttle",
                        () -> client.pipeline(burst).stream().allMatch("1"::equals));
            }
            cluster.stop("us-1");
            cluster.ensureRunning("us-1");
            cluster.awaitServing();
            putToSleep(cluster, tenant);

            Line former = lines(cluster, "us-1", month, Tenants.OWNER).getFirst();
            Line current = lines(cluster, "us-1", month, "bob").getFirst();
            long bytes = usage(cluster, "us-1").reader().read(database, month).bytes();
            assertThat(bytes).isGreaterThan(1_000_000);
            assertThat(former.label() + " " + former.subject()).isEqualTo("shop TRANSFERRED");
            assertThat(former.usage().traffic().writes()).isEqualTo(1);
            assertThat(former.usage().byteSeconds().longValueExact())
                    .isBetween(bytes * 86_400 * 9, bytes * 43_200 * 19);
            assertThat(current.usage().byteSeconds()).isEqualTo(bytes * 86_400 * (month.lengthOfMonth() - 10));
            assertThat(lines(cluster, "us-1", month.plusMonths(1), Tenants.OWNER))
                    .isEmpty();
            assertThat(Scraper.valueOf(
                            new Scraper(cluster)
                                    .get("us-1", "Bearer " + tenant.token())
                                    .body(),
                            "keys"))
                    .isEqualTo(1);
            assertThat(cluster.replica("us-1", "us").sleepers().isAsleep(tenant.id()))
                    .isTrue();

            tenants.on("us-1").delete(tenant.uuid());
            assertThat(lines(cluster, "us-1", month, "bob").getFirst().usage()).isEqualTo(current.usage());
            assertThat(lines(cluster, "us-1", month, Tenants.OWNER).getFirst().label())
                    .isEqualTo("shop");
            setClocks(cluster, month.plusMonths(4).atDay(1));
            assertThatThrownBy(() -> usage(cluster, "us-1").statements().of(month, _ -> true))
                    .hasMessageContaining("there is no usage for " + month);
            Tenant later = tenants.create("us-1", "later");
            tenants.on("us-1").delete(later.uuid());
            assertThat(cluster.node("us-1").catalog().records().list("usage/")).hasSize(1);
        }
    }

    @Test
    void movesKeepTheBillAndAnOutageFailsIt() throws StartException {
        try (LocalCluster cluster =
                        LocalCluster.start(new ClusterPlan(List.of("us", "eu"), 1, 0, "").with(SETTINGS), folder);
                Operator operator = new Operator(cluster)) {
            YearMonth month = monthOn(cluster, "us-1").plusMonths(1);
            setClocks(cluster, month.atDay(1));
            Database database =
                    cluster.node("us-1").router().catalog().find("default").orElseThrow();
            // Closes the interval from before the jump, which is too old to be shown.
            var _ = usage(cluster, "us-1").statistics().of(database, Period.WEEK);
            try (Client us = cluster.client("us-1");
                    Client eu = Client.open("eu", cluster.resp("eu-1"), 3, "default", LocalCluster.token("us"))) {
                us.run("SETRANGE us:k 10000 x");
                eu.run("EVAL 'return redis.call(\"SETRANGE\", KEYS[1], 90000, \"x\")' 1 eu:k");
            }
            // The kill below would lose what a node has not reported.
            for (String node : cluster.plan().nodes()) {
                Metering metering = cluster.node(node).router().metering();
                Await.until("the report of " + node, () -> {
                    metering.reportAll();
                    return metering.total(database.id()).writes() == 1 && !metering.isPending(database.id());
                });
            }
            long bytes = usage(cluster, "us-1").reader().read(database, month).bytes();

            setClocks(cluster, month.atDay(3));
            operator.runUntilDone("us-1", "place-prefix?pause-ms=20000&name=default&prefix=eu:&to=eu&run=1");
            Await.until(
                    "the sweep",
                    () -> usage(cluster, "eu-1").reader().read(database, month).bytes() == bytes);
            setClocks(cluster, month.atDay(5));

            cluster.kill("eu-1");
            assertThatThrownBy(() -> usage(cluster, "us-1").statements().of(month, _ -> true))
                    .isInstanceOf(ControlException.class)
                    .hasMessageContaining("eu/0");
            Statistics degraded = usage(cluster, "us-1").statistics().of(database, Period.WEEK);
            assertThat(degraded.series().missingNodes()).containsExactly("eu-1");
            assertThat(degraded.problem()).contains("eu/0");
            assertThat(degraded.series().whole().calls()).containsEntry("SETRANGE", 1L);
            cluster.ensureRunning("eu-1");
            cluster.awaitServing();
            operator.runUntilDone("us-1", "move-database?pause-ms=20000&name=default&to=eu&run=2");
            setClocks(cluster, month.plusMonths(1).atDay(1));

            assertThat(lines(cluster, "eu-1", month, "")).isEqualTo(lines(cluster, "us-1", month, ""));
            DatabaseUsage usage = usage(cluster, "us-1").reader().read(database, month);
            assertThat(List.of(
                            usage.in(month).traffic().writes(),
                            usage.in(month).traffic().scripts()))
                    .containsExactly(2L, 1L);
            for (long day = Months.firstDay(month) + 1; day <= Months.lastDay(month); day++) {
                // Nobody counts a prefix during the pause of its move.
                assertThat(usage.on(day).byteSeconds().longValueExact())
                        .as("day " + day)
                        .isBetween(bytes * (86_400 - 30), bytes * (86_400 + 1));
            }
            operator.runUntilDone("us-1", "verify?run=last");
        }
    }

    @Test
    void theOldestOfTooManyDeletedDatabasesAreMergedWithoutLoss() throws StartException {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).with(SETTINGS), folder)) {
            Tenants tenants = new Tenants(cluster);
            Serving node = cluster.node("us-1");
            FinalUsages two = new FinalUsages(
                    node.catalog().records(),
                    node.catalog().databases().records(),
                    node.usage().reader(),
                    new ActivityRecorder(node.router(), node.store(), System::currentTimeMillis, 0, Runnable::run),
                    2);

            for (int i = 0; i < 7; i++) {
                Tenant tenant = tenants.create("us-1", "db-" + i);
                try (Client client = tenants.client("us-1", tenant)) {
                    client.run("SET k v");
                }
                two.save(tenant.record());
                tenants.on("us-1").delete(tenant.uuid());
            }

            List<Line> lines = lines(cluster, "us-1", monthOn(cluster, "us-1"), Tenants.OWNER);
            assertThat(lines.stream()
                            .map(line -> line.label() + " " + line.subject() + " "
                                    + line.usage().traffic().writes()))
                    .containsExactly(" " + Subject.MERGED + " 6", "db-6 DELETED 1");
        }
    }
}
