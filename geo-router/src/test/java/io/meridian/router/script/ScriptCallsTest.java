// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.script.ScriptCommands;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.router.Routers;
import io.meridian.router.stats.CommandStats;
import io.meridian.router.testing.PushRecordingNode;
import io.meridian.router.testing.PushRecordingNode.Client;
import io.meridian.testkit.Await;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A script's calls are visible to client tracking, MONITOR, command statistics and the ACL log on its client's node.
 */
final class ScriptCallsTest {
    private static final String GET_A = "return(redis.call('GET','a'))";
    private static final String DIGEST =
            ScriptCommands.digestOf(Bytes.of(GET_A)).toString();
    private static final Reply ALL = new Reply.Push(List.of(Reply.Bulk.of("invalidate"), Reply.NIL));

    private final PushRecordingNode node = new PushRecordingNode();
    private final Client writer = node.client();

    private static Reply invalidates(String key) {
        return new Reply.Push(List.of(Reply.Bulk.of("invalidate"), new Reply.Array(List.of(Reply.Bulk.of(key)))));
    }

    /** Sends a command that may run on a long-read thread, and returns its reply. */
    private Reply await(Client client, String line) {
        int before = client.seen.size();
        client.begin(line);
        runUntil(() -> client.seen.size() > before);
        return client.seen.get(before);
    }

    private void runUntil(BooleanSupplier isDone) {
        Await.until("the script's thread", () -> {
            node.time.settle();
            return isDone.getAsBoolean();
        });
    }

    private CommandStats.Counts counts(String command) {
        return node.router
                .counters()
                .commandStats()
                .of(AllCommands.TABLE.named(command).orElseThrow().spec());
    }

    private static List<String> shownTo(Client monitor) {
        return monitor.take().stream()
                .map(line -> ((Reply.Status) line).text())
                .map(line -> line.substring(line.indexOf('[')).replaceFirst(" [^]]*:\\d+]", " client]"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"EVAL", "EVAL_RO"})
    void onlyTheKeysThatAScriptReadsAreTracked(String eval) {
        Client client = node.tracking("ON");
        await(client, eval + " " + GET_A + " 1 declared");

        writer.send("SET declared 1");
        writer.send("SET a 1");
        writer.send("SET a 2");

        assertThat(client.take()).containsExactly(Reply.NIL, invalidates("a"));
    }

    @Test
    void functionsKeysAreTrackedInATransactionOnAnotherNumberedDatabase() {
        writer.send("FUNCTION LOAD #!lua\tname=l\nredis.register_function('f',function()redis.call('SELECT',3)" + GET_A
                + "end)");
        Client client = node.tracking("ON OPTIN");
        client.send("FCALL f 0");
        writer.send("SELECT 3");
        writer.send("SET a 1");
        assertThat(client.take()).containsExactly(Reply.NIL);

        client.send("CLIENT CACHING YES");
        client.send("MULTI");
        client.send("FCALL f 0");
        assertThat(client.send("EXEC")).isEqualTo(new Reply.Array(List.of(Reply.Bulk.of("1"))));
        writer.send("SET a 2");

        assertThat(client.seen).endsWith(invalidates("a"));
    }

    /** Both are in one entry, so the key changes before the client's node knows that the script has read it. */
    @Test
    void aChangeBetweenTheReadAndTheReplyIsNotMissed() {
        Client client = node.tracking("ON");
        client.begin("EVAL " + GET_A + " 0");

        client.onSameLoop().send("SET a 1");

        assertThat(client.take()).containsExactly(Reply.NIL, invalidates("a"));
    }

    @Test
    void withNoLoopAScriptsOwnWriteInvalidatesNothing() {
        Client client = node.tracking("ON NOLOOP");

        client.send("EVAL redis.call('GET','a')return(redis.call('INCR','a')) 0");
        assertThat(client.take()).containsExactly(Reply.ONE);

        writer.send("DEL a");
        assertThat(client.take()).containsExactly(invalidates("a"));
    }

    @Test
    void tooManyKeysInvalidateEverything() {
        Client client = node.tracking("ON");

        client.send("EVAL for\ti=1,20000\tdo\tredis.call('GET',i)end\treturn(1) 0");

        assertThat(client.take()).containsExactly(Reply.ONE, ALL);
    }

    @Test
    void changesAreRecordedOnlyWhileAScriptMayBeInFlight() {
        node.tracking("ON").send("EVAL " + GET_A + " 0");

        writer.send("SET other 1");

        assertThat(Routers.interests(node.router).wantsAll(0)).isFalse();
    }

    @Test
    void monitorSeesAScriptsCommandsAfterTheScript() {
        Client monitor = node.client();
        monitor.send("MONITOR");
        monitor.take();

        writer.send("EVAL redis.call('SELECT',2)redis.call('set',KEYS[1],5) 1 k");
        writer.send("MULTI");
        await(writer, "EVAL_RO " + GET_A + " 0");
        writer.send("DEL k");
        writer.send("EXEC");

        assertThat(shownTo(monitor))
                .map(line -> line.contains("lua]") ? line : line.split("\"", -1)[1])
                .containsSubsequence(
                        "EVAL",
                        "[0 lua] \"SELECT\" \"2\"",
                        "[2 lua] \"set\" \"k\" \"5\"",
                        "EVAL_RO",
                        "[0 lua] \"GET\" \"a\"",
                        "DEL");
    }

    @Test
    void monitorSeesHowManyCommandsWereOmitted() {
        Client monitor = node.client();
        monitor.send("MONITOR");
        monitor.take();

        writer.send("EVAL for\ti=1,15\tdo\tredis.call('SET','k',('x'):rep(100000))end 0");

        assertThat(shownTo(monitor)).hasSize(12).endsWith("[0 lua] \"... (5 more commands)\"");
    }

    @Test
    void commandStatisticsCountWhatAScriptCalls() {
        Reply reply = writer.send("EVAL redis.call('SET','a','x')redis.pcall('SET')redis.call('INCR','a') 0");
        await(writer, "EVAL_RO " + GET_A + " 0");

        assertThat(reply).isInstanceOf(Reply.Failure.class);
        assertThat(counts("SET")).isEqualTo(new CommandStats.Counts(1, 0, 1, 0));
        assertThat(counts("INCR")).isEqualTo(new CommandStats.Counts(1, 0, 0, 1));
        assertThat(counts("GET").calls()).isOne();
        assertThat(counts("EVAL").failed()).isOne();

        node.router.counters().commandStats().reset();
        assertThat(counts("SET").isAny()).isFalse();
    }

    @Test
    void callersPermissionsApplyAndADenialIsLogged() {
        writer.send("ACL SETUSER bob on >pw +@all ~b*");
        Client bob = node.client();
        bob.send("AUTH bob pw");

        assertThat(bob.send("EVAL " + GET_A + " 0").toString()).contains("ACL failure in script");
        assertThat(writer.send("ACL LOG").toString()).contains("=lua", "=key", "=bob");
    }

    @Test
    void evalRoCachesItsScriptAgainAfterAFlush() {
        for (int round = 0; round < 2; round++) {
            assertThat(await(writer, "EVALSHA_RO " + DIGEST + " 0").toString()).contains("NOSCRIPT");
            await(writer, "EVAL_RO " + GET_A + " 0");

            assertThat(await(node.client(), "EVALSHA_RO " + DIGEST + " 0")).isEqualTo(Reply.NIL);
            long index = node.replica.appliedIndex();
            await(writer, "EVAL_RO " + GET_A + " 0");
            assertThat(node.replica.appliedIndex())
                    .as("a cached text costs no entry")
                    .isEqualTo(index);
            writer.send("SCRIPT FLUSH");
        }
    }

    @Test
    void pipelinedEvalshaWaitsUntilTheScriptIsCached() {
        writer.begin("EVAL_RO " + GET_A + " 0");
        Args evalsha = Args.of("EVALSHA_RO", DIGEST, "0");
        while (!writer.session.execute(evalsha, writer.seen::add)) {
            if (!writer.seen.isEmpty()) {
                node.time.pass(2);
            }
            runUntil(() -> writer.isResumed);
            writer.isResumed = false;
        }
        runUntil(() -> writer.seen.size() == 2);

        assertThat(writer.seen).containsExactly(Reply.NIL, Reply.NIL);
    }

    @Test
    void readersCauseABoundedNumberOfWrites() {
        for (int i = 0; i < 10; i++) {
            await(writer, "EVAL_RO return(" + i + ")--" + "x".repeat(300_000) + " 0");
        }

        assertThat(node.replica.appliedIndex()).isEqualTo(3);
    }

    /** A replica of the earlier version would not understand the report request. */
    @Test
    void noReportIsRequestedAtFeatureLevelOne() {
        node.replica.level(FeatureLevels.BASE, List.of());
        Client client = node.tracking("ON");

        await(client, "EVAL_RO " + GET_A + " 1 declared");
        writer.send("SET declared 1");

        assertThat(client.take()).containsExactly(Reply.NIL, invalidates("declared"));
        assertThat(counts("GET").isAny()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevels.BASE, FeatureLevels.LEVEL_2, FeatureLevels.LEVEL_3})
    void aScriptCarriesTheQueueQuotasOnlyFromLevelThree(int level) {
        AtomicBoolean wereRead = new AtomicBoolean();
        node.router.quotas().limitQueues(_ -> {
            wereRead.set(true);
            return QueueLimits.INITIAL;
        });
        node.replica.level(level, List.of());

        assertThat(await(writer, "EVAL " + GET_A + " 0")).isEqualTo(Reply.NIL);

        assertThat(wereRead.get()).isEqualTo(level == FeatureLevels.LEVEL_3);
    }
}
