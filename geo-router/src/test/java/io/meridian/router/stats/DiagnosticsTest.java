// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.command.CommandDiagnostics.SlowCommand;
import io.meridian.engine.command.Spec;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.testing.CommandLine;
import io.meridian.metadata.Consistency;
import io.meridian.router.LoopContext;
import io.meridian.router.Router;
import io.meridian.router.RouterSession;
import io.meridian.router.Routers;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.Environment;
import io.meridian.router.common.Frontend;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.ManualTime;
import io.meridian.router.testing.RemoteLeaderFixture;
import io.meridian.router.testing.SilentConnection;
import io.meridian.router.testing.SingleNode;
import io.meridian.router.testing.Topologies;
import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node records about its clients' commands, and who may see it. */
final class DiagnosticsTest {
    private final ManualTime time = new ManualTime();
    private final EngineReplica replica = new EngineReplica("us/0", "here", time.loop());
    private final Router router = Routers.of(
            new Router.Settings("here", 600, 50, 1024, 1 << 20, NodeBudget.ofHeap(1 << 28)),
            Topologies.of("us here"),
            replica,
            new RemoteLeaderFixture() {}.new RemoteLeader(),
            time,
            new AtomicLong(1)::getAndIncrement);

    private final class Client extends SilentConnection {
        final RouterSession session = router.loopContext(time.loop()).open(Frontend.RESP, this);
        final List<String> shown = new ArrayList<>();
        private Reply last = Reply.NIL;

        Reply send(String line) {
            last = Reply.NIL;
            assertThat(session.execute(Args.of(CommandLine.split(line)), reply -> last = reply))
                    .isTrue();
            time.settle();
            return last;
        }

        /** Strips the timestamp, which varies. */
        @Override
        public void push(Reply message) {
            String line = ((Reply.Status) message).text();
            assertThat(line).matches("\\d{10}\\.\\d{6} \\[.*");
            shown.add(line.substring(line.indexOf('[')));
        }
    }

    private static Spec spec(String name) {
        return AllCommands.TABLE.named(name).orElseThrow().spec();
    }

    private CommandStats.Counts counts(String name) {
        return router.counters().commandStats().of(spec(name));
    }

    /** The expected lines are from Redis 8.0.2, except for the address. */
    @Test
    void monitorOutputMatchesRedis() {
        Client monitor = new Client();
        Client client = new Client();

        assertThat(monitor.send("MONITOR")).isEqualTo(Reply.OK);
        client.send("SET a \"x\\r\\n\\t\\x00\\\"\\\\\\xff\\x7f b\"");
        client.send("get a");
        client.send("SELECT 5");
        client.send("SELECT 0");
        client.send("AUTH u p");
        client.send("CONFIG GET x");
        client.send("NOSUCH x");
        client.send("GET");
        client.send("LPUSH a 1");
        client.send("CLIENT ID");

        assertThat(monitor.shown)
                .containsExactly(
                        "[0 127.0.0.1:1] \"SET\" \"a\" \"x\\r\\n\\t\\x00\\\"\\\\\\xff\\x7f b\"",
                        "[0 127.0.0.1:1] \"get\" \"a\"",
                        "[5 127.0.0.1:1] \"SELECT\" \"5\"",
                        "[0 127.0.0.1:1] \"SELECT\" \"0\"",
                        "[0 127.0.0.1:1] \"AUTH\" \"(redacted)\" \"(redacted)\"",
                        "[0 127.0.0.1:1] \"LPUSH\" \"a\" \"1\"",
                        "[0 127.0.0.1:1] \"CLIENT\" \"ID\"");
    }

    @Test
    void transactionIsMonitoredAndCountedWhenItRuns() {
        Client monitor = new Client();
        Client client = new Client();
        monitor.send("MONITOR");

        client.send("MULTI");
        client.send("SET k 1");
        client.send("GET k");
        client.send("LPUSH k 1");
        assertThat(counts("SET").calls()).isZero();
        client.send("EXEC");
        client.send("WATCH k");
        client.send("SET k 2");
        client.send("MULTI");
        client.send("DEL k");
        assertThat(client.send("EXEC")).isInstanceOf(Reply.NilArray.class);

        assertThat(monitor.shown)
                .map(line -> line.substring(line.indexOf(']') + 2))
                .containsExactly(
                        "\"MULTI\"",
                        "\"SET\" \"k\" \"1\"",
                        "\"GET\" \"k\"",
                        "\"LPUSH\" \"k\" \"1\"",
                        "\"EXEC\"",
                        "\"WATCH\" \"k\"",
                        "\"SET\" \"k\" \"2\"",
                        "\"MULTI\"",
                        "\"EXEC\"");
        assertThat(counts("SET").calls()).isEqualTo(2);
        assertThat(counts("LPUSH").failed()).isEqualTo(1);
        assertThat(counts("EXEC").calls()).isEqualTo(2);
        assertThat(counts("DEL").calls()).isZero();
    }

    @Test
    void commandsOfAnotherDatabaseAreNotVisible() {
        Client monitor = new Client();
        Client other = new Client();
        router.counters().slowLog().slowerThanMicros(0);
        monitor.send("MONITOR");

        other.send("AUTH " + SingleNode.OTHER_TOKEN);
        other.send("SET secret 1");

        assertThat(monitor.shown).isEmpty();
        assertThat(monitor.send("SLOWLOG GET").toString()).doesNotContain("secret");
        assertThat(slowLogLines(other)).contains("SET secret 1").anyMatch(line -> line.equals("AUTH (redacted)"));
        monitor.send("SLOWLOG RESET");
        assertThat(slowLogLines(other)).contains("SET secret 1");
    }

    @Test
    void monitorReceivesNothingAfterReset() {
        Client monitor = new Client();
        Client client = new Client();
        monitor.send("MONITOR");
        monitor.send("MONITOR");
        client.send("PING");
        assertThat(monitor.shown).hasSize(1);
        assertThat(monitor.session.client().describe()).contains(" flags=O ");

        monitor.send("RESET");
        client.send("PING");

        assertThat(monitor.shown).hasSize(1);
        assertThat(Routers.monitors(router).isAny()).isFalse();
        client.send("MULTI");
        client.send("MONITOR");
        assertThat(client.send("EXEC").toString()).contains("MONITOR isn't allowed for DENY BLOCKING client");
        client.send("MONITOR");
        client.session.close();
        assertThat(Routers.monitors(router).isAny()).isFalse();
    }

    private static List<String> slowLogLines(Client client) {
        return client.session.diagnostics().slowCommands().stream()
                .map(slow -> String.join(
                        " ", slow.args().stream().map(Bytes::toString).toList()))
                .toList();
    }

    @Test
    void zeroThresholdLogsEveryKindOfCommand() {
        Client client = new Client();
        router.counters().slowLog().slowerThanMicros(0);
        client.send("CLIENT SETNAME app");
        client.send("SET k " + "v".repeat(200));
        client.send("GET k");
        client.send("RPUSH l" + " x".repeat(40));
        client.send("HELLO 2 AUTH default wrong");
        client.send("CONFIG SET databases 16");
        client.send("MULTI");
        client.send("INCR n");
        client.send("SET k 1");
        client.send("EXEC");
        client.send("MULTI");
        client.send("ACL SETUSER bob >secret");
        client.send("GET k");
        client.send("EXEC");

        assertThat(slowLogLines(client))
                .contains("EXEC ACL SETUSER (redacted) (redacted) GET k")
                .containsSequence("MULTI", "CONFIG SET (redacted) (redacted)")
                .containsSequence(
                        "RPUSH l" + " x".repeat(29) + " ... (11 more arguments)",
                        "GET k",
                        "SET k " + "v".repeat(128) + "... (72 more bytes)",
                        "CLIENT SETNAME app")
                .contains("EXEC INCR n SET k 1")
                .noneMatch(line -> line.contains("wrong"));
        SlowCommand first = client.session.diagnostics().slowCommands().getLast();
        assertThat(first.address()).isEqualTo("127.0.0.1:1");
        assertThat(first.clientName()).isEqualTo("app");
    }

    @ParameterizedTest
    @ValueSource(strings = {"eventual", "session", "linearizable"})
    void readsAreLoggedAtEveryLevel(String level) {
        Client client = new Client();
        client.session.consistencyControl().level(Consistency.parse(level));
        router.counters().slowLog().slowerThanMicros(0);
        client.send("GET k");
        client.send("MULTI");
        client.send("GET a");
        client.send("MGET b c");
        client.send("EXEC");
        client.send("EXEC");

        assertThat(slowLogLines(client)).containsExactly("EXEC", "EXEC GET a MGET b c", "MULTI", "GET k");
    }

    /** A blocked command is attempted whenever its key changes, while other clients of its loop are served. */
    @Test
    void blockedCommandIsTimedAndCountedWhenAnswered() {
        router.counters().slowLog().slowerThanMicros(0);
        LoopContext loopContext = router.loopContext(time.loop());
        for (String line : List.of(
                "SET string v",
                "XREAD BLOCK 0 STREAMS s 1-0",
                "BLMOVE list string LEFT LEFT 0",
                "XADD s 1-0 f v",
                "XADD s 1-1 f v",
                "XREAD BLOCK 0 STREAMS s $",
                "XADD s 1-2 f v",
                "RPUSH list v")) {
            var _ = loopContext.open(Frontend.RESP, new SilentConnection()).execute(Args.of(line.split(" ")), _ -> {});
            time.settle();
        }

        assertThat(slowLogLines(new Client()))
                .filteredOn(line -> line.startsWith("XREAD") || line.startsWith("BLMOVE"))
                .containsExactlyInAnyOrder(
                        "XREAD BLOCK 0 STREAMS s 1-0", "XREAD BLOCK 0 STREAMS s 1-1", "BLMOVE list string LEFT LEFT 0");
        assertThat(counts("XREAD").failed()).isZero();
        assertThat(counts("BLMOVE").calls()).isEqualTo(1);
        assertThat(counts("BLMOVE").failed()).isEqualTo(1);
    }

    @Test
    void slowLogRespectsItsLengthLimit() {
        Client client = new Client();
        router.counters().slowLog().slowerThanMicros(0);
        router.counters().slowLog().lengthMax(3);
        for (int i = 0; i < 5; i++) {
            client.send("GET k" + i);
        }

        assertThat(slowLogLines(client)).containsExactly("GET k4", "GET k3", "GET k2");
        router.counters().slowLog().lengthMax(1);
        assertThat(slowLogLines(client)).containsExactly("GET k4");
        router.counters().slowLog().slowerThanMicros(-1);
        client.send("GET k");
        assertThat(slowLogLines(client)).containsExactly("GET k4");
    }

    @Test
    void sampledCallsRepresentAllCalls() {
        Client client = new Client();
        for (int i = 0; i < 1_000; i++) {
            client.send("SET k v");
            client.send("GET k");
            client.send("PING");
        }

        for (String name : List.of("SET", "GET", "PING")) {
            assertThat(counts(name).calls()).as(name).isEqualTo(1_000);
            assertThat(counts(name).micros()).as(name).isPositive();
            assertThat(router.counters()
                            .commandStats()
                            .timesOf(spec(name))
                            .orElseThrow()
                            .calls())
                    .as(name)
                    .isBetween(900L, 1_000L);
        }
    }

    @Test
    void errorsAreCountedByCommandAndByCode() {
        Client client = new Client();
        client.send("SET k v");
        client.send("LPUSH k v");
        client.send("HGET k f");
        client.send("GET");
        client.send("NOSUCH");

        assertThat(counts("LPUSH")).extracting("calls", "rejected", "failed").containsExactly(1L, 0L, 1L);
        assertThat(counts("HGET")).extracting("calls", "rejected", "failed").containsExactly(1L, 0L, 1L);
        assertThat(counts("GET")).extracting("calls", "rejected", "failed").containsExactly(0L, 1L, 0L);
        assertThat(router.counters().commandStats().errors())
                .containsEntry("WRONGTYPE", 2L)
                .containsEntry("ERR", 2L);

        router.counters().commandStats().reset();

        assertThat(counts("LPUSH").isAny()).isFalse();
        assertThat(router.counters().commandStats().errors()).isEmpty();
        assertThat(router.counters().calls(spec("LPUSH").id())).isEqualTo(1);
    }

    @Test
    void latencyLogKeepsTheWorstEventOfEachSecond() {
        SlowLog log = router.counters().slowLog();
        log.slowerThanMicros(-1);
        log.eventMillis(20);
        ClientState row = new ClientState(1, new SilentConnection(), Environment.of(NodeClock.ofSystem()));
        Args line = Args.of("SORT", "l");
        for (int millis : List.of(30, 50, 40)) {
            log.add(0, spec("SORT"), line, millis * 1_000_000L, 100, row);
        }
        log.add(0, spec("SORT"), line, 25_000_000, 101, row);
        log.add(0, spec("GET"), line, 21_000_000, 101, row);

        assertThat(log.isSlow(19_000_000, row)).isFalse();
        assertThat(log.isSlow(20_000_000, row)).isTrue();
        assertThat(log.commands(0)).isEmpty();
        assertThat(log.events().toString())
                .isEqualTo("[LatencyEvents[kind=command, samples=[Sample[epochSeconds=100, millis=50],"
                        + " Sample[epochSeconds=101, millis=25]], millisMax=50],"
                        + " LatencyEvents[kind=fast-command,"
                        + " samples=[Sample[epochSeconds=101, millis=21]], millisMax=21]]");
    }
}
