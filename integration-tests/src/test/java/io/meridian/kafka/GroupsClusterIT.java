// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.engine.topic.EnsureTopic;
import io.meridian.kafka.GroupMembers.Member;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Consumer groups whose coordinator is on another node, and changes. */
@Tag("long")
class GroupsClusterIT {
    @TempDir
    Path folder;

    @Test
    void membersKeepTheirPartitionsAndOffsetsWhileTheLeaderChanges() throws Exception {
        try (LocalCluster cluster =
                LocalCluster.start(KafkaFixture.plan(new ClusterPlan(List.of("ap"), 3, 0, "")), folder)) {
            Supplier<String> leader = () -> cluster.leader("ap").orElseThrow();
            Runnable transfer = () -> Await.until(
                    "the leadership is transferred",
                    () -> cluster.leader("ap")
                            .filter(node -> cluster.replica(node, "ap")
                                    .transferLeadership(Optional.empty(), Duration.ofSeconds(5)))
                            .isPresent());
            assertUndisturbedBy(cluster, "ap-1", List.of(transfer, () -> cluster.kill(leader.get())));
        }
    }

    @Test
    void membersInAnotherRegionKeepTheirPartitionsAndOffsetsWhileTheDatabaseMoves() throws Exception {
        ClusterPlan plan = KafkaFixture.plan(new ClusterPlan(List.of("ap", "eu"), 1, 0, ""));
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            assertUndisturbedBy(
                    cluster,
                    "eu-1",
                    List.of(() ->
                            operator.runUntilDone("ap-1", "move-database?pause-ms=20000&name=default&to=eu&run=1")));
        }
    }

    private static void assertUndisturbedBy(LocalCluster cluster, String node, List<Runnable> faults) {
        KafkaFixture.awaitTopics(cluster, node);
        var _ = HandlerPort.inSession(cluster, node, session -> session.write(new EnsureTopic("t", 4)))
                .join();
        KafkaClients clients = KafkaClients.of(cluster, node);
        try (GroupMembers classic = new GroupMembers("old", "classic");
                GroupMembers modern = new GroupMembers("new", "consumer")) {
            List<Member> members = List.of(
                    classic.join(clients, "t"),
                    classic.join(clients, "t"),
                    modern.join(clients, "t"),
                    modern.join(clients, "t"));
            classic.awaitEachHas(2);
            modern.awaitEachHas(2);
            Supplier<List<String>> states = () -> members.stream()
                    .map(member -> member.consumer.groupMetadata() + " " + member.consumer.assignment() + " "
                            + member.revocations)
                    .toList();
            List<String> before = states.get();
            long offset = 0;
            members.forEach(member -> member.consumer.commitSync(offsetsOf(member, 0)));
            for (Runnable fault : faults) {
                fault.run();
                for (Member member : members) {
                    assertThat(member.consumer.committed(member.consumer.assignment()))
                            .isEqualTo(offsetsOf(member, offset));
                    member.consumer.commitSync(offsetsOf(member, offset + 1));
                }
                offset++;
                classic.poll();
                modern.poll();
                assertThat(states.get()).isEqualTo(before);
            }

            classic.leave(members.getFirst());
            modern.leave(members.getLast());
            classic.awaitEachHas(4);
            modern.awaitEachHas(4);
        }
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsetsOf(Member member, long offset) {
        return member.consumer.assignment().stream()
                .collect(Collectors.toMap(partition -> partition, _ -> new OffsetAndMetadata(offset)));
    }
}
