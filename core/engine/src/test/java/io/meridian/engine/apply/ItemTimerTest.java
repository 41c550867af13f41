// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandBatch.ItemTime;
import io.meridian.engine.family.AllCommands;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Which items are timed, and how often that reads the clock. */
class ItemTimerTest {
    private final Entries entries = new Entries();
    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2);
    private long nanos;
    private int clockReads;

    /** Each clock reading advances the time by one step. */
    private long readClock(long step) {
        clockReads++;
        nanos += step;
        return nanos;
    }

    private List<ItemTime> apply(CommandBatch batch, long step) {
        ItemTimer timer = new ItemTimer(() -> readClock(step), batch);
        var _ = state.open(state.appliedIndex() + 1, entries.entry(10, batch)).applyNext(batch, timer);
        return timer.times();
    }

    @Test
    void oneRotatingItemPerBatchIsSampled() {
        Set<Integer> places = new TreeSet<>();
        for (int i = 0; i < 4; i++) {
            List<ItemTime> times = apply(entries.batch("SET a 1", "GET a", "INCR n", "GET n"), 100);

            assertThat(times).hasSize(1).allMatch(ItemTime::isSample).allMatch(time -> time.nanos() == 100);
            places.add(times.getFirst().position());
        }

        assertThat(places).containsExactly(0, 1, 2, 3);
        assertThat(clockReads).isLessThanOrEqualTo(4 * 3);
    }

    @Test
    void heavyItemsAreAlsoTimed() {
        String members = " x".repeat(5_000);
        CommandBatch batch =
                entries.batch("SET a 1", "RPUSH l" + members, "SORT l ALPHA STORE s", "SET b 1", "SORT l ALPHA");

        assertThat(apply(batch, 2_000_000))
                .filteredOn(time -> !time.isSample())
                .extracting(ItemTime::position)
                .contains(1, 2, 4);
    }

    @Test
    void allItemsAreTimedOnRequest() {
        CommandBatch batch = entries.batch("SET a 1", "GET a", "INCR n");
        batch.timesAll(true);

        assertThat(apply(batch, 100))
                .containsExactly(new ItemTime(0, 100, false), new ItemTime(1, 100, false), new ItemTime(2, 100, false));
    }

    @Test
    void anItemsCommandLineCanBeRecovered() {
        CommandBatch batch = entries.batch("SET a 1", "GET a", "RPUSH l x y");

        CommandBatch.Lines lines = batch.lines(UnaryOperator.identity());
        assertThat(lines.at(0, "EXEC").toString())
                .isEqualTo(Args.of("SET", "a", "1").toString());
        assertThat(lines.at(2, "EXEC").textAt(3)).isEqualTo("y");
    }
}
