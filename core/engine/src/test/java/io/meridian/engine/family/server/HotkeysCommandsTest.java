// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.server;

import static io.meridian.engine.Reply.OK;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.CpuTime;
import io.meridian.engine.command.HotKeys;
import io.meridian.engine.command.HotKeys.Options;
import io.meridian.engine.command.HotKeys.Share;
import io.meridian.engine.command.HotKeys.Usage;
import io.meridian.engine.testing.FakeHost;
import io.meridian.engine.testing.FakeSession;
import io.meridian.engine.testing.RedisCli;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replies and error texts follow the Redis 8.6 reference pages. */
class HotkeysCommandsTest {
    private static final Usage TIME = new Usage(220, 206, List.of(share("x", 104), share("y", 98)));
    private static final Usage TRAFFIC = new Usage(200, 150, List.of(share("z", 150)));

    private final FakeSession session = new FakeSession(new FakeHost());
    private final RedisCli redis = new RedisCli(session);

    private static Share share(String key, long amount) {
        return new Share(Bytes.of(key), amount);
    }

    private void tracked(boolean time, boolean traffic) {
        session.diagnostics()
                .hotKeys(new HotKeys(
                        new Options(time, traffic, 10, 0, 1), false, 1_000, 64, new CpuTime(3, 11), TIME, TRAFFIC));
    }

    @Test
    void trackingRunsFromStartToStopAndIsKeptUntilReset() {
        assertThat(redis.run("HOTKEYS GET").reply()).isEqualTo(Reply.NIL);
        assertThat(redis.run("HOTKEYS STOP").reply()).isEqualTo(Reply.NIL);
        redis.run("HOTKEYS START METRICS 2 NET CPU COUNT 5 DURATION 9 SAMPLE 3").is(OK);
        assertThat(session.diagnostics().hotKeys().orElseThrow().options())
                .isEqualTo(new Options(true, true, 5, 9_000, 3));
        redis.run("HOTKEYS START METRICS 1 CPU").fails("ERR hotkey tracking session already in progress");
        redis.run("HOTKEYS RESET").fails("ERR hotkey tracking session in progress, stop tracking first");
        redis.run("HOTKEYS STOP").is(OK);
        assertThat(redis.run("HOTKEYS GET").items()).hasSize(24);
        redis.run("HOTKEYS RESET").is(OK);
        assertThat(redis.run("HOTKEYS GET").reply()).isEqualTo(Reply.NIL);
    }

    @Test
    void onlyRequestedMetricsAreReported() {
        tracked(true, false);
        redis.run("HOTKEYS GET")
                .isArray(
                        "tracking-active",
                        0,
                        "sample-ratio",
                        1,
                        "selected-slots",
                        List.of(),
                        "all-commands-all-slots-us",
                        220,
                        "net-bytes-all-commands-all-slots",
                        200,
                        "collection-start-time-unix-ms",
                        1_000,
                        "collection-duration-ms",
                        64,
                        "total-cpu-time-user-ms",
                        3,
                        "total-cpu-time-sys-ms",
                        11,
                        "by-cpu-time-us",
                        List.of("x", 104, "y", 98));

        tracked(false, true);
        assertThat(redis.run("HOTKEYS GET").items())
                .hasSize(18)
                .endsWith(
                        Reply.Bulk.of("total-net-bytes"),
                        Reply.Int.of(150),
                        Reply.Bulk.of("by-net-bytes"),
                        new Reply.Array(List.of(Reply.Bulk.of("z"), Reply.Int.of(150))));
    }

    @ParameterizedTest
    @CsvSource({
        "'', METRICS parameter is required",
        "METRICS, METRICS parameter is required",
        "COUNT 5 METRICS 1 CPU, METRICS parameter is required",
        "METRICS 0 CPU, METRICS count must be positive",
        "METRICS x CPU, METRICS count must be positive",
        "METRICS 2 CPU, METRICS count does not match number of metric types provided",
        "METRICS 1 KEYS, METRICS count does not match number of metric types provided",
        "METRICS 2 CPU CPU, METRICS CPU defined more than once!",
        "METRICS 2 NET NET, METRICS NET defined more than once!",
        "METRICS 1 CPU COUNT 65, COUNT must be between 1 and 64",
        "METRICS 1 CPU DURATION 0, DURATION must be between 1 and 1000000",
        "METRICS 1 CPU SAMPLE -1, SAMPLE ratio must be positive",
        "METRICS 1 CPU SAMPLE, syntax error",
        "METRICS 1 CPU NET, syntax error"
    })
    void invalidOptionsAreRejected(String words, String why) {
        redis.run("HOTKEYS START " + words).fails("ERR " + why);
        assertThat(session.diagnostics().hotKeys()).isEmpty();
    }
}
