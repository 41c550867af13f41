// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.RunningRedis;
import io.meridian.bench.client.RespClient;
import io.meridian.bench.compare.measure.BenchmarkTrial;
import io.meridian.bench.compare.measure.Trial;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.plan.PlanTest;
import io.meridian.bench.compare.plan.Row;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TypeRequestsTest {
    private static final Duration TIME = Duration.ofMillis(50);

    @RegisterExtension
    private static final RunningRedis REDIS = new RunningRedis();

    private static long ask(String... args) throws IOException {
        try (RespClient client = RespClient.open(REDIS.target(), Duration.ofSeconds(10))) {
            return Long.parseLong(client.call(args).orElseThrow());
        }
    }

    @Test
    @Tag("long")
    void redisAcceptsEveryDataTypeRequest() throws Exception {
        Plan plan = PlanTest.plan(List.of(Row.GET));
        for (Load load : Load.values()) {
            if (load.isDataTypeCommand()) {
                Trial trial =
                        new BenchmarkTrial(REDIS.target(), load.redisRequest().orElseThrow(), plan, 1, false);
                trial.prepare();
                assertThat(trial.run(TIME).requests()).as(load.title()).isPositive();
                assertThat(trial.measure(TIME).p99Millis()).as(load.title()).isPositive();
            }
        }
    }

    @Test
    void theCommandsThatAScriptCallsDoNotCountAsRequests() throws Exception {
        Trial trial = new BenchmarkTrial(
                REDIS.target(), ScriptRequests.fixedWindow(), PlanTest.plan(List.of(Row.GET)), 1, false);
        trial.prepare();

        long requests = 0;
        for (int run = 0; run < 100 && requests < 100; run++) {
            requests += trial.run(TIME.multipliedBy(4)).requests();
        }

        String sum = "local n = 0 for _, k in ipairs(redis.call('KEYS', 'window:*')) do"
                + " n = n + redis.call('GET', k) end return n";
        assertThat(requests).isPositive().isLessThanOrEqualTo(ask("EVAL", sum, "0"));
    }

    @Test
    void poppedElementsAreRefilledBeforeTheNextRun() throws Exception {
        try (RespClient client = RespClient.open(REDIS.target(), Duration.ofSeconds(10))) {
            Fixture supply = TypeRequests.spop().fixture();
            supply.prepare(client, 1000);
            assertThat(ask("SCARD", "poppedset")).isGreaterThanOrEqualTo(1000);

            client.call("DEL", "poppedset");
            supply.prepare(client, 250);

            assertThat(ask("SCARD", "poppedset")).isEqualTo(300);
        }
    }

    @Test
    void theSortedSetHasAMemberForEveryQueriedScore() throws Exception {
        try (RespClient client = RespClient.open(REDIS.target(), Duration.ofSeconds(10))) {
            TypeRequests.zrangeByRank().fixture().prepare(client, 1);

            assertThat(ask("ZCARD", "ranked")).isEqualTo(Workload.KEYS);
            assertThat(ask("ZCOUNT", "ranked", "500", "599")).isEqualTo(100);
        }
    }
}
