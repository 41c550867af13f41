// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.script.ScriptCommands;
import io.meridian.engine.testing.Batches;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * With little or no free memory, a script or transaction is either rejected before its first write or runs to
 * completion.
 */
final class OverdraftTest {
    private static final String FINISH = "redis.call('LPOP', 'active') redis.call('HSET', 'results', 'job', ARGV[1])"
            + " redis.call('XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', 's', '>') redis.call('JSON.SET', 'j', '$', '[1]')"
            + " redis.call('COPY', 'results', 'copy') return redis.call('RPUSH', 'done', 'job')";
    private static final String RESULT = "r".repeat(1_000_000);
    private static final String ADD = "return redis.call('RPUSH', 'done', 'job')";
    private static final Reply ABORTED = Errors.execAborted(Errors.OUT_OF_MEMORY.line());

    /** The memory sections that a leader writes into an entry. */
    enum Memory {
        NODE_FULL(new Section.Budget(0)),
        DATABASE_FULL(new Section.Budget(1L << 30), new Section.DatabaseBudget(0, 0, 0)),
        NODE_NEARLY_FULL(new Section.Budget(1_000)),
        EVICTING(new Section.Budget(0), new Section.DatabaseBudget(0, 1_000, 1_000), new Section.Evicting(0)),
        NODE_OVERDRAWN(new Section.Budget(0), new Section.Overdrawn(Section.Overdrawn.ALL)),
        DATABASE_OVERDRAWN(new Section.Budget(1L << 30), new Section.DatabaseBudget(0, 0, 0), new Section.Overdrawn(0)),
        NODE_IN_RESERVE(
                new Section.Budget(0),
                new Section.Overdrawn(Section.Overdrawn.ALL),
                new Section.Reserve(Section.Overdrawn.ALL)),
        DATABASE_IN_RESERVE(
                new Section.Budget(1L << 30),
                new Section.DatabaseBudget(0, 0, 0),
                new Section.Overdrawn(0),
                new Section.Reserve(0)),
        FREE(new Section.Budget(1L << 30));

        @SuppressWarnings("ImmutableEnumChecker") // The lists are immutable and hold records.
        final List<Section> sections;

        Memory(Section... sections) {
            this.sections = List.of(sections);
        }
    }

    private GroupState state;
    private int sequence;

    OverdraftTest() {
        state = begin(FeatureLevels.LEVEL_2);
    }

    private GroupState begin(int level) {
        state = GroupState.initialized(AllCommands.TABLE, 1, 2, level);
        var _ = run(Memory.FREE, "RPUSH", "active", "job");
        var _ = run(Memory.FREE, "XGROUP", "CREATE", "s", "g", "0", "MKSTREAM");
        return state;
    }

    private List<Reply> apply(Memory memory, CommandBatch batch) {
        EntryWriter writer = new EntryWriter();
        writer.begin(sequence, sequence);
        memory.sections.forEach(writer::add);
        writer.add(batch);
        return Entries.apply(state, writer.finish());
    }

    private List<Reply> pipeline(Memory memory, List<Args> lines) {
        CommandBatch batch = new CommandBatch(1, ++sequence);
        lines.forEach(line -> Batches.write(batch, 0, 0, line));
        return apply(memory, batch);
    }

    private Reply run(Memory memory, String... line) {
        return pipeline(memory, List.of(Args.of(line))).getLast();
    }

    private Reply exec(Memory memory, Args... lines) {
        CommandBatch batch = new CommandBatch(1, ++sequence);
        List<Transaction.Step> steps = Arrays.stream(lines)
                .<Transaction.Step>map(line -> new Transaction.Queued(0, line))
                .toList();
        batch.transaction(0, new Transaction(List.of(), steps), false);
        return apply(memory, batch).getLast();
    }

    private boolean exists(String key) {
        return state.view(0, 0, sequence, 0).exists(Bytes.of(key));
    }

    private static void assertOutOfMemory(Reply reply) {
        assertThat(reply)
                .isInstanceOfSatisfying(
                        Reply.Failure.class,
                        failure -> assertThat(failure.line()).startsWith(Errors.OUT_OF_MEMORY.line()));
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE_FULL", "DATABASE_FULL", "NODE_NEARLY_FULL", "EVICTING"})
    void aScriptThatHasWrittenRunsToCompletion(Memory memory) {
        assertThat(run(memory, "EVAL", FINISH, "0", RESULT)).isEqualTo(Reply.ONE);
        assertThat(exists("active")).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE_FULL", "DATABASE_FULL", "NODE_NEARLY_FULL", "EVICTING", "NODE_OVERDRAWN"})
    void atLevelOneAScriptStillStopsHalfway(Memory memory) {
        var _ = begin(FeatureLevels.BASE);

        assertOutOfMemory(run(memory, "EVAL", FINISH, "0", RESULT));
        assertThat(exists("active") || exists("done")).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE_OVERDRAWN", "DATABASE_OVERDRAWN"})
    void farOverTheLimitOnlyRemovingScriptsMayWrite(Memory memory) {
        assertOutOfMemory(run(memory, "EVAL", FINISH, "0", RESULT));
        assertOutOfMemory(run(memory, "EVAL", "#!lua flags=allow-oom\n" + FINISH, "0", RESULT));
        assertThat(exec(memory, Args.of("DEL", "active"), Args.of("EVAL", ADD, "0")))
                .isEqualTo(ABORTED);
        assertThat(exists("active")).isTrue();

        String unlock =
                "-- set by SET NX\n if redis.call('exists', 'active') then return redis.call('del', 'active') end";
        assertThat(run(memory, "EVAL", unlock, "0")).isEqualTo(Reply.ONE);
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE_OVERDRAWN", "DATABASE_OVERDRAWN"})
    void farOverTheLimitAScriptWithAComputedCommandIsRejectedBeforeItsFirstWrite(Memory memory) {
        for (String call :
                List.of("redis.call(ARGV[1],", "redis.pcall('r' .. 'push',", "local run = redis.call run(ARGV[1],")) {
            String script = "redis.call('del', 'active') " + call + " 'q', string.rep('x', 100000))";

            assertOutOfMemory(run(memory, "EVAL", script, "0", "rpush"));
            assertThat(exists("active")).isTrue();
        }
    }

    /** A job queue's scripts for finishing and removing jobs contain commands that add data, but must still run. */
    @ParameterizedTest
    @EnumSource(names = {"NODE_IN_RESERVE", "DATABASE_IN_RESERVE"})
    void withinTheReserveAScriptWithShortArgumentsRuns(Memory memory) {
        assertOutOfMemory(run(memory, "EVAL", ADD, "0"));
        assertOutOfMemory(run(memory, "XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", ">"));

        assertOutOfMemory(run(memory, "EVAL", FINISH, "0", RESULT));
        assertThat(exists("active")).isTrue();

        assertThat(run(memory, "EVAL", FINISH, "0", "short")).isNotInstanceOf(Reply.Failure.class);
        assertThat(exists("done")).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE_FULL", "DATABASE_FULL"})
    void flagsDecideAsInRedis(Memory memory) {
        String library = "#!lua name=l\n local function add() " + ADD + " end"
                + " redis.register_function('plain', function() return redis.call('DEL', 'active') end)"
                + " redis.register_function{function_name='allowed', callback=add, flags={'allow-oom'}}"
                + " redis.register_function{function_name='reads', callback=function() return 1 end,"
                + " flags={'no-writes'}}";
        var _ = run(Memory.FREE, "FUNCTION", "LOAD", library);

        assertOutOfMemory(run(memory, "EVAL", ADD, "0"));
        assertOutOfMemory(run(memory, "EVAL", "#!lua\nreturn redis.call('DEL', 'active')", "0"));
        assertOutOfMemory(run(memory, "FCALL", "plain", "0"));
        assertThat(exec(memory, Args.of("DEL", "active"), Args.of("FCALL", "plain", "0")))
                .isEqualTo(ABORTED);
        assertThat(exists("active")).isTrue();

        assertThat(run(memory, "EVAL", "#!lua flags=no-writes\nreturn 1", "0")).isEqualTo(Reply.ONE);
        assertThat(run(memory, "FCALL", "reads", "0")).isEqualTo(Reply.ONE);
        assertThat(run(memory, "EVAL", "#!lua flags=allow-oom\n" + ADD, "0")).isEqualTo(Reply.ONE);
        assertThat(run(memory, "FCALL", "allowed", "0")).isEqualTo(Reply.Int.of(2));
    }

    @Test
    void atLevelOneScriptFlagsAreIgnored() {
        var _ = begin(FeatureLevels.BASE);

        assertOutOfMemory(run(Memory.NODE_FULL, "EVAL", "#!lua flags=allow-oom\n" + ADD, "0"));
        assertThat(run(Memory.NODE_FULL, "EVAL", "#!lua\nreturn redis.call('DEL', 'active')", "0"))
                .isEqualTo(Reply.ONE);
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE_NEARLY_FULL", "EVICTING"})
    void aTransactionRunsToCompletion(Memory memory) {
        Args[] lines = {Args.of("DEL", "active"), Args.of("SETRANGE", "a", "999999", "x"), Args.of("COPY", "a", "b")};

        assertThat(exec(memory, lines))
                .isEqualTo(new Reply.Array(List.of(Reply.ONE, Reply.Int.of(1_000_000), Reply.ONE)));

        var _ = begin(FeatureLevels.BASE);
        assertThat(exec(memory, lines))
                .isEqualTo(new Reply.Array(List.of(Reply.ONE, Errors.OUT_OF_MEMORY, Reply.ZERO)));
    }

    @Test
    void aFirstWriteThatDoesNotFitIsRefusedUnlessKeysCanBeEvicted() {
        String script = "return redis.call('SET', 'k', ('x'):rep(1000000))";

        assertOutOfMemory(run(Memory.NODE_NEARLY_FULL, "EVAL", script, "0"));
        assertThat(run(Memory.EVICTING, "EVAL", script, "0")).isEqualTo(Reply.OK);
    }

    @Test
    @Tag("long")
    void overwrittenDataDoesNotCountAsGrowth() {
        String script = "redis.call('DEL', 'active') for i = 1, 2000 do redis.call('SET', 'k', ARGV[1]) end return 1";

        assertThat(run(Memory.NODE_FULL, "EVAL", script, "0", "v".repeat(100_000)))
                .isEqualTo(Reply.ONE);
    }

    @Test
    void aRunawayScriptIsStopped() {
        String script = "redis.call('DEL', 'active') for i = 1, 1e9 do redis.call('SET', i, ARGV[1]) end";

        assertOutOfMemory(run(Memory.NODE_FULL, "EVAL", script, "0", "v".repeat(100_000)));
        assertThat(state.memoryBytes()).isBetween(31L << 20, 33L << 20);
    }

    @Test
    void theScriptsOfOneEntryShareALimitAndNoneStopsHalfway() {
        String script = "redis.call('DEL', 'none') local n = redis.call('INCR', 'begun')"
                + " redis.call('SETRANGE', n, 100000, 'x') return redis.call('INCR', 'ended')";

        List<Reply> replies = pipeline(Memory.NODE_FULL, Collections.nCopies(1_000, Args.of("EVAL", script, "0")));

        long completed = replies.stream().filter(Reply.Int.class::isInstance).count();
        assertThat(completed).isBetween(50L, 100L);
        assertThat(run(Memory.FREE, "INCRBY", "begun", "0")).isEqualTo(Reply.Int.of(completed));
        assertThat(state.memoryBytes()).isLessThan(9L << 20);
    }

    @ParameterizedTest
    @EnumSource
    void scriptsAreCached(Memory memory) throws Exception {
        String digest = HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-1").digest("return 1".getBytes(StandardCharsets.UTF_8)));

        assertThat(run(memory, "EVAL", "return 1", "0")).isEqualTo(Reply.ONE);
        assertThat(run(memory, "EVALSHA", digest, "0")).isEqualTo(Reply.ONE);
        assertThat(run(memory, "SCRIPT", "LOAD", "return 2")).isInstanceOf(Reply.Bulk.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"FREE", "DATABASE_FULL"})
    void cachedReadOnlyScriptsTakeLittleMemory(Memory memory) {
        for (int i = 0; i < 10; i++) {
            String text = "return " + i + " --" + "x".repeat(400_000);
            assertThat(run(memory, "MERIDIAN", "SCRIPT-CACHE", text)).isEqualTo(Reply.OK);
        }

        assertThat(state.memoryBytes()).isBetween(1L << 20, 5L << 19);
        String last = ScriptCommands.digestOf(Bytes.of("return 9 --" + "x".repeat(400_000)))
                .toString();
        assertThat(run(memory, "EVALSHA", last, "0")).isEqualTo(Reply.Int.of(9));
    }

    @Test
    void farOverTheLimitTheScriptCacheStaysSmall() {
        for (int i = 0; i < 10; i++) {
            String text = "return " + i + " --" + "x".repeat(400_000);
            assertThat(run(Memory.NODE_OVERDRAWN, "EVAL", text, "0")).isEqualTo(Reply.Int.of(i));
        }

        assertThat(state.memoryBytes()).isLessThan(1L << 20);
    }
}
