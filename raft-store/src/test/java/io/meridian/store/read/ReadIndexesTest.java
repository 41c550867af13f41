// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.read;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import io.meridian.store.common.ReplicaCounters;
import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

final class ReadIndexesTest {
    private final List<ReadIndexClosure> rounds = new ArrayList<>();
    private final List<Runnable> loop = new ArrayList<>();
    private final List<String> results = new ArrayList<>();
    private final ReadIndexes reads =
            new ReadIndexes(new HeldRounds(), new ReplicaCounters(), 1_000, NodeClock.ofSystem());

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
        rounds.get(round).run(Status.OK(), 1, new byte[0]);
    }

    private ReadIndexes.Read read(String name) {
        return new ReadIndexes.Read() {
            @Override
            public void confirmed() {
                results.add(name);
            }

            @Override
            public void failed(String reason) {
                results.add(reason);
            }
        };
    }

    private final class HeldRounds implements ReadIndexes.Raft {
        @Override
        public void readIndex(byte[] context, ReadIndexClosure closure) {
            rounds.add(closure);
        }

        @Override
        public void confirmed(long sinceNanos) {}
    }
}
