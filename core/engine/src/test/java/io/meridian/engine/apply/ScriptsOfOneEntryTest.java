// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.Entries.apply;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.lock.ReaderGate;
import io.meridian.engine.testing.Batches;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An entry may have a thousand scripts; together they must neither fill the memory nor take minutes. */
final class ScriptsOfOneEntryTest {
    private static final String BUSY =
            "BUSY the scripts before this one took too long: this was not run, send it again";

    private final Entries entries = new Entries();
    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2);
    private int sequence;

    private CommandBatch batch(int count, String... line) {
        CommandBatch batch = new CommandBatch(1, ++sequence);
        for (int i = 0; i < count; i++) {
            Batches.write(batch, 0, 0, Args.of(line));
        }
        return batch;
    }

    private Reply full(String... line) {
        return apply(state, entries.full(++sequence, batch(1, line))).getLast();
    }

    private void run(String line) {
        apply(state, entries.entry(++sequence, batch(1, line.split(" "))));
    }

    /** A rate limiter's script removes old calls, if there are any, and then adds a new one. */
    @Test
    void whileMemoryIsFullAScriptUsesOnlyWhatItFreed() {
        run("SET old " + "x".repeat(10_000));
        String script = "redis.call('DEL', KEYS[1]) return redis.call('SET', KEYS[2], string.rep('x', ARGV[1]))";
        long before = state.memoryBytes();

        for (int i = 0; i < 100; i++) {
            assertThat(full("EVAL", script, "2", "none", "k" + i, "1000"))
                    .asString()
                    .contains("OOM command not allowed");
        }
        assertThat(state.memoryBytes()).isEqualTo(before);

        assertThat(full("EVAL", script, "2", "old", "new", "9000")).isEqualTo(Reply.OK);
        assertThat(state.memoryBytes()).isLessThan(before);
    }

    @Test
    void whileMemoryIsFullAnAcquiredLockStillGetsItsExpiry() {
        run("SET old " + "x".repeat(100));
        String script =
                "redis.call('DEL', 'old') redis.call('SET', 'lock', 'me') return redis.call('PEXPIRE', 'lock', 1000)";

        assertThat(full("EVAL", script, "0")).isEqualTo(Reply.ONE);
    }

    /** Messages are released with the entry, and do not count as key memory. */
    @Test
    void whileMemoryIsFullARunningScriptMayStillPublish() {
        run("SET old x");
        String script = "redis.call('DEL', 'old') for i = 1, 500 do redis.call('PUBLISH', 'c', ARGV[1]) end return 1";

        assertThat(full("EVAL", script, "0", "x".repeat(1_000))).isEqualTo(Reply.ONE);
    }

    /** Reading eventually drains a stream, but each new consumer is stored permanently. */
    @Test
    void whileMemoryIsFullNoConsumerWithALongNameIsAdded() {
        run("XGROUP CREATE s g 0 MKSTREAM");
        run("XADD s 1-0 f v");
        String longName = "x".repeat(60_000);

        assertThat(full("XREADGROUP", "GROUP", "g", longName, "STREAMS", "s", ">"))
                .isEqualTo(Errors.OUT_OF_MEMORY);
        assertThat(full("XAUTOCLAIM", "s", "g", longName, "0", "0")).isEqualTo(Errors.OUT_OF_MEMORY);
        assertThat(full("XCLAIM", "s", "g", longName, "0", "1-0")).isEqualTo(Errors.OUT_OF_MEMORY);
        assertThat(full("XREADGROUP", "GROUP", "g", "worker", "STREAMS", "s", ">"))
                .isInstanceOf(Reply.Streams.class);
    }

    @Test
    @Tag("long")
    void runawayScriptsShareOneBudgetAndReadersRunInBetween() {
        AtomicInteger passes = new AtomicInteger();
        state.readers(new ReaderGate() {
            @Override
            public <T> T runShared(Supplier<T> work) {
                return work.get();
            }

            @Override
            public void admitWaiting() {
                passes.incrementAndGet();
            }
        });

        List<Reply> replies = apply(state, entries.entry(++sequence, batch(50, "EVAL", "while true do end", "0")));

        assertThat(replies)
                .filteredOn(reply -> reply.equals(new Reply.Failure(BUSY)))
                .hasSize(46);
        assertThat(passes).hasValue(49);
        // The budget resets with the next entry.
        assertThat(apply(state, entries.entry(++sequence, batch(1, "EVAL", "return 1", "0"))))
                .containsExactly(Reply.ONE);
    }

    @Test
    void numericArgumentsAndRepliesAreChargedPerDigit() {
        run("ZADD scores 5e-324 tiny 5 five");

        assertThat(steps("redis.call('EXISTS', 5e-324)")).isGreaterThan(1_000 + steps("redis.call('EXISTS', 500000)"));
        assertThat(steps("redis.call('ZCOUNT', 'scores', 0, '0.' .. ('3'):rep(900))"))
                .isGreaterThan(800 + steps("redis.call('ZCOUNT', 'scores', 0, 'inf' .. (''):rep(900))"));
        assertThat(steps("redis.call('ZSCORE', 'scores', 'tiny')"))
                .isGreaterThan(1_000 + steps("redis.call('ZSCORE', 'scores', 'five')"));
    }

    private long steps(String script) {
        apply(state, entries.entry(++sequence, batch(1, "EVAL", script, "0")));
        return state.keys().scriptWork().steps();
    }

    private static CommandBatch transaction(CommandBatch batch, Args... lines) {
        batch.transaction(
                0,
                new Transaction(
                        List.of(),
                        Arrays.stream(lines)
                                .<Transaction.Step>map(line -> new Transaction.Queued(0, line))
                                .toList()),
                false);
        return batch;
    }

    @Test
    @Tag("long")
    void otherClientsScriptsDoNotAbortATransactionHalfway() {
        run("RPUSH queue job");
        CommandBatch batch = transaction(
                batch(5, "EVAL", "while true do end", "0"),
                Args.of("LPOP", "queue"),
                Args.of("EVAL", "return redis.call('RPUSH', 'done', 'job')", "0"));

        List<Reply> replies = apply(state, entries.entry(++sequence, batch));

        assertThat(replies.getLast()).isEqualTo(new Reply.Failure(BUSY));
        assertThat(state.view(0, 0, 1000, 1).exists(Bytes.of("queue"))).isTrue();
    }

    @Test
    @Tag("long")
    void readOnlyScriptsUseTheSameBudget() {
        Args endless = Args.of("EVAL_RO", "while true do end", "0");
        CommandBatch batch =
                transaction(new CommandBatch(1, ++sequence), endless, endless, endless, endless, endless, endless);

        List<Reply> replies = apply(state, entries.entry(++sequence, batch));

        assertThat(((Reply.Array) replies.getFirst()).items())
                .endsWith(new Reply.Failure(BUSY), new Reply.Failure(BUSY));
    }

    @Test
    void longScriptsAreNotRecompiledRepeatedly() {
        CommandBatch calls = new CommandBatch(1, ++sequence);
        for (int i = 0; i < 5; i++) {
            String text = "if KEYS then return " + i + " end " + "f() ".repeat(30_000);
            List<Reply> loaded = apply(state, entries.entry(++sequence, batch(1, "SCRIPT", "LOAD", text)));
            Bytes digest = ((Reply.Bulk) loaded.getFirst()).bytes();
            for (int call = 0; call < 3; call++) {
                Batches.write(calls, 0, 0, Args.of("EVALSHA", digest.toString(), "0"));
            }
        }

        List<Reply> replies = apply(state, entries.entry(++sequence, calls));

        assertThat(replies).startsWith(Reply.ZERO, Reply.ZERO, Reply.ZERO, Reply.ONE);
        assertThat(replies).endsWith(new Reply.Failure(BUSY), new Reply.Failure(BUSY), new Reply.Failure(BUSY));
    }

    /** Failures are not cached, so each attempt costs the same time. */
    @Test
    void aFailedCompilationIsChargedEveryTime() {
        String text = "f() ".repeat(30_000) + "=";

        List<Reply> replies = apply(state, entries.entry(++sequence, batch(20, "SCRIPT", "LOAD", text)));

        assertThat(replies.getFirst()).asString().contains("near '='");
        assertThat(replies.getLast()).isEqualTo(new Reply.Failure(BUSY));
    }

    /** They run on the leader's applier, like the entry's own scripts. */
    @Test
    @Tag("long")
    void piggybackedScriptsShareOneBudget() {
        Args endless = Args.of("EVAL_RO", "while true do end", "0");
        CommandBatch[] batches = new CommandBatch[3];
        for (int i = 0; i < batches.length; i++) {
            batches[i] = new CommandBatch(i + 10, 1);
            Batches.write(batches[i], 0, 0, Args.of("SET", "k", "v"));
            for (int n = 0; n < 3; n++) {
                batches[i].read(
                        0,
                        0,
                        ((Command.Read) AllCommands.TABLE.require(endless))
                                .parser()
                                .parse(endless));
            }
        }

        List<Reply> replies = apply(state, entries.entry(++sequence, batches), batches);

        assertThat(replies)
                .filteredOn(reply -> reply.toString().contains("too many instructions"))
                .hasSize(4);
        assertThat(replies)
                .filteredOn(reply -> reply.equals(new Reply.Failure(BUSY)))
                .hasSize(5);
    }
}
