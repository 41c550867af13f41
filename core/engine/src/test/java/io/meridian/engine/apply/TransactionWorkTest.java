// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.catalog.CatalogCommands;
import io.meridian.engine.script.ScriptBudget;
import io.meridian.engine.testing.Batches;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The step limit of a created database bounds its transactions. */
final class TransactionWorkTest {
    private static final int CONFIGURED = 0;
    private static final int CREATED = DatabaseIds.CONFIGURED_MAX + 2;

    /** Each LREM of the list is charged this many work units, but finds its element at once. */
    private static final int ELEMENTS = 10_000;

    private static final String RPUSH = "RPUSH l" + " x".repeat(ELEMENTS);
    private static final String LREM = "LREM l 1 x";

    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2, FeatureLevels.LEVEL_3);
    private long sequence;
    private long stepLimit = ScriptBudget.CREATED_SCRIPT_STEPS;

    @BeforeEach
    void createDatabase() {
        DatabaseCopy copy =
                new DatabaseCopy(Bytes.of("uuid"), 1, 1, 1 << 30, 0, List.of(AclUsers.DEFAULT), Bytes.of("record"));
        var _ = run(OpenDatabases.SYSTEM_ID, CatalogCommands.openLine(CREATED, copy));
    }

    private static Args args(String line) {
        return Args.of(line.split(" "));
    }

    private Reply run(int database, Args line) {
        CommandBatch batch = new CommandBatch(1, ++sequence);
        Batches.write(batch, database, 0, line);
        return apply(database, batch);
    }

    private Reply exec(int database, List<Args> lines) {
        CommandBatch batch = new CommandBatch(1, ++sequence);
        List<Transaction.Step> steps = lines.stream()
                .<Transaction.Step>map(line -> new Transaction.Queued(0, line))
                .toList();
        batch.transaction(database, new Transaction(List.of(), steps), false);
        return apply(database, batch);
    }

    private Reply apply(int database, CommandBatch batch) {
        EntryWriter writer = new EntryWriter();
        writer.begin(1, 1);
        writer.add(new Section.ScriptLimit(database, stepLimit, false));
        writer.add(batch);
        return Entries.apply(state, writer.finish()).getFirst();
    }

    private static List<Args> repeated(String first, int times, String line) {
        List<Args> lines = new ArrayList<>(List.of(args(first)));
        lines.addAll(Collections.nCopies(times, args(line)));
        return lines;
    }

    private static List<Reply> itemsOf(Reply reply) {
        assertThat(reply).isInstanceOf(Reply.Array.class);
        return ((Reply.Array) reply).items();
    }

    private void fillSets() {
        String fill = "for i = 1, 10000 do redis.call('sadd', 's', i) redis.call('zadd', 'z', i, i) end";
        assertThat(run(CREATED, Args.of("EVAL", fill, "0"))).isEqualTo(Reply.NIL);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SUNIONSTORE to s none",
                "SINTERSTORE to s s",
                "SDIFFSTORE to s none",
                "ZUNIONSTORE to 2 z s",
                "ZINTERSTORE to 2 z s",
                "ZDIFFSTORE to 2 z none",
                "SORT s STORE to",
                "COPY z to REPLACE",
                "BITOP NOT to b",
                "PFMERGE to h1 h2 h3 h4",
                "LINSERT l BEFORE x y",
                LREM
            })
    @Tag("long")
    void aTransactionOfManyExpensiveWritesIsDiscardedWhole(String line) {
        fillSets();
        var _ = run(CREATED, args(RPUSH));
        var _ = run(CREATED, args("SETRANGE b 640000 x"));

        Reply reply = exec(CREATED, repeated("INCR n", 1_000, line));

        assertThat(reply).isInstanceOf(Reply.Failure.class).asString().contains("EXECABORT", "step limit");
        assertThat(run(CREATED, args("INCR n"))).isEqualTo(Reply.ONE);
    }

    @Test
    void theEstimateFollowsTheTransactionsOwnResultsAndTheSmallestSetOfAnIntersection() {
        fillSets();

        assertThat(exec(CREATED, repeated("COPY s copy", 1_000, "SUNIONSTORE to copy")))
                .isInstanceOf(Reply.Failure.class);
        assertThat(itemsOf(exec(CREATED, repeated("SADD few 1", 1_000, "SINTERSTORE to s few"))))
                .containsOnly(Reply.ONE);
    }

    @Test
    void theLimitFollowsTheStepLimit() {
        var _ = run(CREATED, args(RPUSH));

        assertThat(exec(CREATED, repeated("INCR n", 252, LREM))).isInstanceOf(Reply.Failure.class);
        assertThat(itemsOf(exec(CREATED, repeated("INCR n", 250, LREM)))).containsOnly(Reply.ONE);
        stepLimit *= 10;
        assertThat(itemsOf(exec(CREATED, repeated("INCR m", 2_000, LREM)))).containsOnly(Reply.ONE);
    }

    @Test
    void oneCommandOfAnySizeDoesNotCount() {
        Args merge = args("PFMERGE to" + " h".repeat(11_000));

        assertThat(itemsOf(exec(CREATED, List.of(merge, args("INCR n"))))).containsExactly(Reply.OK, Reply.ONE);
    }

    @Test
    void anAdmittedTransactionRunsAllItsWritesEvenIfTheEstimateWasTooLow() {
        List<Reply> replies = itemsOf(exec(CREATED, repeated(RPUSH, 2_000, LREM)));

        assertThat(replies.subList(1, 2_001)).containsOnly(Reply.ONE);
    }

    @Test
    void aRunawayScriptEndsTheScriptsOfItsTransaction() {
        List<Args> lines = Stream.of("while true do end", "return 1")
                .map(script -> Args.of("EVAL", script, "0"))
                .toList();

        assertThat(itemsOf(exec(CREATED, lines))).endsWith(ScriptBudget.SPENT);
        assertThat(itemsOf(exec(CONFIGURED, lines))).endsWith(Reply.ONE);
    }

    @Test
    void aConfiguredDatabaseRunsAllItsWritesWhateverItsStepLimit() {
        var _ = run(CONFIGURED, args(RPUSH));

        assertThat(itemsOf(exec(CONFIGURED, repeated("INCR n", 2_000, LREM)))).containsOnly(Reply.ONE);
    }
}
