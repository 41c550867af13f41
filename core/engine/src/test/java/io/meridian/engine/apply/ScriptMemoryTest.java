// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.Entries.apply;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.testing.Allocated;
import io.meridian.engine.testing.Batches;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Scripts and function libraries count towards memory like keys. */
final class ScriptMemoryTest {
    private static final String COMMENT = " --" + "x".repeat(400_000);
    private static final String LIBRARY =
            "#!lua name=l\nredis.register_function('f', function() return 1 end)" + COMMENT;

    private final Entries entries = new Entries();
    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2);
    private int sequence;

    private CommandBatch batch(String... line) {
        CommandBatch batch = new CommandBatch(1, ++sequence);
        Batches.write(batch, 0, 0, Args.of(line));
        return batch;
    }

    private Reply run(String... line) {
        return apply(state, entries.entry(++sequence, batch(line))).getLast();
    }

    private Reply runFull(String... line) {
        return apply(state, entries.full(++sequence, batch(line))).getLast();
    }

    private Reply runWithBudget(long bytes, String... line) {
        return apply(state, entries.withBudget(bytes, ++sequence, batch(line))).getLast();
    }

    @Test
    void storedScriptsAreAccountedOnAllReplicas() throws IOException {
        var _ = run("EVAL", "return 1" + COMMENT, "0");
        var _ = run("SCRIPT", "LOAD", "return 2" + COMMENT);
        var _ = run("FUNCTION", "LOAD", LIBRARY);
        var _ = run("FUNCTION", "LOAD", "REPLACE", LIBRARY);
        var _ = run("EVAL", "return 1" + COMMENT, "0");

        assertThat(state.memoryBytes()).isBetween(3 * 400_000L, 3 * 440_000L);
        assertThat(SnapshotTest.load(SnapshotTest.save(state)).memoryBytes()).isEqualTo(state.memoryBytes());

        var _ = run("SCRIPT", "FLUSH");
        var _ = run("FUNCTION", "FLUSH");
        assertThat(state.memoryBytes()).isZero();
    }

    @Test
    void noNewScriptIsStoredWhileMemoryIsFull() {
        assertThat(run("EVAL", "return 'known'", "0")).isEqualTo(Reply.Bulk.of("known"));
        String known =
                ((Reply.Bulk) run("SCRIPT", "LOAD", "return 'loaded'")).bytes().toString();
        var _ = run("SET", "k", "v");
        long before = state.memoryBytes();

        assertThat(runFull("SCRIPT", "LOAD", "return 1")).isEqualTo(Errors.OUT_OF_MEMORY);
        assertThat(runFull("FUNCTION", "LOAD", LIBRARY)).isEqualTo(Errors.OUT_OF_MEMORY);
        assertThat(runFull("EVAL", "return 'new'", "0")).isEqualTo(Reply.Bulk.of("new"));
        assertThat(state.memoryBytes()).isEqualTo(before);

        // Known scripts stay cached, and scripts that free memory still run.
        assertThat(runFull("SCRIPT", "LOAD", "return 'known'")).isInstanceOf(Reply.Bulk.class);
        assertThat(runFull("EVALSHA", known, "0")).isEqualTo(Reply.Bulk.of("loaded"));
        assertThat(runFull("EVAL", "return redis.call('DEL', 'k')", "0")).isEqualTo(Reply.ONE);
        assertThat(state.memoryBytes()).isLessThan(before);
    }

    @Test
    void aScriptCannotExceedTheMemoryBudget() {
        assertThat(runWithBudget(300_000, "SCRIPT", "LOAD", "return 1" + COMMENT))
                .isEqualTo(Errors.OUT_OF_MEMORY);
        assertThat(runWithBudget(300_000, "FUNCTION", "LOAD", LIBRARY)).isEqualTo(Errors.OUT_OF_MEMORY);

        assertThat(runWithBudget(600_000, "SCRIPT", "LOAD", "return 1" + COMMENT))
                .isInstanceOf(Reply.Bulk.class);
        assertThat(runWithBudget(600_000, "FUNCTION", "LOAD", LIBRARY)).isInstanceOf(Reply.Bulk.class);
    }

    /** The group's lock is held while a snapshot starts. */
    @Test
    void startingASnapshotDoesNotCopyScripts() {
        // The first snapshot of a process loads classes, which allocates too.
        state.beginSnapshot().close();
        for (int i = 0; i < 5; i++) {
            var _ = run("SCRIPT", "LOAD", "return " + i + COMMENT);
        }

        assertThat(Allocated.during(() -> state.beginSnapshot().close())).isLessThan(400_000);
    }
}
