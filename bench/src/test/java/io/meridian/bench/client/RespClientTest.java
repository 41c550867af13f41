// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.system.RedisServer;
import io.meridian.testkit.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests against a real redis-server. */
class RespClientTest {
    @Test
    void skippingANilLeavesTheNextReplyIntact(@TempDir Path folder) throws Exception {
        Program.require("redis-server", "apt install redis-server");
        try (RedisServer redis = RedisServer.start("redis-server", List.of(), "everysec", folder);
                RespClient client = RespClient.open(redis.target(), Duration.ofSeconds(20))) {
            client.send("GET", "absent");
            client.send("PING");
            client.skip("GET");
            client.skip("PING");

            assertThat(client.call("ECHO", "next")).contains("next");
        }
    }
}
