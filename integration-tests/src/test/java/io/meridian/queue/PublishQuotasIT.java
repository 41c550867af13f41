// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** QUEUE.PUBLISH obeys the node's quotas, whatever the database has stored. */
@Tag("long")
final class PublishQuotasIT {
    private static final String NODE = "us-1";
    private static final ClusterPlan PLAN = ClusterPlan.oneRegion(1)
            .with(QueueFixture.SETTINGS)
            .with("  messages-per-day: 100")
            .with("  retries-max: 5");

    @AutoClose
    private final Receiver receiver = Receiver.start();

    private final String publish = "QUEUE.PUBLISH " + receiver.url("/hook") + " job DELAY 1h";

    private static Client connect(LocalCluster cluster) {
        Client redis = cluster.client(NODE);
        Await.until("the group is at level 3", () -> redis.run("QUEUE.INFO").contains("backlog"));
        return redis;
    }

    private long acceptedOf(Client redis, int count) {
        return redis.pipeline(Collections.nCopies(count, publish)).stream()
                .filter(reply -> reply.startsWith("msg_"))
                .count();
    }

    @Test
    void theFirstMessageIsCheckedHoweverItIsSent(@TempDir Path folder) throws Exception {
        String call = "redis.call('QUEUE.PUBLISH', '" + receiver.url("/hook") + "', 'job', 'RETRIES', '6')";
        String script = "EVAL \"return " + call + "\" 0";
        String library = "#!lua name=jobs\\nredis.register_function('f', function() return " + call + " end)";
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder);
                Client redis = connect(cluster)) {
            assertThat(redis.run("FUNCTION LOAD \"" + library + "\"")).isEqualTo("jobs");

            for (String command : List.of(script, "FCALL f 0", publish + " RETRIES 6")) {
                assertThat(redis.run(command)).as(command).contains("quota maxRetries exceeded");
                assertThat(redis.pipeline(List.of("MULTI", command, "EXEC")).getLast())
                        .as(command)
                        .contains("quota maxRetries exceeded");
            }
        }
    }

    @Test
    void aPipelineStopsAtTheDailyQuotaAndAChangeAppliesAtOnce(@TempDir Path folder) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder)) {
            try (Client redis = connect(cluster)) {
                assertThat(acceptedOf(redis, 300)).isEqualTo(100);
            }

            cluster.kill(NODE);
            cluster.editConfiguration(NODE, yaml -> yaml.replace("messages-per-day: 100", "messages-per-day: 150"));
            cluster.ensureRunning(NODE);

            try (Client redis = connect(cluster)) {
                assertThat(acceptedOf(redis, 300)).isEqualTo(50);
            }
        }
    }
}
