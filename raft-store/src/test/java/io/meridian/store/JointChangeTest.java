// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import io.meridian.engine.Reply;
import io.meridian.proto.Epoch;
import io.meridian.store.files.StoreException;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replaces voters of a group that has one in each of three regions. A node's region is the letter of its name. */
final class JointChangeTest {
    private static final List<String> VOTERS = List.of("a1", "b1", "c1");

    /** Holds a change in each of its states for long enough to act there, but does not depose the leader. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    @TempDir
    Path directory;

    private StoreCluster ledByB1(String... learners) throws IOException, StoreException {
        StoreCluster cluster = new StoreCluster(directory, VOTERS, List.of(learners));
        Map<String, String> regions = Stream.concat(VOTERS.stream(), Stream.of(learners))
                .collect(Collectors.toMap(node -> node, node -> node.substring(0, 1)));
        cluster.regions(regions, false);
        cluster.tuning(cluster.tuning().withElectionTimeoutMillis(2_000));
        cluster.startAll();
        cluster.lead("b1");
        new TestClient().run(cluster, "INCR n");
        return cluster;
    }

    /** Starts moving a1's vote to a2, and returns the index of the joint configuration once the leader has it. */
    private static long beginReplacement(StoreCluster cluster, String... slowNodes) {
        cluster.delay((from, to) -> from.equals("b1") && List.of(slowNodes).contains(to) ? SLOW_NANOS : 0);
        cluster.want(List.of("a2", "b1", "c1"), Epoch.getDefaultInstance());
        Node leader = cluster.replica("b1").raft();
        Await.until("the leader lists a2", () -> votersOf(leader).contains("a2"));
        return leader.getLastLogIndex();
    }

    private static List<String> votersOf(Node leader) {
        return leader.listPeers().stream().map(PeerId::getIp).toList();
    }

    private static void assertTakesWritesWithout(StoreCluster cluster, String region) {
        cluster.nodes().stream().filter(node -> node.startsWith(region)).forEach(cluster::crash);
        assertThat(new TestClient().run(cluster, "INCR n").replies()).containsExactly(Reply.Int.of(2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "c"})
    @Tag("long")
    void anyRegionMayBeLostInTheJointConfiguration(String region) throws Exception {
        try (StoreCluster cluster = ledByB1("a2")) {
            var _ = beginReplacement(cluster, "a1", "c1");

            assertTakesWritesWithout(cluster, region);
        }
    }

    /** With the longest log, and outside its last configuration, a1 would neither vote nor campaign. */
    @Test
    @Tag("long")
    void theLeaderMayBeLostWhileOnlyTheLeavingVoterCouldHaveTheLastConfiguration() throws Exception {
        try (StoreCluster cluster = ledByB1("a2")) {
            long joint = beginReplacement(cluster, "a2", "c1");
            Node leader = cluster.replica("b1").raft();
            Await.until("the leader has left the joint configuration", () -> leader.getLastLogIndex() > joint);
            Node leaving = cluster.replica("a1").raft();
            var _ = Await.holdsWithin(Duration.ofNanos(SLOW_NANOS / 3), () -> leaving.getLastLogIndex() > joint);

            assertTakesWritesWithout(cluster, "b");
        }
    }

    /** b1 and a2 are a majority of the new voters, but a1 and c1 could have elected a leader without them. */
    @Test
    void noReadIsConfirmedWithoutTheOldVotersUntilTheJointConfigurationIsCommitted() throws Exception {
        try (StoreCluster cluster = ledByB1("a2")) {
            long joint = beginReplacement(cluster, "a1", "c1");

            assertThat(TestClient.newest(cluster.replica("b1"), "EXISTS n")).isEqualTo(Reply.Int.of(1));
            assertThat(cluster.replica("b1").raft().getLastCommittedIndex()).isGreaterThanOrEqualTo(joint);
        }
    }

    @Test
    @Tag("long")
    void allVotersCanBeReplacedAtOnce() throws Exception {
        try (StoreCluster cluster = ledByB1("a2", "b2", "c2")) {
            List<String> wanted = List.of("a2", "b2", "c2");
            cluster.want(wanted, Epoch.getDefaultInstance());

            Await.until(
                    "a new voter leads, and the change is complete",
                    () -> wanted.stream()
                            .map(cluster::replica)
                            .anyMatch(replica -> replica.isLeader()
                                    && replica.members()
                                            .report(false)
                                            .getAwaits()
                                            .isEmpty()));
            assertThat(votersOf(cluster.leader().raft())).containsExactlyInAnyOrderElementsOf(wanted);
            assertThat(new TestClient().run(cluster, "INCR n").replies()).containsExactly(Reply.Int.of(2));
            cluster.awaitEqualDigests();
        }
    }
}
