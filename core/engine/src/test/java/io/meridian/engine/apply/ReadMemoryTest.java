// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Reservation;
import io.meridian.engine.budget.Use;
import io.meridian.engine.command.Command;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.keyspace.NumberedView;
import io.meridian.engine.testing.Batches;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Reads draw their replies and working data from the node's budget. */
final class ReadMemoryTest {
    private static final int COUNT = 30_000;

    private final Entries entries = new Entries();
    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2);
    private final NodeBudget budget = NodeBudget.ofHeap(NodeBudget.HEAP_BYTES_MIN);
    private int sequence;

    @BeforeEach
    void addKeys() {
        write("SADD set", i -> " " + i);
        write("GEOADD geo", i -> " 1 1 " + i);
        write("ARSET array 0", i -> " " + i);
        write("TS.CREATE series", _ -> "");
        write("TS.MADD", i -> " series " + i + " 1");
        write("JSON.SET json $ [" + "0,".repeat(COUNT) + "0]", _ -> "");
        write("SET string ", _ -> "0123456789");
        write("SET long ", _ -> "0123456789".repeat(5));
    }

    private void write(String start, IntFunction<String> each) {
        String line = IntStream.range(0, COUNT).mapToObj(each).collect(Collectors.joining("", start, ""));
        CommandBatch batch = new CommandBatch(1, ++sequence);
        Batches.write(batch, 0, 0, Args.of(line.split(" ", -1)));
        assertThat(Entries.apply(state, entries.entry(sequence, batch)).getLast())
                .isNotInstanceOf(Reply.Failure.class);
    }

    static Stream<String> largeReads() {
        return Stream.of(
                "SUNION set none",
                "ZUNION 2 geo set",
                "SORT_RO set",
                "GEOSEARCH geo FROMLONLAT 1 1 BYRADIUS 1 km",
                "ARSCAN array 0 " + COUNT,
                "ARGREP none - +" + " RE a{250}".repeat(200),
                "ARGREP none - + GLOB " + "[a]".repeat(COUNT * 2),
                "TS.RANGE series - +",
                "JSON.RESP json",
                "DUMP long",
                "JSON.GET json $[" + "0,".repeat(COUNT) + "0].a",
                "KEYS " + "[a]".repeat(COUNT * 2),
                "SCAN 0 MATCH " + "[a]".repeat(COUNT * 2),
                "JSON.GET json INDENT " + "x".repeat(50));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("largeReads")
    void aLargeReadNeedsRoom(String line) {
        assertNeedsRoom(queryOf(line));
    }

    @Test
    void theRepliesOfATransactionAddUp() {
        Transaction.Step get = new Transaction.Queued(0, Args.of("GET", "string"));

        assertNeedsRoom(
                ReadExecution.queryOf(new Transaction(List.of(), Collections.nCopies(10, get)), AllCommands.TABLE));
    }

    @Test
    void aSmallReadNeedsNone() {
        budget.acquire(Use.SCRIPTS, 0, budget.bytesMax());

        assertThat(answer(queryOf("JSON.GET json"))).isInstanceOf(Reply.Bulk.class);
    }

    private void assertNeedsRoom(Command.Query query) {
        assertThat(answer(query)).isNotInstanceOf(Reply.Failure.class);

        budget.acquire(Use.SCRIPTS, 0, budget.bytesMax());

        assertThat(answer(query))
                .isInstanceOfSatisfying(
                        Reply.Failure.class,
                        failure -> assertThat(failure.line()).startsWith("BUSY"));
    }

    private static Command.Query queryOf(String line) {
        Args args = Args.of(line.split(" ", -1));
        return ((Command.Read) AllCommands.TABLE.find(args).orElseThrow())
                .parser()
                .parse(args);
    }

    private Reply answer(Command.Query query) {
        NumberedView view = state.view(0, 0, 0, 0);
        try (Reservation memory = budget.reserve(Use.SCRIPTS, 0)) {
            view.scriptWork().drawMemoryFrom(memory);
            return query.answer(view);
        }
    }
}
