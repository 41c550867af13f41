// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RestSubject;
import io.meridian.cluster.RunningCluster;
import io.meridian.engine.Bytes;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.differential.CommandGenerator;
import io.meridian.engine.testing.differential.Differential;
import io.meridian.engine.testing.differential.Families;
import io.meridian.engine.testing.differential.KeyLines;
import io.meridian.engine.testing.differential.NewerLines;
import io.meridian.engine.testing.differential.NewerStreamLines;
import io.meridian.engine.testing.differential.RedisServer;
import io.meridian.engine.testing.differential.RespConnection;
import io.meridian.engine.testing.differential.RespValue;
import io.meridian.engine.testing.differential.StreamLines;
import io.meridian.engine.testing.differential.Subject;
import io.meridian.testkit.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the RESP differential tables and random commands over REST, and compares the replies with those of Redis or of a
 * second node over RESP. {@code -Ddifferential.commands=100000 -Ddifferential.seed=7} runs more.
 *
 * <p>All intended differences are in {@link #withinRest} and {@link #withUpstashErrors}. The tables of connection state
 * ({@code local-lines.txt}, {@code acl.txt}) are skipped, because a request has no connection of its own.
 */
@Tag("scaled")
final class RestDifferentialIT {
    private static final int COMMANDS = Integer.getInteger(Differential.COMMANDS, Suite.scaled(2_000, 5_000));
    private static final long SEED = Long.getLong(Differential.SEED, 20_260_103);
    private static final Pattern UNKNOWN = Pattern.compile("ERR unknown command '([^']*)'");

    /** Commands that no generator produces: JSON, blocking commands and pub/sub. The last two lines fail. */
    private static final String UNGENERATED = """
        JSON.SET d $ '{"n":1,"s":"x","t":true,"a":[1,2],"o":{"n":2.5}}'
        JSON.MSET e $ '{"n":3}' "\\xff" $ [1]
        JSON.MERGE d $.o '{"m":"y"}'
        JSON.MGET d e none $..n
        JSON.TYPE d $.*
        JSON.NUMINCRBY d $..n 2
        JSON.NUMMULTBY d $.n 1.5
        JSON.STRAPPEND d $.s '"z"'
        JSON.STRLEN d $.s
        JSON.TOGGLE d $.t
        JSON.ARRAPPEND d $.a 3 null
        JSON.ARRINSERT d $.a 0 0
        JSON.ARRINDEX d $.a 3
        JSON.ARRPOP d $.a
        JSON.ARRTRIM d $.a 1 2
        JSON.ARRLEN d $.a
        JSON.OBJKEYS d $.o
        JSON.OBJLEN d $
        JSON.RESP d
        JSON.CLEAR d $.o
        JSON.DEL d $.t
        JSON.FORGET e
        JSON.GET d
        JSON.GET "\\xff" $
        RPUSH l a b c d
        BLPOP l 1
        BLMOVE l m LEFT RIGHT 1
        BLMPOP 1 1 l RIGHT COUNT 2
        BRPOP l 0.01
        ZADD z 1.5 a 2 b
        BZPOPMIN z 1
        BZMPOP 1 1 z MAX
        PUBLISH chat hello
        PUBSUB NUMSUB chat
        JSON.GET m
        JSON.SET d $ {
        """;

    @RegisterExtension
    private static final RunningCluster TESTED = new RunningCluster(ClusterPlan.oneRegion(1));

    // Uses another region name, because JRaft identifies the replicas in a process by name.
    @RegisterExtension
    private static final RunningCluster TWIN = new RunningCluster(new ClusterPlan(List.of("eu"), 1, 0, ""));

    private final Subject rest = new RestSubject(TESTED.get().restUrl("us-1"), LocalCluster.token("us"));
    private final Subject resp = RespConnection.open(
            "RESP", TWIN.get().resp("eu-1"), 2, "AUTH", "default+linearizable", LocalCluster.token("eu"));

    @AfterEach
    void close() {
        rest.close();
        resp.close();
    }

    @Test
    void randomCommandsOfAllFamiliesHaveTheRepliesAndEffectsOfRedis() {
        try (RedisServer server = RedisServer.start();
                RespConnection redis = server.connect(2)) {
            Differential run = against(redis, Families.ALL).run(COMMANDS);

            assertThat(run.counts())
                    .containsKeys("SET", "SETBIT", "HSET", "RPUSH", "SADD", "ZADD", "GEOADD", "PFADD", "XADD")
                    .containsKeys("EXPIRE", "RESTORE", "EVAL");
            assertThat(run.failures()).isBetween(COMMANDS / 100L, COMMANDS / 2L);
        }
    }

    @Test
    void newerCommandsHaveTheSameRepliesAndEffectsAsOverResp() {
        List<CommandGenerator> generators =
                List.of(new KeyLines(), new NewerLines(), new StreamLines(), new NewerStreamLines());

        Differential run = against(resp, generators).run(COMMANDS / 4);

        assertThat(run.counts()).containsKeys("DELEX", "MSETEX", "XADD");
    }

    @Test
    void edgeCasesHaveTheSameRepliesAsOverResp() throws IOException {
        List<List<Bytes>> lines =
                table("odd-lines.txt", "#").map(CommandLine::split).toList();

        assertThat(against(resp, Families.ALL).run(lines).counts()).hasSizeGreaterThan(100);
    }

    @Test
    void scriptsHaveTheSameRepliesAsOverResp() throws IOException {
        List<List<Bytes>> lines = table("scripts.txt", "# ")
                .map(script -> args("EVAL", script.replace("\\n", "\n"), "2", "k1", "k2", "a1", "2", "3.5"))
                .toList();

        Differential run = against(resp, List.of()).run(lines);

        assertThat(lines.size() - run.failures()).isGreaterThan(50);
    }

    @Test
    void ungeneratedCommandsHaveTheSameRepliesAsOverResp() {
        Differential run = against(resp, List.of());

        UNGENERATED.lines().forEach(line -> run.run(List.of(CommandLine.split(line))));

        assertThat(run.failures()).isEqualTo(2);
    }

    @Test
    void aDifferenceIsNoticed() {
        Differential run = against(resp, List.of());
        rest.send(List.of(args("SET", "k", "only here")));

        assertThatThrownBy(() -> run.run(List.of(args("GET", "k"))))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("REST: \"only here\"");
    }

    /** Flushes both sides and returns a comparison of them. */
    private Differential against(Subject oracle, List<CommandGenerator> generators) {
        List<List<Bytes>> flush = List.of(args("FLUSHALL"), args("SCRIPT", "FLUSH"));
        oracle.send(flush);
        rest.send(flush);
        UnaryOperator<List<Bytes>> adaptCommand =
                oracle.equals(resp) ? RestDifferentialIT::betweenNodes : RestDifferentialIT::withinRest;
        Subject expected = new Adapted(oracle, adaptCommand, RestDifferentialIT::withUpstashErrors);
        return new Differential(expected, new Adapted(rest, adaptCommand, UnaryOperator.identity()), SEED, generators);
    }

    /**
     * Replaces DBSIZE with KEYS: two nodes delete an expired key at different times, and DBSIZE counts it until then.
     */
    private static List<Bytes> betweenNodes(List<Bytes> command) {
        boolean isSize = command.size() == 1 && command.getFirst().isWord("DBSIZE");
        return isSize ? args("EVAL", "return #redis.call('KEYS', '*')", "0") : withinRest(command);
    }

    /** Returns the command to send to both sides in place of one that REST does not support. */
    private static List<Bytes> withinRest(List<Bytes> command) {
        if (command.getFirst().isWord("SELECT")) {
            // Every request starts in database 0, so swap the other database in to compare its keys too.
            return args("SWAPDB", "0", command.getLast().toString());
        }
        // Binary arguments must go in the path, whose length is limited. Beyond that limit, convert them to text.
        return RestSubject.canCarry(command)
                ? command
                : command.stream().map(word -> Bytes.of(word.toString())).toList();
    }

    /**
     * Converts a RESP reply to the expected REST reply. Two errors use Upstash's text, because its clients match it.
     */
    private static RespValue withUpstashErrors(RespValue reply) {
        if (!(reply instanceof RespValue.Failure failure)) {
            return reply;
        }
        if (failure.line().equals("ERR value is not an integer or out of range")) {
            return new RespValue.Failure(Bytes.of("ERR value is not an int or out of range"));
        }
        Matcher unknown = UNKNOWN.matcher(failure.line());
        return unknown.lookingAt()
                ? new RespValue.Failure(Bytes.of("ERR Command is not available: '" + unknown.group(1)
                        + "'. See docs/reference/commands.md of Meridian for details"))
                : reply;
    }

    /** Returns the lines of one of the engine's command tables. */
    private static Stream<String> table(String name, String comment) throws IOException {
        try (InputStream file = Objects.requireNonNull(Differential.class.getResourceAsStream(name))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith(comment));
        }
    }

    private static List<Bytes> args(String... args) {
        return Stream.of(args).map(Bytes::of).toList();
    }

    /** Wraps a subject, adapting its commands to what REST supports and rewording its replies. */
    private record Adapted(
            Subject subject, UnaryOperator<List<Bytes>> adaptCommand, UnaryOperator<RespValue> adaptReply)
            implements Subject {
        @Override
        public String name() {
            return subject.name();
        }

        @Override
        public List<RespValue> send(List<List<Bytes>> commands) {
            List<List<Bytes>> adapted = commands.stream().map(adaptCommand).toList();
            return subject.send(adapted).stream().map(adaptReply).toList();
        }

        @Override
        public void close() {
            subject.close();
        }
    }
}
