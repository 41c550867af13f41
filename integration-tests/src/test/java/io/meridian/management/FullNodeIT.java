// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.ManagementClient.Answer;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One database, whose plan promises more than the node has, is filled beside a small one. */
@Tag("long")
final class FullNodeIT {
    @Test
    void aSmallDatabaseKeepsRoomAndOperatorsLearnTheCause(@TempDir Path folder) throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us"), 1, 0, "")
                .with(ManagementClient.SETTINGS)
                .with("limits: {maxmemory: 16MiB}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            ManagementClient root = ManagementClient.of(cluster, "us-1", "root");
            // A database that may sleep would make room by itself.
            String awake = ",'owner':'alice','limits':{'sleep_after_millis':0,'cold_values':0}";
            JsonNode big = root.create("big", awake);
            JsonNode small = root.create("small", awake);
            String name = big.get("name").asText();
            int keys = 0;
            for (int bytes : List.of(200_000, 10_000, 100)) {
                while (run(big, "'SETRANGE','k" + keys++ + "','" + bytes + "','x'")
                                .status()
                        == 200) {
                    assertThat(keys).isLessThan(10_000);
                }
            }
            assertThat(run(big, "'SETRANGE','more','100000','x'").body()).contains("OOM");

            // After a first write that allocates nothing, a script may use its overdraft.
            String grow = "'EVAL','redis.call(ARGV[1],KEYS[1]) return redis.call(ARGV[2],KEYS[1],ARGV[3],1)','1',"
                    + "'s%d','DEL','SETRANGE','%d'";
            assertThat(run(big, grow.formatted(keys++, 4_000_000)).body()).contains("OOM");
            for (int bytes : List.of(20_000, 1_000)) {
                int keysMax = keys + 150;
                while (run(big, grow.formatted(keys++, bytes)).status() == 200) {
                    assertThat(keys).isLessThan(keysMax);
                }
            }
            run(big, "'EVAL','return redis.call(\\'STRLEN\\',KEYS[1])','1','k0'")
                    .ok();
            run(big, "'EVAL','return redis.call(\\'DEL\\',KEYS[1])','1','k0'").ok();

            for (int i = 0; i < 5; i++) {
                run(small, "'SETRANGE','k" + i + "','100000','x'").ok();
            }
            run(small, "'TOPIC.ADD','clicks','value'").ok();
            publish(small).ok();
            publish(big).fails(429, "its limit and its share of a full node");
            assertThat(run(big, "'TOPIC.ADD','clicks','value'").body()).contains("OOM");

            Await.until(
                    "the status names it",
                    () -> root.get("/v2/cluster/status").body().contains("OOM: " + name));
            assertThat(root.get("/v2/cluster/doctor").body()).contains("memory-share", "OOM: " + name);
            assertThat(new ManagementClient(cluster.adminUrl("us-1"), Map.of())
                            .get("/metrics")
                            .body())
                    .containsPattern("meridian_memory_share_reached_bytes.*" + name);

            String path = "/v2/redis/database/" + big.get("database_id").asText();
            assertThat(root.get(path).ok().path("memory_share_bytes").asLong()).isBetween(12L << 20, 15L << 20);
            assertThat(run(big, "'INFO','memory'").body()).containsPattern("maxmemory_share:1[2-5]\\d{6}\\D");
            assertThat(run(big, "'MEMORY','DOCTOR'").body()).contains("Its node is nearly full");
            assertThat(run(small, "'INFO','memory'").body()).contains("maxmemory_share:0");

            run(big, "'FLUSHALL'").ok();
            Await.until(
                    "the problem is gone",
                    () -> !root.get("/v2/cluster/status").body().contains("OOM"));
            assertThat(root.get(path).ok().has("memory_share_bytes")).isFalse();
            run(big, "'SETRANGE','more','100000','x'").ok();
        }
    }

    private static Answer run(JsonNode database, String words) {
        return ManagementClient.rest(database, "rest_token", "[" + words + "]");
    }

    /** The delay keeps the message in the queue. */
    private static Answer publish(JsonNode database) {
        return new ManagementClient(database.get("rest_url").asText(), Map.of())
                .with("Authorization", "Bearer " + database.get("rest_token").asText())
                .with("Upstash-Delay", "1d")
                .post("/v2/publish/https://receiver.invalid/", "{}");
    }
}
