// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

final class ReadIndexesTest {
    private final List<ReadIndexes.Read> rounds = new ArrayList<>();
    private final List<Runnable> loop = new ArrayList<>();
    private final List<String> results = new ArrayList<>();
    private final ReadIndexes reads = new ReadIndexes(rounds::add, 1_000, NodeClock.ofSystem());

    @Test
    void theReadsOfOneLoopIterationShareARoundAndALaterReadDoesNot() {
        reads.add(read("a"), loop::add);
        reads.add(read("b"), loop::add);
        loop.forEach(Runnable::run);
        reads.add(read("late"), loop::add);

        confirm(0);
        assertThat(results).containsExactly("a", "b");

        confirm(1);
        loop.forEach(Runnable::run);
        assertThat(results).containsExactly("a", "b", "late");
        assertThat(rounds).hasSize(2);
    }

    @Test
    void noReadWaitsForALoopThatIsBusyOrHasStopped() {
        reads.add(read("busy"), loop::add);
        reads.add(read("stopped"), _ -> {
            throw new RejectedExecutionException();
        });

        confirm(0);

        assertThat(results).containsExactly("busy", "stopped");
    }

    private void confirm(int round) {
        rounds.get(round).confirmed(new ReadIndexes.Indexes(1, 1, ""));
    }

    private ReadIndexes.Read read(String name) {
        return new ReadIndexes.Read() {
            @Override
            public void confirmed(ReadIndexes.Indexes indexes) {
                results.add(name);
            }

            @Override
            public void failed(String reason) {
                results.add(reason);
            }
        };
    }
}
