// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class QueryBudgetTest {
    private static final long MIB = 1 << 20;

    private static QueryBudget queryOn(NodeBudget node) {
        return new QueryBudget(node, 1, () -> 0, Duration.ZERO);
    }

    private static void charge(QueryBudget query, long bytes) {
        for (long charged = 0; charged < bytes; charged += MIB) {
            query.charge(MIB);
        }
    }

    @Test
    void aQueryBorrowsASecondShareFromAnEmptyHeap() {
        NodeBudget node = NodeBudget.ofHeap(1024 * MIB);
        try (QueryBudget query = queryOn(node)) {
            charge(query, 170 * MIB);
            assertThat(node.used()).isEqualTo(170 * MIB);
            assertThatThrownBy(() -> query.charge(Long.MAX_VALUE)).hasMessageStartingWith("OOM");
            assertThatThrownBy(() -> charge(query, 20 * MIB)).hasMessageStartingWith("OOM");

            query.charge(60 * MIB - node.used());
            assertThat(node.used()).isEqualTo(60 * MIB);
            charge(query, 100 * MIB);
            query.keepInCursor(64 * MIB).close();
        }
        assertThat(node.used()).isZero();
    }

    @Test
    void borrowedMemoryCountsAsAQuerysAndOnlyAnErrorAsARefusal() {
        NodeBudget node = NodeBudget.ofHeap(1024 * MIB);
        try (QueryBudget query = queryOn(node)) {
            charge(query, 170 * MIB);
            assertThat(List.of(node.used(Use.QUERIES), node.used(Use.REPLIES), node.refusals(Use.QUERIES)))
                    .containsExactly(170 * MIB, 0L, 0L);

            assertThatThrownBy(() -> query.charge(20 * MIB)).hasMessageStartingWith("OOM");
            assertThat(node.refusals(Use.QUERIES)).isOne();
        }
        assertThat(node.used(Use.QUERIES)).isZero();
    }

    @Test
    void queriesOfManyDatabasesTogetherLeaveTheMargin() {
        NodeBudget node = NodeBudget.ofHeap(1024 * MIB);
        for (int database = 1; database <= 50; database++) {
            QueryBudget query = new QueryBudget(node, database, () -> 0, Duration.ZERO);
            assertThatThrownBy(() -> charge(query, 200 * MIB)).hasMessageMatching("(OOM|BUSY) .*");
        }
        assertThat(node.used()).isBetween(400 * MIB, 500 * MIB);
    }

    @Test
    void neitherAFullHeapNorTheSmallestLends() {
        NodeBudget full = NodeBudget.ofHeap(1024 * MIB);
        full.stateBytes(500 * MIB);
        for (NodeBudget node : List.of(full, NodeBudget.ofHeap(NodeBudget.HEAP_BYTES_MIN))) {
            try (QueryBudget query = queryOn(node)) {
                assertThatThrownBy(() -> charge(query, node.databaseBytesMax() + MIB))
                        .hasMessageStartingWith("OOM");
            }
        }
    }
}
