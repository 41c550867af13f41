// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.bench.RunningRedis;
import io.meridian.bench.client.RespClient;
import io.meridian.bench.load.ClosedLoop;
import io.meridian.bench.load.Framing;
import io.meridian.testkit.Program;
import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks with Redis that the replayed operations have their effects. */
class ApplicationTest {
    private static final int CLIENTS = 5;

    @RegisterExtension
    private static final RunningRedis REDIS = new RunningRedis();

    @BeforeEach
    void reset() throws IOException {
        var _ = call("FLUSHALL");
        var _ = call("CONFIG", "SET", "maxmemory", "0");
        var _ = call("CONFIG", "RESETSTAT");
    }

    private static String call(String... args) throws IOException {
        try (RespClient client = RespClient.open(REDIS.target(), Duration.ofSeconds(30))) {
            return client.call(args).orElseThrow();
        }
    }

    /** Runs the same clients twice, as a trial does, and returns the number of operations. */
    private static long run(Application application) throws IOException {
        if (application.isRecorded()) {
            var _ = Program.requireNode(SourceTree.ROOT.resolve("integration-tests/src/test/js"));
        }
        List<ClosedLoop.Operations> clients = application.prepare(REDIS.target(), CLIENTS);
        long operations = 0;
        for (int i = 0; i < 2; i++) {
            operations += ClosedLoop.run(REDIS.target(), Framing.RESP, clients, Duration.ofMillis(50))
                    .requests();
        }
        return operations;
    }

    @Test
    void theSlidingWindowCountsEachCheck() throws IOException {
        long checks = run(Application.SLIDING_WINDOW);

        assertThat(call("INFO", "commandstats")).contains("cmdstat_incrby:calls=" + checks + ",");
    }

    @Test
    void eachPageViewFindsItsSession() throws IOException {
        long views = run(Application.SESSIONS);

        assertThat(call("INFO", "stats")).contains("keyspace_hits:" + views + "\r", "keyspace_misses:0\r");
    }

    @Test
    void aWrongReplyFailsTheReplay() {
        SessionStore sessions = new SessionStore();
        for (String reply : List.of("$-1\r\n", ":0\r\n", "$5\r\nother\r\n")) {
            assertThatThrownBy(() -> sessions.after(reply)).hasMessageStartingWith("unexpected reply");
        }
    }

    @Test
    void everyJobIsCompletedExceptEachWorkersLast() throws IOException {
        long jobs = run(Application.BULLMQ);

        // The recording has added one too.
        assertThat(call("GET", "bull:mail:id")).isEqualTo(Long.toString(jobs + 1));
        assertThat(call("LLEN", "bull:mail:wait")).isEqualTo("0");
        assertThat(call("LLEN", "bull:mail:active")).isEqualTo(Integer.toString(CLIENTS));
    }

    @Test
    @Tag("long")
    void theCacheRunsOnlyUnderEviction() throws IOException {
        assertThatThrownBy(() -> run(Application.CACHE)).hasMessage("the cache evicts no keys");

        var _ = call("CONFIG", "SET", "maxmemory", "" + Application.CACHE_BYTES, "maxmemory-policy", "allkeys-lru");

        assertThat(run(Application.CACHE)).isPositive();
    }
}
