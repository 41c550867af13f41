// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.cluster.Tenants;
import io.meridian.testkit.Await;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Schedules on three nodes whose leader changes. */
@Tag("long")
class ScheduleFailoverIT {
    private static final int SCHEDULES = 40;

    @RegisterExtension
    static final RunningCluster RUNNING =
            new RunningCluster(ClusterPlan.oneRegion(3).with(QueueFixture.SETTINGS));

    private record Tick(String schedule, long dueMillis) {}

    @Test
    void eachTickMakesOneMessageAcrossTransfersAndKills() throws Exception {
        LocalCluster cluster = RUNNING.get();
        QueueClient client = QueueClient.of(cluster, "us-1", new Tenants(cluster).create("us-1", "ticks"));
        try (Receiver receiver = Receiver.start()) {
            for (int i = 0; i < SCHEDULES; i++) {
                // With different intervals, some tick is nearly always being fired.
                String cron = "@every " + (1_000 + 7 * i) + "ms";
                assertThat(client.post("/v2/schedules/" + receiver.url("/tick"), "", "Upstash-Cron", cron)
                                .status())
                        .isEqualTo(201);
            }
            for (int round = 0; round < 2; round++) {
                Await.until(
                        "the leadership is transferred",
                        () -> cluster.replica(cluster.awaitLeader("us"), "us")
                                .transferLeadership(Optional.empty(), Duration.ofSeconds(2)));
                awaitNewTicks(receiver);
                String leader = cluster.awaitLeader("us");
                cluster.kill(leader);
                awaitNewTicks(receiver);
                cluster.start(leader);
                cluster.awaitServing();
            }
            // No delivery may reach the receiver's port after it is closed.
            cluster.kill(cluster.plan().nodes().toArray(String[]::new));

            assertThat(messagesByTick(receiver))
                    .allSatisfy((tick, ids) -> assertThat(ids).as("%s", tick).hasSize(1));
        }
    }

    /** Waits until every schedule has delivered a tick that was not yet due. */
    private static void awaitNewTicks(Receiver receiver) {
        long startMillis = System.currentTimeMillis();
        Await.until(
                "every schedule has ticked again",
                () -> messagesByTick(receiver).keySet().stream()
                                .filter(tick -> tick.dueMillis > startMillis)
                                .map(Tick::schedule)
                                .distinct()
                                .count()
                        == SCHEDULES);
    }

    /** A message that was in flight at a kill may arrive twice, with the same id. */
    private static Map<Tick, Set<String>> messagesByTick(Receiver receiver) {
        return receiver.requests().stream()
                .collect(Collectors.groupingBy(
                        request -> new Tick(
                                request.header("Upstash-Schedule-Id"),
                                Long.parseLong(request.header("Upstash-Schedule-Time"))),
                        Collectors.mapping(request -> request.header("Upstash-Message-Id"), Collectors.toSet())));
    }
}
