// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandBatch.Outcome;
import io.meridian.store.TestClient.Result;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Size limits: the largest value, many batches in one entry, and what is refused. */
final class LimitsTest {
    private static final long MIB = 1L << 20;

    @TempDir
    Path directory;

    @Test
    @Tag("long")
    void aValueOf64MiBIsReplicated() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b"), List.of("far"))) {
            // Three copies in one process on few cores, so use production timeouts.
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(3_000));
            cluster.startAll();
            TestClient client = new TestClient();
            Bytes value = Bytes.of(new byte[(int) (64 * MIB)]);
            CommandBatch batch = client.batch(List.of(Args.of(List.of(Bytes.of("SET"), Bytes.of("big"), value))));

            Result.Applied set = TestClient.untilApplied(cluster::leader, batch);

            for (Replica replica : cluster.replicas()) {
                Await.until(
                        "it is applied everywhere", () -> replica.isServing() && replica.appliedIndex() >= set.index());
                assertThat(TestClient.newest(replica, "STRLEN big")).isEqualTo(new Reply.Int(64 * MIB));
            }
            cluster.awaitEqualDigests();
        }
    }

    /** If a client keeps sending values while memory is full, they must not all be written to every disk. */
    @Test
    void aValueThatIsRefusedForMemoryIsNotInTheLog() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.tuning(cluster.tuning().withMemoryBytesMax(MIB / 2));
            cluster.startAll();
            TestClient client = new TestClient();
            client.run(cluster, "SET small v");
            long before = cluster.leader().counters().entryBytes();

            Bytes value = Bytes.of(new byte[(int) MIB]);
            Result.Applied refused = TestClient.untilApplied(
                    cluster::leader,
                    client.batch(List.of(
                            Args.of(List.of(Bytes.of("SET"), Bytes.of("big"), value)), Args.of("DEL", "small"))));

            assertThat(refused.replies()).containsExactly(Errors.OUT_OF_MEMORY, Reply.ONE);
            assertThat(cluster.leader().counters().entryBytes() - before).isLessThan(1_000);
        }
    }

    @Test
    @Tag("long")
    void batchesThatArriveWhileEntriesAreInFlightShareOneEntry() throws Exception {
        try (StoreCluster cluster = StoreCluster.steady(directory)) {
            Replica leader = cluster.leader();
            long proposalsBefore = leader.counters().proposals();
            List<CompletableFuture<Result>> fates = new ArrayList<>();
            for (int i = 0; i < 5_000; i++) {
                fates.add(new TestClient().send(leader, "SET k" + i + " v"));
            }

            fates.forEach(fate -> assertThat(TestClient.get(fate)).isInstanceOf(Result.Applied.class));

            assertThat(leader.counters().proposals() - proposalsBefore)
                    .as("entries for 5,000 batches, at most 1,024 commands each")
                    .isBetween(5L, 1_500L);
            assertThat(leader.waitingBytes()).isZero();
            cluster.awaitEqualDigests();
        }
    }

    @Test
    void batchesBeyondTheLimitAreRefusedInOrder() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.tuning(cluster.tuning().withWaitingBytes(300_000));
            cluster.startAll();
            Replica leader = cluster.leader();
            TestClient client = new TestClient();
            client.run(cluster, "SET log .");
            Bytes piece = Bytes.of("x".repeat(10_000));
            List<CompletableFuture<Result>> fates = new ArrayList<>();

            for (int i = 0; i < 2_000; i++) {
                fates.add(TestClient.submit(
                        leader, client.batch(List.of(Args.of(List.of(Bytes.of("APPEND"), Bytes.of("log"), piece))))));
            }

            List<Result> ends = fates.stream().map(TestClient::get).toList();
            int applied =
                    (int) ends.stream().filter(Result.Applied.class::isInstance).count();

            assertThat(applied).isBetween(1, 1_999);
            assertThat(ends.subList(0, applied)).allMatch(Result.Applied.class::isInstance);
            assertThat(ends.get(applied)).isEqualTo(new Result.Failed(Outcome.NOT_APPLIED, "busy"));
            assertThat(ends.subList(applied + 1, ends.size()))
                    .as("none overtakes the one that was refused")
                    .allMatch(end -> end instanceof Result.Failed failed && failed.outcome() == Outcome.NOT_APPLIED);
            assertThat(TestClient.newest(leader, "STRLEN log")).isEqualTo(new Reply.Int(1 + applied * 10_000L));
            assertThat(leader.waitingBytes()).isZero();
            CommandBatch again = client.batch("SET log done");
            again.attempt(1);
            assertThat(TestClient.get(TestClient.submit(leader, again))).isInstanceOf(Result.Applied.class);
        }
    }

    @Test
    @Tag("long")
    void whenMemoryIsFullOnlyCommandsThatAllocateAreRefused() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            TestClient client = new TestClient();
            client.run(cluster, "SET k v", "SET other v");
            for (String node : cluster.nodes()) {
                cluster.stop(node);
            }
            cluster.tuning(cluster.tuning().withMemoryBytesMax(0));
            cluster.startAll();

            List<Reply> replies =
                    client.run(cluster, "SET k w", "GET k", "DEL other").replies();

            assertThat(replies).containsExactly(Errors.OUT_OF_MEMORY, Reply.Bulk.of("v"), Reply.ONE);
            cluster.awaitEqualDigests();
        }
    }

    @Test
    void aWriteRefusedForMemorySucceedsOnceKeysAreDeleted() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.tuning(cluster.tuning().withMemoryBytesMax(2_000_000));
            cluster.startAll();
            TestClient client = new TestClient();
            String value = "x".repeat(190_000);
            int taken = 0;
            while (client.run(cluster, "SET k" + taken + " " + value).replies().equals(List.of(Reply.OK))) {
                taken++;
            }

            assertThat(taken).isEqualTo(10);
            assertThat(cluster.leader().memoryBytes()).isBetween(1_900_000L, 2_000_000L);
            assertThat(client.run(cluster, "SET small v").replies()).containsExactly(Reply.OK);
            assertThat(client.run(cluster, "DEL k0").replies()).containsExactly(Reply.ONE);
            assertThat(client.run(cluster, "SET k10 " + value).replies()).containsExactly(Reply.OK);
            assertThat(client.run(cluster, "SET k11 " + value).replies()).containsExactly(Errors.OUT_OF_MEMORY);
            assertThat(client.run(cluster, "FLUSHALL").replies()).containsExactly(Reply.OK);
            assertThat(cluster.leader().memoryBytes()).isZero();
            assertThat(client.run(cluster, "SET k10 " + value).replies()).containsExactly(Reply.OK);
            cluster.awaitEqualDigests();
        }
    }

    @Test
    void withoutFreeSpaceWritesAreRefusedAndReadsContinue() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.startAll();
            new TestClient().run(cluster, "SET k v");
            cluster.stop("a");
            cluster.tuning(cluster.tuning().withFreeBytesMin(Long.MAX_VALUE / 2));
            Replica leader = cluster.start("a").replica();
            Await.until("it leads", leader::isLeader);

            Await.until(
                    "writes are refused",
                    () -> TestClient.get(new TestClient().send(leader, "SET k w"))
                            .equals(new Result.Failed(Outcome.TAKES_NO_WRITES, "no space left on the leader's disk")));

            assertThat(TestClient.newest(leader, "GET k")).isIn(Reply.Bulk.of("v"), Reply.Bulk.of("w"));
            CompletableFuture<Boolean> snapshot = new CompletableFuture<>();
            leader.snapshot(snapshot::complete);
            assertThat(TestClient.get(snapshot)).isFalse();
            assertThat(leader.status().problem()).isEmpty();
        }
    }
}
