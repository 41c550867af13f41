// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.Entries.apply;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Provenance;
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.script.ScriptBudget;
import io.meridian.engine.testing.Batches;
import io.meridian.engine.topic.admin.AdminOperations.DeleteTopic;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A transfer between two keys, with expensive commands between its debit and its credit, is never half applied. */
final class AllOrNothingTest {
    private static final int LARGE_BYTES = (8 << 20) - 1024;
    private static final Section FREE_MEMORY = new Section.Budget(1 << 20);
    private static final Section FEW_STEPS = new Section.ScriptLimit(0, ScriptBudget.SCRIPT_STEPS_MIN, false);

    private GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2, FeatureLevels.LEVEL_4);
    private final EntryWriter writer = new EntryWriter();
    private long sequence;

    @BeforeEach
    void fill() {
        run("MSET from 100 to 0");
        // One long element costs as many work units as 131,000 short ones, but no time.
        String large = "x".repeat(LARGE_BYTES);
        run("RPUSH list " + large);
        run("ZADD zset 1 " + large);
        run("SET string " + large);
    }

    private Reply run(String line, Section... sections) {
        CommandBatch batch = new CommandBatch(1, ++sequence);
        Batches.write(batch, 0, 0, Args.of(line.split(" ")));
        return run(batch, sections);
    }

    private Reply run(CommandBatch batch, Section... sections) {
        writer.begin(1, 1);
        List.of(sections).forEach(writer::add);
        writer.add(batch);
        return apply(state, writer.finish()).getFirst();
    }

    private Reply exec(List<String> lines, Section... sections) {
        List<Transaction.Step> steps = new ArrayList<>();
        lines.forEach(line -> steps.add(new Transaction.Queued(0, Args.of(line.split(" ")))));
        CommandBatch batch = new CommandBatch(1, ++sequence);
        batch.transaction(0, new Transaction(List.of(), steps), false);
        return run(batch, sections);
    }

    private Reply transferAround(List<String> between, Section... sections) {
        List<String> lines = new ArrayList<>(List.of("DECRBY from 100"));
        lines.addAll(between);
        lines.add("INCRBY to 100");
        return exec(lines, sections);
    }

    private void assertRefused(Reply reply) {
        assertThat(reply).asString().contains("EXECABORT");
        assertUnchanged();
    }

    private void assertUnchanged() {
        assertThat(List.of(run("INCRBY from 0"), run("INCRBY to 0"))).containsExactly(Reply.Int.of(100), Reply.ZERO);
    }

    private List<Reply> assertTransferred(Reply reply) {
        assertThat(List.of(run("INCRBY from 0"), run("INCRBY to 0"))).containsExactly(Reply.ZERO, Reply.Int.of(100));
        return ((Reply.Array) reply).items();
    }

    @Test
    void slowReadsRefuseTheWrites() {
        assertRefused(transferAround(Collections.nCopies(600, "ZINTERCARD 1 zset")));
    }

    @Test
    void aValueIsNotDeletedIfItsReplyIsDropped() {
        List<String> lines = new ArrayList<>(Collections.nCopies(9, "GET string"));
        lines.add("DEL string");

        assertRefused(transferAround(lines));
        assertThat(run("DEL string")).isEqualTo(Reply.ONE);
    }

    @Test
    void slowWritesAreRefusedWhole() {
        assertRefused(transferAround(Collections.nCopies(600, "COPY list made REPLACE")));
    }

    @Test
    @Tag("long")
    void slowStoresOfARangeAreRefusedWhole() {
        assertRefused(transferAround(Collections.nCopies(600, "ZRANGESTORE made zset 0 -1")));
    }

    @Test
    @Tag("long")
    void lookupsInEverySourceCountToo() {
        assertRefused(transferAround(Collections.nCopies(100, "ZINTERSTORE made 10" + " zset".repeat(10))));
    }

    @Test
    void slowWritesWithinTheLimitRun() {
        List<String> lines = Collections.nCopies(200, "COPY list made REPLACE");

        assertThat(assertTransferred(transferAround(lines)).subList(1, 201)).containsOnly(Reply.ONE);
    }

    @Test
    void aScriptThatReachesItsStepLimitRefusesItsTransaction() {
        assertRefused(transferAround(List.of("EVAL while\ttrue\tdo\tend 0"), FEW_STEPS));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            while true do end                                                | too many instructions
            local s = string.rep('x', 1e8)                                   | too much memory
            for i = 1, 9 do redis.call('copy', 'list', i) end                | OOM
            for i = 1, 9 do redis.pcall('copy', 'list', i) end               | OOM
            for i = 1, 9 do pcall(redis.call, 'copy', 'list', i) end         | OOM
            """)
    void aScriptOrFunctionThatReachesALimitIsUndone(String middle, String error) {
        String body =
                ("redis.call('decrby', 'from', 100) " + middle + " redis.call('incrby', 'to', 100)").replace(' ', '\t');
        run("FUNCTION LOAD #!lua\tname=bank\nredis.register_function('transfer',function()" + body + "end)");
        Section limit = error.contains("instructions") ? FEW_STEPS : FREE_MEMORY;

        for (String line : List.of("EVAL " + body + " 0", "FCALL transfer 0")) {
            assertThat(run(line, limit)).asString().contains(error);
            assertUnchanged();
            assertThat(exec(List.of(line), limit)).asString().contains(error).doesNotContain("EXECABORT");
            assertUnchanged();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ZRANDMEMBER zset -100000000",
                "SETRANGE string 67108864 x",
                "SORT numbers STORE sorted",
                "SORT_RO numbers LIMIT 0 1",
                "JSON.GET json $[?(@=~\"x{1,5000}\")]"
            })
    @Tag("long")
    void aSizeLimitThatRedisLacksUndoesTheWritesBeforeIt(String line) {
        run("RPUSH numbers" + " 1".repeat(300_000));
        run("JSON.SET json $ [\"x\"]");
        String call = "redis.pcall('" + line.replace(" ", "','") + "')";

        assertRefused(transferAround(List.of(line)));
        assertThat(run("EVAL redis.call('decrby','from',100)" + call + " 0")).isInstanceOf(Reply.Failure.class);
        assertUnchanged();
    }

    private Reply replayDebitWith(Args other) {
        CommandBatch batch = new CommandBatch(1, ++sequence);
        batch.provenance(new Provenance(Provenance.NONE, Provenance.NONE, null, Provenance.restoreStampOf(0, 0)));
        Transaction.Step debit = new Transaction.Queued(0, Args.of("DECRBY", "from", "100"));
        batch.transaction(0, new Transaction(List.of(), List.of(debit, new Transaction.Queued(0, other))), false);
        return run(batch);
    }

    @Test
    void aLostTransactionIsRolledBackIfAClientsWriteFailsButNotIfAnAddedOneDoes() {
        assertRefused(replayDebitWith(Args.of("INCR", "list")));

        Reply reply = replayDebitWith(TopicCommands.lineOf(new DeleteTopic(Topic.Ref.of("gone")), TopicLimits.DEFAULT));

        assertThat(((Reply.Array) reply).items()).startsWith(Reply.ZERO).last().isInstanceOf(Reply.Failure.class);
    }

    @Test
    void aCommandThatExceedsItsOwnLimitRefusesItsTransaction() {
        run("JSON.SET json $ [[" + "0,".repeat(999) + "0]]");

        assertRefused(transferAround(List.of("JSON.NUMINCRBY json $[" + "0,".repeat(20_000) + "0][*] 1")));
    }

    @Test
    void otherErrorsUndoNothingAsInRedis() {
        assertTransferred(transferAround(List.of("INCR list", "EVAL return\tredis.error_reply('OOM\tmine') 0")));
        assertThat(run("EVAL redis.call('incr','to');error('mine') 0")).isInstanceOf(Reply.Failure.class);
        assertThat(run("INCRBY to 0")).isEqualTo(Reply.Int.of(101));
    }

    @Test
    void belowLevelFourAScriptKeepsItsWrites() {
        state = GroupState.initialized(AllCommands.TABLE, 1, 2, FeatureLevels.LEVEL_3);

        run("EVAL redis.call('incr','to')while\ttrue\tdo\tend 0", FEW_STEPS);

        assertThat(run("INCRBY to 0")).isEqualTo(Reply.ONE);
    }

    @Test
    void aStoredRangeThatDoesNotFitRefusesItsTransaction() {
        List<String> lines = IntStream.range(0, 5)
                .mapToObj("ZRANGESTORE made%d zset 0 -1"::formatted)
                .toList();

        assertRefused(transferAround(lines, FREE_MEMORY));
    }

    @Test
    void replacedKeysThatTheRollbackKeepsCountAsMemory() {
        List<String> lines = IntStream.range(0, 15)
                .mapToObj("COPY list made%d REPLACE"::formatted)
                .toList();
        lines.forEach(this::run);

        assertRefused(transferAround(lines, FREE_MEMORY));
        assertTransferred(transferAround(lines.subList(0, 10), FREE_MEMORY));
    }

    @Test
    void manySlowScriptsNeitherStallTheGroupNorApplyAPart() {
        String script = "EVAL redis.call('copy','list','made','replace') 0";

        assertRefused(transferAround(Collections.nCopies(10_000, script)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "COPY list made%d",
                "ZUNIONSTORE made%d 1 zset",
                "BITOP NOT made%d string",
                "SETRANGE made%d 8388608 x",
                "SETBIT made%d 67108864 1"
            })
    @Tag("long")
    void writesThatOutgrowTheMemoryAreRefusedWhole(String line) {
        List<String> lines =
                List.of(1, 2, 3, 4, 5).stream().map(line::formatted).toList();

        assertRefused(transferAround(lines, FREE_MEMORY));
        assertThat(assertTransferred(transferAround(lines.subList(0, 3), FREE_MEMORY)))
                .noneMatch(Reply.Failure.class::isInstance);
    }

    @Test
    void memoryThatTheTransactionFreesIsUsedAgain() {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            lines.addAll(List.of("COPY list made" + i, "DEL made" + i, "COPY list same REPLACE"));
        }

        assertThat(assertTransferred(transferAround(lines, FREE_MEMORY))).noneMatch(Reply.Failure.class::isInstance);
    }

    @Test
    void aFirstWriteThatDoesNotFitRefusesTheOthers() {
        String large = "BITFIELD made SET u8 400000000 1";

        assertRefused(exec(List.of(large, "DECRBY from 100"), FREE_MEMORY));
        assertThat(exec(List.of(large), FREE_MEMORY)).isEqualTo(new Reply.Array(List.of(Errors.OUT_OF_MEMORY)));
    }

    @Test
    @Tag("long")
    void messagesThatDoNotFitRefuseTheirTransaction() {
        assertRefused(transferAround(Collections.nCopies(9, "PUBLISH channel " + "x".repeat(LARGE_BYTES))));
    }
}
