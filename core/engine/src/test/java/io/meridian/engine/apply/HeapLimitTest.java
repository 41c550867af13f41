// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Provenance;
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.memory.EntryBudget;
import io.meridian.engine.testing.Batches;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an entry holds in different ways counts against one limit, alike on each replica. */
class HeapLimitTest {
    private static final long LIMIT_BYTES = 8 << 20;
    private static final String LUA = "local held = string.rep('x', 5000000) ";
    private static final String GROW = "redis.call('SETRANGE', 'grown', 5000000, 'x') ";

    private final TopicReplicas group = new TopicReplicas(1, FeatureLevels.LEVEL_5);

    private List<Reply> apply(Consumer<CommandBatch> writes, Section... more) {
        CommandBatch batch = group.entries.batch();
        writes.accept(batch);
        EntryWriter writer = new EntryWriter();
        writer.begin(group.millis, 1);
        writer.add(new Section.HeapLimit(LIMIT_BYTES));
        Stream.of(more).forEach(writer::add);
        writer.add(batch);
        return group.apply(writer.finish());
    }

    private Reply eval(String script, Section... more) {
        return apply(batch -> Batches.write(batch, 0, 0, group.line("EVAL \"" + script + "return 1\" 0")), more)
                .getLast();
    }

    @Test
    void luaMemoryAndGrowthCountTogetherInEitherOrder() {
        assertThat(eval(GROW + LUA)).isEqualTo(EntryBudget.NO_HEAP);
        assertThat(eval(LUA + GROW).toString()).contains("needs more heap");
        group.run("EXISTS grown").is(Reply.ZERO);

        assertThat(eval(LUA)).isEqualTo(Reply.ONE);
        assertThat(eval(GROW)).isEqualTo(Reply.ONE);
    }

    @Test
    void valuesThatMayBeColdCount() {
        String each = "for i = 1, 10 do redis.call(%s) end ";
        assertThat(eval(each.formatted("'SETRANGE', 'k' .. i, 400000, 'x'"))).isEqualTo(Reply.ONE);
        String read = each.formatted("'GETRANGE', 'k' .. i, 0, 0");
        Section mayBeCold = new Section.LoadLimit(0, 64 << 20);

        assertThat(eval(LUA + read, mayBeCold).toString()).contains("needs more heap");
        assertThat(eval(read, mayBeCold)).isEqualTo(Reply.ONE);
        assertThat(eval(LUA + read)).isEqualTo(Reply.ONE);
    }

    @Test
    void theRepliesOfATransactionCountAndItIsRolledBack() {
        assertThat(eval(GROW)).isEqualTo(Reply.ONE);
        List<Transaction.Step> steps = Stream.of("SET marker 1", "GET grown", "SETRANGE grown 0 y", "GET grown")
                .<Transaction.Step>map(command -> new Transaction.Queued(0, group.line(command)))
                .toList();

        List<Reply> replies = apply(batch -> batch.transaction(0, new Transaction(List.of(), steps), false));

        assertThat(replies.getLast().toString()).contains("EXECABORT", "needs more heap");
        group.run("EXISTS marker").is(Reply.ZERO);
    }

    @Test
    void aReplyWithoutRoomIsRefusedBeforeItIsBuilt() {
        assertThat(eval(GROW)).isEqualTo(Reply.ONE);
        List<Transaction.Step> steps = Stream.of("SET marker 1", "DUMP grown", "DUMP grown")
                .<Transaction.Step>map(command -> new Transaction.Queued(0, group.line(command)))
                .toList();
        LongUnaryOperator allocatedBy = count -> {
            var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long before = threads.getCurrentThreadAllocatedBytes();
            Transaction transaction = new Transaction(List.of(), steps.subList(0, (int) count));
            Reply reply =
                    apply(batch -> batch.transaction(0, transaction, false)).getLast();
            assertThat(reply.equals(Errors.execAborted(EntryBudget.NO_HEAP.line())))
                    .isEqualTo(count == 3);
            return threads.getCurrentThreadAllocatedBytes() - before;
        };

        assertThat(allocatedBy.applyAsLong(3)).isLessThan(allocatedBy.applyAsLong(2) + 4_000_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"XREADGROUP GROUP unread taker STREAMS s >", "XAUTOCLAIM s read taker 0 0 COUNT 1000"})
    void aWriteWhoseReplyHasNoRoomIsRolledBack(String write) {
        for (int i = 0; i < 400; i++) {
            var _ = group.run("XADD s *" + " f v".repeat(500));
        }
        Stream.of("XGROUP CREATE s unread 0", "XGROUP CREATE s read 0", "XREADGROUP GROUP read first STREAMS s >")
                .forEach(group::run);
        Supplier<List<Reply>> state = () -> Stream.of("XINFO GROUPS s", "XPENDING s read", "MEMORY USAGE s")
                .map(read -> group.run(read).reply())
                .toList();
        List<Reply> before = state.get();

        Transaction alone = new Transaction(List.of(), List.of(new Transaction.Queued(0, group.line(write))));
        assertThat(apply(batch -> batch.transaction(0, alone, false)).getLast())
                .isEqualTo(new Reply.Array(List.of(EntryBudget.NO_HEAP)));
        assertThat(state.get()).isEqualTo(before);

        assertThat(eval("redis.pcall('" + write.replace(" ", "', '") + "') ")).isEqualTo(EntryBudget.NO_HEAP);
        assertThat(state.get()).isEqualTo(before);
    }

    @Test
    void noLostWriteOvertakesOneThatTheLimitRefuses() {
        Provenance lost = new Provenance(Provenance.NONE, Provenance.NONE, null, Provenance.restoreStampOf(0, 0));
        BiConsumer<CommandBatch, String> replay = (batch, line) -> {
            batch.provenance(lost);
            batch.transaction(
                    0, new Transaction(List.of(), List.of(new Transaction.Queued(0, group.line(line)))), false);
        };
        EntryWriter writer = new EntryWriter();
        writer.begin(group.millis, 1);
        writer.add(new Section.HeapLimit(LIMIT_BYTES));
        CommandBatch batch = group.entries.batch();
        replay.accept(batch, "EVAL \"" + GROW + LUA + "\" 1 grown");
        replay.accept(batch, "SET grown later");
        writer.add(batch);
        CommandBatch next = group.entries.batch();
        replay.accept(next, "SET other 1");
        writer.add(next);

        assertThat(group.apply(writer.finish()).get(1)).isEqualTo(EntryBudget.NO_HEAP);
        group.run("EXISTS grown").is(Reply.ZERO);
        group.run("EXISTS other").is(Reply.ONE);
    }

    @Test
    void theRepliesOfEarlierItemsLeaveRoomOnlyForSmallOnes() {
        assertThat(eval(GROW)).isEqualTo(Reply.ONE);

        List<Reply> replies = apply(batch -> Stream.of(
                        "GETEX grown PERSIST",
                        "GETEX grown PERSIST",
                        "EVAL \"" + LUA + "\" 0",
                        "EVAL \"return redis.call('INCR', 'small')\" 0")
                .forEach(line -> Batches.write(batch, 0, 0, group.line(line))));

        assertThat(replies.subList(2, 4)).containsExactly(EntryBudget.NO_HEAP, Reply.ONE);
    }

    @Test
    void changeRecordsGetHalfOfTheLimit() {
        group.run("TOPIC.FEED ADD changes *").is(Reply.OK);
        String name = "k".repeat(25_000);

        var _ = apply(batch -> {
            for (int i = 0; i < 200; i++) {
                Batches.write(batch, 0, 0, group.line("SET " + name + i + " 1"));
            }
        });

        assertThat(group.records("changes", 0).getLast().summary()).isEqualTo("=overflow overflow");
    }
}
