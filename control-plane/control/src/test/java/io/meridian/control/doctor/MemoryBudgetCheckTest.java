// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class MemoryBudgetCheckTest {
    private static final long MIB = 1 << 20;
    private static final Map<Integer, String> NAMES = Map.of(1, "shop", 2, "blog", 3, "wiki");

    private final AtomicLong nanos = new AtomicLong();
    private final NodeBudget budget = NodeBudget.ofHeap(512 * MIB);
    private final MemoryBudgetCheck check = new MemoryBudgetCheck(budget, nanos::get);

    private Optional<String> problem() {
        return check.finding(id -> Optional.ofNullable(NAMES.get(id))).map(Finding::problem);
    }

    @Test
    void aRefusalNamesTheLargestHoldersForFiveMinutes() {
        budget.acquire(Use.CURSORS, 1, 20 * MIB);
        budget.acquire(Use.CURSORS, 2, 40 * MIB);
        budget.acquire(Use.INDEXES, 3, MIB);
        budget.acquire(Use.MESSAGES, NodeBudget.NO_DATABASE, 2 * MIB);
        assertThat(problem()).isEmpty();

        assertThat(budget.tryAcquire(Use.QUERIES, 3, 30 * MIB)).isFalse();
        check.sample();
        nanos.addAndGet(Duration.ofMinutes(4).toNanos());
        assertThat(problem())
                .hasValue("its memory budget of 102 MiB had no room for queries in the last 5 minutes. The largest"
                        + " holders: cursors of blog (40 MiB), cursors of shop (20 MiB), messages (2 MiB)");

        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        assertThat(problem()).isEmpty();
    }

    @Test
    void aBudgetThatIsMostlyFreeIsNotReported() {
        budget.acquire(Use.CURSORS, 1, 60 * MIB);
        budget.acquire(Use.INDEXES, 1, MIB / 2);
        assertThat(budget.tryAcquire(Use.QUERIES, 2, 30 * MIB)).isFalse();
        assertThat(problem().orElseThrow()).endsWith("holders: cursors of shop (60 MiB)");

        budget.release(Use.CURSORS, 1, 50 * MIB);
        assertThat(budget.tryAcquire(Use.QUERIES, 2, 200 * MIB)).isFalse();
        assertThat(problem()).isEmpty();
    }
}
