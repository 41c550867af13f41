// SPDX-License-Identifier: Apache-2.0
package io.meridian.tenancy;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.control.doctor.TimeCheck;
import io.meridian.proto.LimitsRecord;
import io.meridian.router.Router;
import io.meridian.testkit.Await;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The time limits of created databases, through their leader and through a node of another region. */
final class IsolationIT {
    private static final String LEADER = "us-1";
    private static final String REMOTE = "eu-1";
    private static final String COUNT = "\"local n = 0 for i = 1, ARGV[1] do n = n + 1 end return n\" 0 ";
    private static final String TOO_MANY = "script ran too many instructions";

    @RegisterExtension
    static final RunningCluster CLUSTER =
            new RunningCluster(new ClusterPlan(List.of("us", "eu"), 1, 0, "").with(Tenants.TOKEN_KEY));

    private final LocalCluster cluster = CLUSTER.get();
    private final Tenants tenants = new Tenants(cluster);

    private void limit(Tenant tenant, UnaryOperator<LimitsRecord.Builder> change) {
        long revision = tenants.on(LEADER)
                .update(
                        tenant.uuid(),
                        record -> record.toBuilder()
                                .setLimits(change.apply(record.getLimits().toBuilder()))
                                .build())
                .getRevision();
        for (String node : List.of(LEADER, REMOTE)) {
            Await.until(
                    node + " has the new limits",
                    () -> cluster.node(node)
                            .router()
                            .catalog()
                            .find(tenant.id())
                            .flatMap(database -> database.record())
                            .filter(record -> record.getRevision() >= revision)
                            .isPresent());
        }
    }

    @Test
    void aScriptStopsAtItsDatabasesStepLimitOnEveryReplica() {
        Tenant tenant = tenants.create(LEADER, "steps");
        try (Client near = tenants.client(LEADER, tenant);
                Client far = tenants.client(REMOTE, tenant)) {
            limit(tenant, limits -> limits.setScriptSteps(1_000_000));
            assertThat(far.run("EVAL " + COUNT + 1_100_000)).contains(TOO_MANY);
            assertThat(far.run("EVAL " + COUNT + 100_000)).isEqualTo("100000");

            limit(tenant, limits -> limits.setScriptSteps(50_000));

            assertThat(far.run("EVAL_RO " + COUNT + 100_000)).contains(TOO_MANY);
            assertThat(far.pipeline(List.of("SET k v", "EVAL_RO " + COUNT + 100_000))
                            .getLast())
                    .contains(TOO_MANY);
            String increments = "EVAL \"for i = 1, ARGV[1] do redis.call('INCR', 'n') end\" 0 ";
            assertThat(far.run(increments + 100)).doesNotContain(TOO_MANY);
            assertThat(far.run(increments + 250)).contains(TOO_MANY);
            assertThat(List.of(far.run("GET n"), near.run("GET n"))).containsOnly("100");
        }
    }

    @Test
    void aDatabaseInDebtWaitsAtTheSendingNodeWhileItsNeighbourWrites() {
        Tenant noisy = tenants.create(LEADER, "noisy");
        Tenant neighbour = tenants.create(LEADER, "neighbour");
        limit(noisy, limits -> limits.setTimePerMinuteMillis(1));
        try (Client far = tenants.client(REMOTE, noisy);
                Client near = tenants.client(LEADER, noisy);
                Client other = tenants.client(REMOTE, neighbour)) {
            assertThat(far.run("EVAL \"while true do end\" 0")).contains(TOO_MANY);

            Router leader = cluster.node(LEADER).router();
            assertThat(cluster.node(REMOTE).router().quotas().timeBudgets().waitNanos(noisy.id()))
                    .isPositive();
            assertThat(TimeCheck.findings(leader.quotas().timeBudgets(), leader.catalog()))
                    .anyMatch(found -> found.problem().contains(noisy.name())
                            && found.remedy().contains("dedicated"));
            CompletableFuture<String> waiting =
                    CompletableFuture.supplyAsync(() -> far.run("SET k v"), Thread.ofVirtual()::start);
            assertThat(other.run("EVAL \"return redis.call('INCR', 'n')\" 0")).isEqualTo("1");
            assertThat(near.run("GET k")).isEqualTo("(nil)");

            limit(noisy, limits -> limits.setTimePerMinuteMillis(0));

            // It is refused only if the machine took longer than the request timeout to get here.
            assertThat(waiting.join()).matches("OK|-BUSY .*");
            Await.until("it may write again", () -> far.run("SET k w").equals("OK"));
        }
    }

    @Test
    void keysReturnsEachLastingKeyOnceWhileOthersComeAndGo() {
        Tenant tenant = tenants.create(LEADER, "sliced");
        limit(tenant, limits -> limits.setTimePerMinuteMillis(0));
        List<String> lasting = IntStream.range(0, 10_000).mapToObj(i -> "k" + i).toList();
        try (Client reader = tenants.client(LEADER, tenant);
                Client writer = tenants.client(LEADER, tenant)) {
            assertThat(reader.run(lasting.stream().collect(Collectors.joining(" 1 ", "MSET ", " 1"))))
                    .isEqualTo("OK");
            // Enough keys to split and merge the segments of the table.
            String each = "EVAL \"for i = 1, 3000 do redis.call(ARGV[1], 't' .. i) end\" 0 ";
            CompletableFuture<Void> churn = CompletableFuture.runAsync(
                    () -> IntStream.range(0, 8).forEach(i -> writer.run(each + (i % 2 == 0 ? "INCR" : "DEL"))),
                    Thread.ofVirtual()::start);

            do {
                String found = reader.run("KEYS k*");
                assertThat(Arrays.stream(found.substring(1, found.length() - 1).split(", "))
                                .sorted()
                                .toList())
                        .isEqualTo(lasting.stream().sorted().toList());
            } while (!churn.isDone());
            churn.join();
        }
    }

    @Test
    void channelsOfACreatedDatabaseAreListedOffTheEventLoop() {
        Tenant tenant = tenants.create(LEADER, "patterns");
        try (Client subscriber = tenants.client(LEADER, tenant);
                Client sender = tenants.client(LEADER, tenant)) {
            var _ = subscriber.run("SUBSCRIBE news");

            assertThat(sender.run("PUBSUB CHANNELS n*")).isEqualTo("[news]");
            assertThat(sender.run("PUBSUB CHANNELS x*")).isEqualTo("[]");
            assertThat(sender.run("PUBLISH news hello")).isEqualTo("1");
        }
    }
}
