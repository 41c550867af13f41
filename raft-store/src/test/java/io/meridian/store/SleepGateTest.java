// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.testing.Batches;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which of an origin's batches may pass one that waits for a sleeping database. */
@Tag("long")
final class SleepGateTest {
    private static final long ORIGIN = 7;
    private static final int SLEEPER = 1;

    @TempDir
    Path directory;

    private long sequence;

    private CommandBatch increments(int... databases) {
        CommandBatch batch = new CommandBatch(ORIGIN, ++sequence);
        for (int database : databases) {
            Batches.write(batch, database, 0, Args.of("INCR", "n"));
        }
        batch.ackedBelow(1);
        return batch;
    }

    private static List<Reply> repliesOf(CompletableFuture<TestClient.Result> result) {
        return ((TestClient.Result.Applied) TestClient.get(result)).replies();
    }

    @Test
    void otherDatabasesPassAndEachDatabaseKeepsItsOrder() throws Exception {
        try (SleepingCluster cluster = SleepingCluster.of(directory, "a")) {
            cluster.fill(SLEEPER, 0, 10);
            Replica leader = cluster.nodes.leader();
            List<CommandBatch> held = List.of(increments(SLEEPER, 2), increments(2, 3), increments(3));
            CommandBatch passing = increments(4);
            List<CompletableFuture<TestClient.Result>> waiting = new ArrayList<>();

            try (var _ = HeldWakes.of(leader, SLEEPER)) {
                held.forEach(batch -> waiting.add(TestClient.submit(leader, batch)));
                assertThat(TestClient.submit(leader, passing)).succeedsWithin(15, TimeUnit.SECONDS);
                assertThat(waiting).noneMatch(CompletableFuture::isDone);
            }

            Reply two = Reply.Int.of(2);
            List<List<Reply>> expected = List.of(List.of(Reply.ONE, Reply.ONE), List.of(two, Reply.ONE), List.of(two));
            assertThat(waiting.stream().map(SleepGateTest::repliesOf).toList()).isEqualTo(expected);
            assertThat(held.stream()
                            .map(batch -> repliesOf(TestClient.submit(leader, batch)))
                            .toList())
                    .as("the replies to duplicates")
                    .isEqualTo(expected);
            assertThat(repliesOf(TestClient.submit(leader, passing))).containsExactly(Reply.ONE);
        }
    }

    /** The deduplication table would take the waiting batch for one that it has forgotten. */
    @Test
    void aWaitingBatchIsNotLostBehindManyOthersOrALaterAcknowledgement() throws Exception {
        try (SleepingCluster cluster = SleepingCluster.of(directory, "a")) {
            cluster.fill(SLEEPER, 0, 10);
            Replica leader = cluster.nodes.leader();
            CompletableFuture<TestClient.Result> first;
            try (var _ = HeldWakes.of(leader, SLEEPER)) {
                first = TestClient.submit(leader, increments(SLEEPER));
                CommandBatch acknowledging = increments(3);
                acknowledging.ackedBelow(acknowledging.sequence());
                var _ = TestClient.submit(leader, acknowledging);
                for (int i = 0; i < 5_000; i++) {
                    var _ = TestClient.submit(leader, increments(2));
                }
                cluster.run(4, "INCR n");
            }

            assertThat(repliesOf(first)).containsExactly(Reply.ONE);
            assertThat(repliesOf(TestClient.submit(leader, increments(2)))).containsExactly(Reply.Int.of(5_001));
        }
    }
}
