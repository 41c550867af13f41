// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.system.RedisReplicaSet;
import io.meridian.testkit.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SyncedWritesTest {
    @Test
    void waitAofFollowsEachWriteAndNoRead(@TempDir Path folder) throws Exception {
        Path redis = Program.requireFetched("redis", "redis-8/redis-server").path();
        try (RedisReplicaSet set = RedisReplicaSet.start(redis.toString(), List.of(), "always", 1, Map.of(), folder);
                RespClient client = RespClient.open(set.target(), Duration.ofSeconds(30))) {
            client.call("CONFIG", "RESETSTAT");

            long writes = run(set, 1, "SET", "key:" + RepeatedCommand.ANY, "value");
            long pipelines = run(set, 16, "GET", Payloads.key(0));

            assertThat(client.call("INFO", "commandstats").orElseThrow())
                    .contains("cmdstat_set:calls=" + writes + ",", "cmdstat_waitaof:calls=" + writes + ",")
                    .contains("cmdstat_get:calls=" + 16 * pipelines + ",");
        }
    }

    private static long run(RedisReplicaSet set, int pipeline, String... args) throws Exception {
        ClosedLoop.Operations client = new SyncedWrites(new RepeatedCommand(List.of(args), pipeline, 1), set.target());
        return ClosedLoop.run(set.target(), Framing.RESP, List.of(client), Duration.ofMillis(50))
                .requests();
    }
}
