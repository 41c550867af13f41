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
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.script.ScriptBudget;
import io.meridian.engine.testing.Batches;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A transfer between two keys, with expensive commands between its debit and its credit, is never half applied. */
final class TransactionRunTest {
    private static final int LARGE_BYTES = (8 << 20) - 1024;
    private static final Section FREE_MEMORY = new Section.Budget(1 << 20);

    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2, FeatureLevels.LEVEL_4);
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

    private Reply run(String line) {
        CommandBatch batch = new CommandBatch(1, ++sequence);
        Batches.write(batch, 0, 0, Args.of(line.split(" ")));
        return run(batch);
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
        assertThat(List.of(run("INCRBY from 0"), run("INCRBY to 0"))).containsExactly(Reply.Int.of(100), Reply.ZERO);
    }

    private List<Reply> assertTransferred(Reply reply) {
        assertThat(List.of(run("INCRBY from 0"), run("INCRBY to 0"))).containsExactly(Reply.ZERO, Reply.Int.of(100));
        return ((Reply.Array) reply).items();
    }

    @Test
    void slowReadsAreSkippedAndAllWritesRun() {
        List<Reply> replies = assertTransferred(transferAround(Collections.nCopies(600, "ZINTERCARD 1 zset")));

        assertThat(replies.get(1)).isEqualTo(Reply.ONE);
        assertThat(replies.get(600)).isEqualTo(Transaction.TOO_LONG);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "LREM list 0 y",
                "LINSERT list BEFORE y z",
                "COPY list made REPLACE",
                "SORT list ALPHA STORE made",
                "ZUNIONSTORE made 1 zset",
                "ZINTERSTORE made 1 zset",
                "ZDIFFSTORE made 1 zset",
                "ZRANGESTORE made zset 0 -1",
                "BITOP NOT made string"
            })
    void slowWritesAreRefusedBeforeTheFirstWrite(String line) {
        assertRefused(transferAround(Collections.nCopies(600, line)));
    }

    @Test
    void lookupsInEverySourceCountToo() {
        assertRefused(transferAround(Collections.nCopies(100, "ZINTERSTORE made 10" + " zset".repeat(10))));
    }

    @Test
    void keysThatTheTransactionFillsOrRenamesCountToo() {
        for (String first : List.of("RENAME list other", "COPY list other", "RPUSH other " + "x".repeat(LARGE_BYTES))) {
            List<String> lines = new ArrayList<>(List.of(first));
            lines.addAll(Collections.nCopies(600, "LREM other 0 y"));

            assertRefused(transferAround(lines));
        }
    }

    @Test
    void slowWritesWithinTheLimitRunAfterSlowReads() {
        List<String> lines = new ArrayList<>(Collections.nCopies(600, "ZINTERCARD 1 zset"));
        lines.addAll(Collections.nCopies(500, "COPY list made REPLACE"));

        assertThat(assertTransferred(transferAround(lines)).subList(601, 1101)).containsOnly(Reply.ONE);
    }

    @Test
    void scriptsRunAfterOneThatReachedTheStepLimit() {
        List<String> lines = new ArrayList<>(List.of("DECRBY from 100"));
        lines.addAll(Collections.nCopies(12, "EVAL while\ttrue\tdo\tend 0"));
        lines.add("EVAL redis.call('incrby','to',100) 0");

        assertTransferred(exec(lines, new Section.ScriptLimit(0, ScriptBudget.CREATED_SCRIPT_STEPS / 10, false)));
    }

    @Test
    void endlessScriptsNeitherStallTheGroupNorKeepOtherWritesFromRunning() {
        String script = "EVAL while\ttrue\tdo\tredis.call('copy','list','made','replace')end 0";

        List<Reply> replies = assertTransferred(transferAround(Collections.nCopies(10_000, script)));

        assertThat(replies.subList(20, 10_000)).containsOnly(Transaction.TOO_LONG);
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
    void writesThatOutgrowTheMemoryAreRefusedBeforeTheFirstWrite(String line) {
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
    void largeMessagesAreAllPublished() {
        List<String> lines = Collections.nCopies(9, "PUBLISH channel " + "x".repeat(LARGE_BYTES));

        assertThat(assertTransferred(transferAround(lines))).noneMatch(Reply.Failure.class::isInstance);
    }
}
