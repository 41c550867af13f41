// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.client.RespClient;
import io.meridian.testkit.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RedisReplicaSetTest {
    @Test
    void bothReplicasStayInSyncAcrossAPause(@TempDir Path folder) throws Exception {
        Program.require("redis-server", "apt install redis-server");
        try (RedisReplicaSet set = RedisReplicaSet.start("redis-server", List.of(), "always", 2, Map.of(), folder);
                RespClient client = RespClient.open(set.target(), Duration.ofSeconds(30))) {
            set.pause();
            set.resume();
            client.call("SET", "key", "value");

            assertThat(client.call("WAIT", "2", "20000")).contains("2");
            assertThat(client.call("INFO", "stats").orElseThrow()).contains("sync_full:2\r\n");
            assertThat(set.pids()).hasSize(3).doesNotHaveDuplicates();
        }
    }
}
