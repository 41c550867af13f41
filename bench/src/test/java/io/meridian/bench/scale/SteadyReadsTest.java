// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.load.SteadyReads;
import io.meridian.bench.system.RedisServer;
import io.meridian.testkit.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests against a real redis-server. */
class SteadyReadsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int PAUSE_MILLIS = 500;

    @Test
    void recordsEveryReadThatWasDueDuringAServerStall(@TempDir Path folder) throws Exception {
        Program.require("redis-server", "apt install redis-server");
        try (RedisServer redis = RedisServer.start("redis-server", List.of(), "everysec", folder);
                RespClient client = RespClient.open(redis.target(), TIMEOUT)) {
            SteadyReads reads = SteadyReads.start(redis.target(), "key");
            reads.startRecording();
            client.run("CLIENT", "PAUSE", Integer.toString(PAUSE_MILLIS));
            // This returns when the pause ends.
            client.run("PING");
            Histogram latencies = reads.stop();

            assertThat(latencies.getTotalCount()).isGreaterThan(SteadyReads.CLIENTS * SteadyReads.RATE / 4);
            // Reads were due throughout the pause, so they waited half of it on average.
            assertThat(latencies.getValueAtPercentile(50)).isGreaterThan(PAUSE_MILLIS * 1_000_000L / 4);
        }
    }

    @Test
    void everyCommandFindsItsData(@TempDir Path folder) throws Exception {
        Program.require("redis-server", "apt install redis-server");
        try (RedisServer redis = RedisServer.start("redis-server", List.of(), "everysec", folder);
                RespClient client = RespClient.open(redis.target(), TIMEOUT)) {
            HugeValues.write(client, 10_000, HugeValues.COMMANDS);
            assertThat(client.call("DBSIZE")).contains("10012");
            for (String line : HugeValues.COMMANDS) {
                client.run(line.split(" "));
            }
            assertThat(client.call("DBSIZE")).contains("0");
        }
    }

    @Test
    void selectedCommandsGetOnlyTheirData(@TempDir Path folder) throws Exception {
        Program.require("redis-server", "apt install redis-server");
        try (RedisServer redis = RedisServer.start("redis-server", List.of(), "everysec", folder);
                RespClient client = RespClient.open(redis.target(), TIMEOUT)) {
            List<String> commands = HugeValues.named(List.of("DEL"));
            HugeValues.write(client, 10_000, commands);

            assertThat(commands).containsExactly(HugeValues.SUNIONSTORE, "DEL set:2");
            assertThat(client.call("SCARD", "set")).contains("10000");
            assertThat(client.call("DBSIZE")).contains("1001");
        }
    }
}
