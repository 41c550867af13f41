// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.cluster.Tenants;
import io.meridian.testkit.Await;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node whose clock jumps ahead and is corrected. */
@Tag("long")
class ClockCorrectionIT {
    @RegisterExtension
    static final RunningCluster RUNNING =
            new RunningCluster(ClusterPlan.oneRegion(1).with(QueueFixture.SETTINGS));

    @Test
    void scheduleRecoversWithoutAnyWrite() {
        LocalCluster cluster = RUNNING.get();
        QueueClient client = QueueClient.of(cluster, "us-1", new Tenants(cluster).create("us-1", "clock"));
        LongSupplier next = () ->
                client.get("/v2/schedules/s").ok().path("nextScheduleTime").asLong();
        long farMillis = System.currentTimeMillis() + Duration.ofDays(10).toMillis();
        try (Receiver receiver = Receiver.start()) {
            String path = "/v2/schedules/" + receiver.url("/tick");
            assertThat(client.post(path, "", "Upstash-Cron", "@every 1h", "Upstash-Schedule-Id", "s")
                            .status())
                    .isEqualTo(201);
            cluster.setClockAhead("us-1", Duration.ofDays(30));
            Await.until(
                    "the tick that the jump has made due is delivered",
                    () -> client.get("/v2/schedules/s")
                            .ok()
                            .path("lastScheduleStates")
                            .toString()
                            .contains("SUCCESS"));
            assertThat(next.getAsLong()).isGreaterThan(farMillis);

            cluster.setClockAhead("us-1", Duration.ZERO);

            Await.until("the schedule has restarted", () -> next.getAsLong() < farMillis);
            assertThat(receiver.requests()).hasSize(1);
        }
    }
}
