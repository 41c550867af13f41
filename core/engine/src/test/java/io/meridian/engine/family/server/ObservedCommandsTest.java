// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.server;

import static io.meridian.engine.Reply.OK;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.CommandDiagnostics.Bucket;
import io.meridian.engine.command.CommandDiagnostics.LatencyEvents;
import io.meridian.engine.command.CommandDiagnostics.LatencyHistogram;
import io.meridian.engine.command.CommandDiagnostics.Sample;
import io.meridian.engine.command.CommandDiagnostics.SlowCommand;
import io.meridian.engine.testing.FakeDiagnostics;
import io.meridian.engine.testing.FakeHost;
import io.meridian.engine.testing.FakeSession;
import io.meridian.engine.testing.RedisCli;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** SLOWLOG and LATENCY, with the reply formats of Redis 8.0.2. */
class ObservedCommandsTest {
    /** The time that {@link FakeHost} reports. */
    private static final long NOW = 1_700_000_000;

    private final FakeSession session = new FakeSession(new FakeHost());
    private final FakeDiagnostics observed = session.diagnostics();
    private final RedisCli redis = new RedisCli(session);

    private void isSlow(int id, String... arguments) {
        observed.slow(new SlowCommand(
                id,
                NOW + id,
                12_000 + id,
                List.of(arguments).stream().map(Bytes::of).toList(),
                "127.0.0.1:5",
                "app"));
    }

    @Test
    void slowCommandsAreListedNewestFirst() {
        isSlow(0, "KEYS", "*");
        isSlow(1, "SORT", "l");

        redis.run("SLOWLOG GET")
                .isArray(
                        List.of(1, NOW + 1, 12_001, List.of("SORT", "l"), "127.0.0.1:5", "app"),
                        List.of(0, NOW, 12_000, List.of("KEYS", "*"), "127.0.0.1:5", "app"));
        redis.run("SLOWLOG LEN").is(2);
        redis.run("SLOWLOG RESET").is(OK);
        redis.run("SLOWLOG LEN").is(0);
    }

    @Test
    void slowlogGetReturnsTenByDefault() {
        IntStream.range(0, 12).forEach(id -> isSlow(id, "KEYS", "*"));

        assertThat(redis.run("SLOWLOG GET").items()).hasSize(10);
        assertThat(redis.run("SLOWLOG GET 0").items()).isEmpty();
        assertThat(redis.run("SLOWLOG GET 11").items()).hasSize(11);
        assertThat(redis.run("SLOWLOG GET -1").items()).hasSize(12);
    }

    @Test
    void spikesAreReportedByEvent() {
        observed.event(new LatencyEvents("command", List.of(new Sample(NOW - 70, 20), new Sample(NOW - 5, 80)), 90));
        observed.event(new LatencyEvents("fast-command", List.of(new Sample(NOW - 1, 11)), 11));

        redis.run("LATENCY LATEST")
                .isArray(List.of("command", NOW - 5, 80, 90), List.of("fast-command", NOW - 1, 11, 11));
        redis.run("LATENCY HISTORY command").isArray(List.of(NOW - 70, 20), List.of(NOW - 5, 80));
        redis.run("LATENCY RESET command nosuch").is(1);
        redis.run("LATENCY RESET").is(1);
        redis.run("LATENCY LATEST").isArray();
    }

    @Test
    void aGraphHasAColumnForEachEvent() {
        observed.event(new LatencyEvents(
                "command",
                List.of(new Sample(NOW - 7_200, 20), new Sample(NOW - 70, 80), new Sample(NOW - 5, 41)),
                90));

        redis.run("LATENCY GRAPH command")
                .is(text(String.join(
                        "\n",
                        "command - high 80 ms, low 20 ms (all time high 90 ms)",
                        "-".repeat(80),
                        " # ",
                        " ##",
                        " ##",
                        "###",
                        "",
                        "215",
                        "hms",
                        "")));
    }

    @Test
    void theDoctorSaysWhatToDo() {
        assertThat(doctor()).contains("CONFIG SET latency-monitor-threshold");
        observed.eventMillis(50);
        assertThat(doctor()).isEqualTo("No command has taken 50 ms or more.\n");
        observed.event(new LatencyEvents("command", List.of(new Sample(NOW - 70, 60), new Sample(NOW - 5, 80)), 90));
        assertThat(doctor())
                .startsWith("command: 2 latency spikes, average 70 ms, all-time maximum 90 ms.")
                .contains("SLOWLOG GET");
    }

    private String doctor() {
        return ((Reply.Verbatim) redis.run("LATENCY DOCTOR").reply()).bytes().toString();
    }

    @Test
    void histogramsAddUp() {
        observed.times("GET", new LatencyHistogram(List.of(new Bucket(1_031, 90), new Bucket(33_023, 100))));
        observed.times("CONFIG|SET", new LatencyHistogram(List.of(new Bucket(66_047, 2))));
        Reply get = times(100, 1, 90, 33, 100);
        Reply set = times(2, 66, 2);

        redis.run("LATENCY HISTOGRAM").isPairs("config|set", set, "get", get);
        redis.run("LATENCY HISTOGRAM get nosuch lpush").isPairs("get", get);
        redis.run("LATENCY HISTOGRAM config").isPairs("config|set", set);
    }

    private static Reply times(int calls, int... steps) {
        return new Reply.Pairs(List.of(
                Reply.Bulk.of("calls"),
                Reply.Int.of(calls),
                Reply.Bulk.of("histogram_usec"),
                new Reply.Pairs(
                        IntStream.of(steps).<Reply>mapToObj(Reply.Int::of).toList())));
    }

    private static Reply text(String text) {
        return new Reply.Verbatim("txt", Bytes.of(text));
    }
}
