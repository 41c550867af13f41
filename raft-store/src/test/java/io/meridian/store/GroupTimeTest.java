// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.Task;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.store.time.GroupClock;
import io.meridian.testkit.Await;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys expire on time on real replicas whose wall clocks are wrong. */
final class GroupTimeTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final long LIFE_MILLIS = 700;
    private static final long EARLY_MAX = 250;
    private static final long LATE_MAX = 1_000;

    // A node may lead when it knows the time this accurately, so after late answers its reported time may lag as much.
    private static final long REPORTED_EARLY_MAX = EARLY_MAX + GroupClock.STEP_MICROS / 1_000;

    @TempDir
    Path directory;

    private final TestClient client = new TestClient();

    /** As left by an earlier leader, or by two clocks that were wrong together. */
    @Test
    void timeKeepsAdvancingAfterAnEntryFromAnHourAhead() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.startAll();
            EntryWriter ahead = new EntryWriter();
            ahead.begin(System.currentTimeMillis() + HOUR.toMillis(), 1);
            ahead.add(new Section.Expire(1));
            cluster.leader()
                    .raft()
                    .apply(new Task(ByteBuffer.wrap(ahead.finish().toArray()), _ -> {}));
            client.run(cluster, "SET after v");

            keysExpireOnTime(cluster);
            cluster.stop("a");
            cluster.start("a");
            keysExpireOnTime(cluster);
        }
    }

    /** As after a restart with a long log. A leader that receives no other clock would eventually trust its own. */
    @Test
    @Tag("long")
    void aNewLeaderReceivesTheClockOfAReplicaThatIsStillApplying() throws Exception {
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of("far"))) {
            cluster.startAll();
            cluster.lead("a");
            client.run(cluster, "SET k v");
            cluster.awaitEqualDigests();
            Replica busy = cluster.replica("far");
            CompletableFuture<String> held = new CompletableFuture<>();
            var _ = busy.whenChanged(0, 0, Bytes.of("k"), () -> {
                held.complete(Thread.currentThread().getName());
                goOn.join();
            });
            try {
                client.run(cluster, "SET k w");
                assertThat(TestClient.get(held)).startsWith("JRaft-FSMCaller");

                cluster.lead("b");

                Store leader = cluster.running("b").store();
                long since = leader.context().clock().micros();
                Await.until("it is heard", () -> leader.context().wallClocks().of(List.of("far"), since).length == 2);
            } finally {
                goOn.complete(null);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {3_600_000, -3_600_000, 30_000, -30_000})
    @Tag("long")
    void aLeadersWrongClockChangesNothing(long errorMillis) throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.startAll();
            String wrong = cluster.leaderName();
            cluster.wallError(wrong, Duration.ofMillis(errorMillis));
            keysExpireOnTime(cluster);

            String right = cluster.nodes().stream()
                    .filter(node -> !node.equals(wrong))
                    .findFirst()
                    .orElseThrow();
            cluster.leader().transferLeadership(Optional.of(right), Duration.ofSeconds(5));
            cluster.wallError(wrong, Duration.ZERO);
            keysExpireOnTime(cluster);

            cluster.wallError(wrong, Duration.ofMillis(errorMillis));
            cluster.nodes().forEach(cluster::stop);
            cluster.startAll();
            keysExpireOnTime(cluster);
        }
    }

    /** The next leader learns the offset even if nothing is written. */
    @Test
    @Tag("long")
    void theNextLeaderKnowsTheOffsetOfGroupTime() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.nodes().forEach(node -> cluster.wallError(node, HOUR));
            cluster.startAll();
            client.run(cluster, "SET t v PX 600000");
            cluster.nodes().forEach(node -> cluster.wallError(node, Duration.ZERO));
            Await.until("all serve", () -> cluster.replicas().stream().allMatch(Replica::isServing));
            Await.until(
                    "all report its expiry by the correct wall clock",
                    () -> cluster.replicas().stream().allMatch(replica -> {
                        long end = ((Reply.Int) TestClient.read(replica, "PEXPIRETIME t")).value();
                        long left = ((Reply.Int) TestClient.read(replica, "PTTL t")).value();
                        return Math.abs(end - System.currentTimeMillis() - left) < REPORTED_EARLY_MAX;
                    }));

            Replica first = cluster.leader();
            Await.until("another leads", () -> {
                first.transferLeadership(Optional.empty(), Duration.ofSeconds(5));
                return cluster.leader() != first;
            });

            keysExpireOnTime(cluster);
        }
    }

    /** It would return expired keys. Neither the new leader nor a replica that asks it may answer. */
    @Test
    @Tag("long")
    void noLinearizableReadRunsBeforeTheTimeIsKnown() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.startAll();
            client.run(cluster, "SET k v");
            cluster.nodes().forEach(cluster::stop);
            // No two clocks agree, so the elected node waits a while before it trusts any.
            cluster.wallError("a", Duration.ofMinutes(-1));
            cluster.wallError("b", Duration.ofMinutes(1));
            for (String node : cluster.nodes()) {
                cluster.start(node);
            }

            boolean isStarted = false;
            while (!isStarted) {
                for (Replica replica : cluster.replicas()) {
                    Object answer = TestClient.readLinearizable(replica, "GET k")
                            .handle((reply, failure) -> failure == null ? reply : failure)
                            .get(30, TimeUnit.SECONDS);
                    isStarted = isStarted || cluster.replicas().stream().anyMatch(Replica::isLeader);
                    assertThat(isStarted || answer instanceof TestClient.ReadFailed)
                            .as("%s before a leader knew the time", answer)
                            .isTrue();
                }
            }
        }
    }

    /** Checks relative and absolute expiry, and that the reported expiry times are right. */
    private void keysExpireOnTime(StoreCluster cluster) {
        long started = System.currentTimeMillis();
        long date = started + LIFE_MILLIS;
        long index = client.run(
                        cluster, "SET long v PX 600000", "SET lock me PX " + LIFE_MILLIS, "SET until v PXAT " + date)
                .index();
        Replica leader = cluster.leader();
        // On a busy machine leadership may move at any time.
        Await.until("who is read has the keys", () -> leader.isServing() && leader.appliedIndex() >= index);
        assertThat(leader.agreedClockMicros() / 1_000)
                .isBetween(started - REPORTED_EARLY_MAX, System.currentTimeMillis() + EARLY_MAX);
        long written = System.currentTimeMillis();
        assertThat(((Reply.Int) TestClient.read(leader, "PEXPIRETIME long")).value())
                .isBetween(started + 600_000 - REPORTED_EARLY_MAX, written + 600_000 + LATE_MAX);

        expiresBetween(leader, "lock", started + LIFE_MILLIS - EARLY_MAX, written + LIFE_MILLIS + LATE_MAX);
        expiresBetween(leader, "until", date - EARLY_MAX, date + LATE_MAX);
        assertThat(client.run(cluster, "SET lock other NX", "DEL lock").replies())
                .containsExactly(Reply.OK, Reply.ONE);
    }

    /**
     * A busy machine may read late. What counts is the start of the last read that saw the key, and the end of the
     * first that did not.
     */
    private static void expiresBetween(Replica leader, String key, long earliest, long latest) {
        Await.until(key + " has ended", () -> {
            long asked = System.currentTimeMillis();
            boolean isShown = TestClient.read(leader, "EXISTS " + key).equals(Reply.ONE);
            assertThat(isShown ? asked : latest).as("%s is shown at", key).isLessThanOrEqualTo(latest);
            assertThat(isShown ? earliest : System.currentTimeMillis())
                    .as("%s is gone at", key)
                    .isGreaterThanOrEqualTo(earliest);
            return !isShown;
        });
    }
}
