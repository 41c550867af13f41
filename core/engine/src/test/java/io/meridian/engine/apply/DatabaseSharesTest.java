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
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each database has its own step limit, its own budget in an entry, and its own share of the retained replies. */
final class DatabaseSharesTest {
    private static final int NOISY = 0;
    private static final int NEIGHBOUR = 1;
    private static final Section DEFAULT_LIMIT =
            new Section.ScriptLimit(NOISY, ScriptBudget.CREATED_SCRIPT_STEPS, false);
    private static final String COUNT = "local n = 0 for i = 1, ARGV[1] do n = n + 1 end return n";

    private GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2, FeatureLevels.LEVEL_3);
    private final EntryWriter writer = new EntryWriter();
    private long sequence;
    private CommandBatch batch = new CommandBatch(1, ++sequence);

    private void add(int database, String... line) {
        Batches.write(batch, database, 0, Args.of(line));
    }

    private List<Reply> run(Section... sections) {
        CommandBatch full = batch;
        batch = new CommandBatch(1, ++sequence);
        return run(full, sections);
    }

    private List<Reply> run(CommandBatch writes, Section... sections) {
        writer.begin(1, 1);
        List.of(sections).forEach(writer::add);
        writer.add(writes);
        return apply(state, writer.finish());
    }

    @Test
    void aStepLimitAppliesToItsDatabaseAndItsEntry() {
        add(NOISY, "EVAL", COUNT, "0", "50000");
        add(NEIGHBOUR, "EVAL", COUNT, "0", "50000");

        List<Reply> replies = run(new Section.ScriptLimit(NOISY, 20_000, false));

        assertThat(replies.getFirst()).asString().contains("script ran too many instructions");
        assertThat(replies.getLast()).isEqualTo(Reply.Int.of(50_000));
        add(NOISY, "EVAL", COUNT, "0", "50000");
        assertThat(run()).containsExactly(Reply.Int.of(50_000));
    }

    @Test
    void tenRunawayScriptsExhaustOnlyTheirOwnDatabase() {
        for (int i = 0; i < 30; i++) {
            add(NOISY, "EVAL", "while true do end", "0");
        }
        add(NOISY, "INCR", "fast");
        add(NEIGHBOUR, "EVAL", "return 1", "0");

        List<Reply> replies = run(new Section.ScriptLimit(NOISY, 1_000_000, false));

        assertThat(replies.subList(0, 10)).doesNotContain(ScriptBudget.EXHAUSTED);
        assertThat(replies.subList(10, 30)).containsOnly(ScriptBudget.EXHAUSTED);
        assertThat(replies.subList(30, 32)).containsOnly(Reply.ONE);
    }

    @Test
    void aRunawayScriptAtTheDefaultLimitEndsOnlyItsDatabasesScriptsInTheEntry() {
        add(NOISY, "EVAL", "while true do end", "0");
        add(NOISY, "EVAL", "redis.call('set', 'k', 'x') while true do end", "0");
        add(NOISY, "SET", "k", "v", "NX");
        add(NEIGHBOUR, "EVAL", "return 1", "0");

        assertThat(run(DEFAULT_LIMIT)).endsWith(ScriptBudget.SPENT, Reply.OK, Reply.ONE);
        add(NOISY, "EVAL", "return 1", "0");
        assertThat(run(DEFAULT_LIMIT)).containsExactly(Reply.ONE);
    }

    @Test
    @Tag("long")
    void aFullEntryOfScriptsThatFinishIsNotRefused() {
        for (int i = 0; i < CommandBatch.COMMANDS_MAX.standard(); i++) {
            add(NOISY, "EVAL", COUNT, "0", "10000");
        }

        assertThat(run(DEFAULT_LIMIT)).containsOnly(Reply.Int.of(10_000));
    }

    @Test
    void aTransactionSkipsReadsAtTheStepLimitAndAppliesAllItsWrites() {
        add(NOISY, "EVAL", "for i = 1, 10000 do redis.call('set', i, i) end", "0");
        var _ = run();
        List<Transaction.Step> steps =
                new ArrayList<>(Collections.nCopies(400, new Transaction.Queued(0, Args.of("KEYS", "none*"))));
        steps.add(new Transaction.Queued(0, Args.of("INCR", "n")));
        batch.transaction(NOISY, new Transaction(List.of(), steps), false);

        List<Reply> replies = ((Reply.Array) run(DEFAULT_LIMIT).getFirst()).items();

        assertThat(replies.getFirst()).isInstanceOf(Reply.Array.class);
        assertThat(replies.get(399)).asString().contains("the reads before this one took too long");
        assertThat(replies.getLast()).isEqualTo(Reply.ONE);
    }

    @Test
    void uncompilableScriptsSpendOnlyTheirOwnDatabasesBudget() {
        String broken = "?" + " ".repeat(250_000);
        for (int i = 0; i < 9; i++) {
            add(NOISY, "EVAL", broken, "0");
        }
        add(NEIGHBOUR, "EVAL", "return 1", "0");

        assertThat(run()).endsWith(ScriptBudget.SPENT, Reply.ONE);
    }

    @Test
    void anOverdrawnDatabaseRunsOnlyFastCommands() {
        add(NOISY, "SADD", "s", "a");
        add(NOISY, "SUNIONSTORE", "u", "s");
        add(NOISY, "EVAL", "return 1", "0");
        add(NEIGHBOUR, "EVAL", "return 1", "0");

        assertThat(run(new Section.ScriptLimit(NOISY, 0, true)))
                .containsExactly(Reply.ONE, ScriptBudget.EXHAUSTED, ScriptBudget.EXHAUSTED, Reply.ONE);
    }

    @Test
    void aRetryGetsItsRepliesAlthoughANeighbourInTheBatchHadHugeOnes() {
        add(NOISY, "SET", "big", "x".repeat(100_000));
        add(NEIGHBOUR, "RPUSH", "jobs", "one", "two");
        var _ = run();
        add(NEIGHBOUR, "LPOP", "jobs");
        add(NOISY, "GETEX", "big");
        add(NEIGHBOUR, "LPOP", "jobs");
        CommandBatch sent = batch;
        var _ = run();

        assertThat(run(sent)).containsExactly(Reply.Bulk.of("one"), Errors.REPLY_NOT_KEPT, Reply.Bulk.of("two"));
    }

    @Test
    void fromLevel5ARetryGetsTheLargeJobsThatItHasPopped() {
        state = GroupState.initialized(AllCommands.TABLE, 1, 2, FeatureLevels.LEVEL_5);
        String job = "j".repeat(400_000);
        add(NOISY, "RPUSH", "jobs", job, job);
        add(NEIGHBOUR, "RPUSH", "jobs", job);
        var _ = run();
        add(NOISY, "LPOP", "jobs");
        add(NEIGHBOUR, "LPOP", "jobs");
        add(NOISY, "LPOP", "jobs");
        CommandBatch sent = batch;
        var _ = run();

        assertThat(run(sent)).map(Reply.Bulk.of(job)::equals).containsExactly(true, true, true);
    }

    @Test
    void aFloodOfRepliesDisplacesOnlyThoseOfItsOwnDatabase() {
        add(NOISY, "SET", "big", "x".repeat(60_000));
        var _ = run();
        add(NOISY, "GETEX", "big");
        add(NEIGHBOUR, "INCR", "n");
        CommandBatch oldest = batch;
        var _ = run();
        for (int i = 0; i < 200; i++) {
            add(NOISY, "GETEX", "big");
            var _ = run();
        }

        assertThat(state.recentReplies().bytes()).isLessThanOrEqualTo(DedupTable.ORIGIN_BYTES_MAX.standard());
        assertThat(run(oldest)).containsExactly(Errors.REPLY_NOT_KEPT, Reply.ONE);
    }

    /** Both formats are stored: one in the log, the other in snapshots. */
    @Test
    void storedFormatsDoNotChange() {
        writer.begin(1, 1);
        writer.add(new Section.ScriptLimit(300, 10_000, true));
        RetainedReplies retained = new RetainedReplies().begin(FeatureLevels.LEVEL_3);
        retained.add(300, Reply.OK);
        retained.add(300, Reply.ONE);
        retained.add(1, Reply.Bulk.of("x".repeat(100_000)));

        assertThat(HexFormat.of().formatHex(writer.finish().toArray())).endsWith("14ac02904e01");
        assertThat(HexFormat.of().formatHex(retained.finish()))
                .isEqualTo("ff" + "ac02" + "00000002" + "00000003" + "000302" + "01" + "00000001" + "00000000");
    }
}
