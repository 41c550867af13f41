// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ResponseBudgetTest {
    private final ResponseBudget budget = new ResponseBudget(400, NodeBudget.ofHeap(1L << 34));
    private final List<String> resumed = new ArrayList<>();
    private final List<String> cut = new ArrayList<>();

    @Test
    void withoutRoomOnTheNodeOnlyTheOldestResponseIsRead() {
        NodeBudget node = NodeBudget.ofHeap(NodeBudget.HEAP_BYTES_MIN);
        node.acquire(Use.QUERIES, 1, node.bytesMax());
        ResponseBudget tight = new ResponseBudget(16 << 20, node);
        ResponseBudget.Reservation oldest = tight.open("a", () -> {}, () -> {});
        ResponseBudget.Reservation next = tight.open("b", () -> {}, () -> {});

        assertThat(oldest.resize(1 << 20)).isTrue();
        assertThat(next.resize(1 << 20)).isFalse();
        assertThat(node.used(Use.DELIVERIES)).isEqualTo(2 << 20);

        oldest.release();
        assertThat(next.isPaused()).isFalse();
    }

    @Test
    void aDatabaseBeyondItsSharePausesOnlyItsOwnYoungerResponses() {
        ResponseBudget.Reservation oldest = open("a");
        ResponseBudget.Reservation younger = open("a");
        assertThat(younger.resize(100)).isTrue();
        assertThat(younger.resize(101)).isFalse();
        assertThat(oldest.resize(1_000)).isTrue();
        assertThat(open("b").resize(100)).isTrue();

        oldest.release();
        assertThat(resumed).containsExactly("a");
    }

    @Test
    void aFullNodeLetsOnlyItsOldestResponseRead() {
        ResponseBudget.Reservation oldest = open("a");
        assertThat(oldest.resize(100)).isTrue();
        assertThat(List.of("b", "c", "d")).allMatch(database -> open(database).resize(100));
        assertThat(open("e").resize(1)).isFalse();
        assertThat(open("f").resize(1)).isFalse();
        assertThat(oldest.resize(500)).isTrue();

        oldest.release();
        assertThat(resumed).containsExactly("e", "f");
    }

    @Test
    void aSlowDatabaseIsCutOnlyWhileAnotherWaitsForTheNode() {
        ResponseBudget.Reservation slow = open("a");
        assertThat(slow.resize(100)).isTrue();
        assertThat(open("a").resize(100)).isFalse();
        assertThat(List.of("b", "c", "d")).allMatch(database -> open(database).resize(100));
        assertThat(open("b").resize(1)).isFalse();
        slow.yieldIfNeeded();
        assertThat(cut).isEmpty();

        assertThat(open("e").resize(1)).isFalse();
        slow.yieldIfNeeded();
        assertThat(cut).containsExactly("a", "a");
    }

    private ResponseBudget.Reservation open(String database) {
        return budget.open(database, () -> resumed.add(database), () -> cut.add(database));
    }
}
