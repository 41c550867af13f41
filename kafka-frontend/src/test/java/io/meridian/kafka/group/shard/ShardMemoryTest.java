// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseIds;
import io.meridian.router.budget.SharedBudget;
import io.meridian.time.NodeClock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShardMemoryTest {
    private static final int CREATED = IntStream.iterate(0, id -> id + 1)
            .filter(DatabaseIds::isCreated)
            .findFirst()
            .orElseThrow();

    private final SharedBudget budget = SharedBudget.standalone(8_000);
    private final ShardMemory large = new ShardMemory(budget, CREATED);
    private final ShardMemory small = new ShardMemory(budget, CREATED + 1);

    @Test
    void aLargeShardStopsGrowingWhileOthersStillHaveRoom() {
        large.resize(6_000);
        assertThat(large.hasRoom()).isFalse();
        assertThat(small.hasRoom()).isTrue();

        large.resize(7_000);
        small.resize(900);
        large.resize(7_000);
        assertThatThrownBy(() -> large.resize(7_001)).hasMessageContaining("used up");
        large.close();
        assertThat(budget.used()).isEqualTo(900);
    }

    @Test
    void smallShardsTogetherAreBoundedToo() {
        IntStream.range(2, 18).forEach(other -> new ShardMemory(budget, CREATED + other).resize(1_000));

        assertThat(small.hasRoom()).isFalse();
        assertThatThrownBy(() -> small.resize(1)).hasMessageContaining("used up");
    }

    @Test
    void inboxesShareABudgetAndReturnIt() {
        Inbox first = new Inbox(budget, 0, NodeClock.ofSystem());
        Inbox second = new Inbox(budget, 1, NodeClock.ofSystem());
        assertThat(first.add(Bytes.of(new byte[8_000]))).isNotDone();
        assertThat(second.add(Bytes.EMPTY)).isCompletedExceptionally();

        first.close();
        assertThat(second.add(Bytes.EMPTY)).isNotDone();
    }
}
