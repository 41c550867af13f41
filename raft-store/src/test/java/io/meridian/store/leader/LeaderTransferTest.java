// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.store.Replica;
import io.meridian.store.StoreCluster;
import io.meridian.store.TestClient;
import io.meridian.store.files.StoreException;
import io.meridian.store.leader.LeaderTransfer.Schedule;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Leadership returns to the preferred voter, and no write is lost or applied twice during the transfer. */
final class LeaderTransferTest {
    private static final long ELECTION = 1_000;

    @TempDir
    Path directory;

    @Test
    void thePreferredVoterLeadsAgainAfterItReturnsAndWritesContinue() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of("far"))) {
            cluster.prefer("b");
            cluster.startAll();
            Await.until("the preferred voter leads", () -> leads(cluster, "b"));
            AtomicBoolean isOver = new AtomicBoolean();
            CompletableFuture<List<Reply>> replies = new CompletableFuture<>();
            Thread writer = Thread.ofPlatform().daemon().name("writer").start(() -> {
                try {
                    replies.complete(increments(cluster, isOver));
                } catch (RuntimeException | Error broken) {
                    replies.completeExceptionally(broken);
                }
            });

            cluster.crash("b");
            Await.until("another leads", () -> leads(cluster, "a") || leads(cluster, "c"));
            cluster.start("b");
            Await.until("the preferred voter leads again", () -> leads(cluster, "b"));
            isOver.set(true);
            writer.join();

            // Each write was applied once and in order; otherwise a number would be missing or repeated.
            List<Reply> expected = new ArrayList<>();
            for (int i = 1; i <= replies.get().size(); i++) {
                expected.add(Reply.Int.of(i));
            }
            assertThat(replies.get()).isNotEmpty().isEqualTo(expected);
            assertThat(TestClient.newest(cluster.leader(), "GET n"))
                    .isEqualTo(Reply.Bulk.of(Integer.toString(expected.size())));
            cluster.awaitEqualDigests();
        }
    }

    /** It would accept no write until it had applied its backlog. */
    @Test
    @Tag("long")
    void thePreferredVoterLeadsOnlyOnceItHasAppliedItsLog() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.prefer("b");
            cluster.startAll();
            Await.until("the preferred voter leads", () -> leads(cluster, "b"));
            cluster.lead("a");
            Duration keptUp = Duration.ofMillis(8L * cluster.tuning().electionTimeoutMillis());

            cluster.whileNotApplying("b", () -> {
                var _ = TestClient.untilApplied(cluster::leader, new TestClient().batch("INCR n"));
                assertThat(Await.holdsWithin(keptUp, () -> !leads(cluster, "a")))
                        .isFalse();
            });

            Await.until("the preferred voter leads again", () -> leads(cluster, "b"));
        }
    }

    @Test
    @Tag("long")
    void aColdVoterTakesOverOnlyFromAColdLeader() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.cold.addAll(cluster.nodes());
            cluster.prefer("b");
            cluster.startAll();
            cluster.lead("c");
            Await.until("the preferred voter leads", () -> leads(cluster, "b"));

            cluster.cold.remove("a");
            cluster.lead("a");

            Duration keptUp = Duration.ofMillis(8L * cluster.tuning().electionTimeoutMillis());
            assertThat(Await.holdsWithin(keptUp, () -> leads(cluster, "b"))).isFalse();
            cluster.cold.remove("b");
            Await.until("the warm voter leads again", () -> leads(cluster, "b"));
        }
    }

    private static boolean leads(StoreCluster cluster, String node) {
        return cluster.running(node).replica().isLeader();
    }

    private static List<Reply> increments(StoreCluster cluster, AtomicBoolean isOver) {
        TestClient client = new TestClient();
        List<Reply> replies = new ArrayList<>();
        while (!isOver.get()) {
            CommandBatch batch = client.batch("INCR n");
            replies.addAll(TestClient.untilApplied(cluster::leader, batch).replies());
        }
        return replies;
    }

    @Test
    void aLearnerCannotBeThePreferredLeader() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("far"))) {
            cluster.prefer("far");

            assertThatThrownBy(() -> cluster.start("a"))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("node far cannot lead group here/0");
        }
    }

    @Test
    void leadershipIsTransferredOnceThePreferredVoterHasKeptUpForAWhile() {
        Schedule preference = new Schedule(ELECTION, 0);

        assertThat(preference.isDue(true, 10)).isFalse();
        assertThat(preference.isDue(true, 10 + 4 * ELECTION - 1)).isFalse();
        assertThat(preference.isDue(true, 10 + 4 * ELECTION)).isTrue();
    }

    @Test
    void aVoterThatFellBehindMustKeepUpAgain() {
        Schedule preference = new Schedule(ELECTION, 0);
        assertThat(preference.isDue(true, 0)).isFalse();
        assertThat(preference.isDue(false, 2 * ELECTION)).isFalse();

        assertThat(preference.isDue(true, 4 * ELECTION)).isFalse();
        assertThat(preference.isDue(true, 8 * ELECTION - 1)).isFalse();
        assertThat(preference.isDue(true, 8 * ELECTION)).isTrue();
    }

    @Test
    void anAttemptIsFollowedByABackoff() {
        Schedule preference = new Schedule(ELECTION, 0);
        assertThat(preference.isDue(true, 0)).isFalse();
        assertThat(preference.isDue(true, 4 * ELECTION)).isTrue();

        assertThat(preference.isDue(true, 4 * ELECTION + 1)).isFalse();
        assertThat(preference.isDue(true, 24 * ELECTION - 1)).isFalse();
        assertThat(preference.isDue(true, 24 * ELECTION)).isTrue();
    }

    @Test
    void anUrgentTransferStartsImmediatelyAndIsRetriedSoon() {
        Schedule preference = new Schedule(ELECTION, 0);
        assertThat(preference.isDueUrgently(false, 0)).isFalse();
        assertThat(preference.isDueUrgently(true, 1)).isTrue();

        assertThat(preference.isDueUrgently(true, 4 * ELECTION)).isFalse();
        assertThat(preference.isDueUrgently(true, 1 + 4 * ELECTION)).isTrue();
    }

    /** A transfer that always fails must not stall writes every half minute forever. */
    @Test
    void theBackoffDoublesUntilThisNodeNoLongerLeads() {
        Schedule preference = new Schedule(ELECTION, 0);
        assertThat(preference.isDue(true, 0)).isFalse();
        assertThat(preference.isDue(true, 4 * ELECTION)).isTrue();
        assertThat(preference.isDue(true, 24 * ELECTION)).isTrue();

        assertThat(preference.isDue(true, 64 * ELECTION - 1)).isFalse();
        assertThat(preference.isDue(true, 64 * ELECTION)).isTrue();
        assertThat(preference.isDue(true, 144 * ELECTION - 1)).isFalse();

        preference.reset();
        assertThat(preference.isDue(true, 145 * ELECTION)).isFalse();
        assertThat(preference.isDue(true, 149 * ELECTION)).isTrue();
        assertThat(preference.isDue(true, 169 * ELECTION)).isTrue();
    }

    /** Its applier is slow, as on a busy machine, and JRaft reports the step-down through the applier. */
    @Test
    @Tag("long")
    void aNodeDoesNotClaimToLeadAfterATransfer() throws Exception {
        try (StoreCluster cluster = StoreCluster.steady(directory)) {
            new TestClient().run(cluster, "SET k v");
            Replica first = cluster.leader();
            CompletableFuture<Boolean> isHeld = new CompletableFuture<>();
            CompletableFuture<Boolean> goesOn = new CompletableFuture<>();
            first.submit(new TestClient().batch("SET k w"), new CommandBatch.Completion() {
                @Override
                public void applied(Reply[] replies, long incarnation, long index, boolean isRepetition) {
                    isHeld.complete(true);
                    goesOn.join();
                }

                @Override
                public void failed(CommandBatch.Outcome outcome, String reason) {
                    isHeld.complete(false);
                }
            });
            CompletableFuture<Boolean> leadsAfterwards;
            try {
                assertThat(TestClient.get(isHeld)).isTrue();
                leadsAfterwards = CompletableFuture.supplyAsync(
                        () -> !first.transferLeadership(Optional.empty(), Duration.ofSeconds(60)) || first.isLeader(),
                        task -> Thread.ofPlatform().daemon().start(task));
                Await.until(
                        "another leads",
                        () -> cluster.replicas().stream().anyMatch(other -> other != first && other.isLeader()));
            } finally {
                goesOn.complete(true);
            }

            assertThat(TestClient.get(leadsAfterwards)).isFalse();
        }
    }

    @Test
    @Tag("long")
    void aLeaderKeepsLeadershipIfTheTransfereeDoesNotAnswer() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(3_000));
            cluster.startAll();
            TestClient client = new TestClient();
            client.run(cluster, "SET k v");
            String leader = cluster.leaderName();
            String gone = cluster.nodes().stream()
                    .filter(node -> !node.equals(leader))
                    .findFirst()
                    .orElseThrow();
            cluster.crash(gone);

            boolean moved = cluster.replica(leader).transferLeadership(Optional.of(gone), Duration.ofSeconds(4));

            assertThat(moved).isFalse();
            client.run(cluster, "SET k w");
            assertThat(TestClient.newest(cluster.leader(), "GET k")).isEqualTo(Reply.Bulk.of("w"));
        }
    }
}
