// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicConfig;
import io.meridian.kafka.cluster.Brokers.Member;
import io.meridian.metadata.HostPort;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BrokersTest {
    private static final HostPort A = new HostPort("a.example", 9092);
    private static final HostPort B = new HostPort("b.example", 9092);
    private static final HostPort C = new HostPort("c.example", 9092);
    private static final Topic TOPIC = new Topic("t", new Topic.Id(1, 1), 6, TopicConfig.DEFAULT, 0);

    private static Brokers of(Member... members) {
        return Brokers.of(A, List.of(A, B, C), List.of(members));
    }

    private static List<String> leadingHosts(Brokers brokers) {
        Map<Integer, String> hosts = brokers.all().stream().collect(Collectors.toMap(Broker::id, Broker::host));
        return IntStream.range(0, TOPIC.partitions())
                .mapToObj(partition -> Objects.requireNonNull(
                        hosts.get(brokers.replicasOf(TOPIC, partition).getFirst())))
                .distinct()
                .toList();
    }

    @Test
    void theGroupsLeaderLeadsAllPartitionsAndCoordinates() {
        Brokers brokers = of(new Member(A, true, false), new Member(B, true, true), new Member(C, true, false));

        assertThat(leadingHosts(brokers)).containsExactly(B.host());
        assertThat(brokers.coordinator(7).host()).isEqualTo(B.host());
        assertThat(brokers.replicasOf(TOPIC, 0)).hasSize(3).doesNotHaveDuplicates();
    }

    @Test
    void withoutItPartitionsAreSpreadOverTheReplicasOrElseOverAll() {
        assertThat(leadingHosts(
                        of(new Member(A, true, false), new Member(B, false, false), new Member(C, true, false))))
                .containsExactlyInAnyOrder(A.host(), C.host());
        assertThat(leadingHosts(of(new Member(A, false, false), new Member(B, false, false))))
                .containsExactlyInAnyOrder(A.host(), B.host());
    }

    @Test
    void nodesBehindOneAddressAreOneBroker() {
        Brokers brokers =
                Brokers.of(A, List.of(A, A, A), List.of(new Member(A, true, false), new Member(A, true, true)));

        assertThat(brokers.all())
                .isEqualTo(of(new Member(A, false, false)).all())
                .hasSize(1);
        assertThat(brokers.replicasOf(TOPIC, 0)).hasSize(1);
    }

    @Test
    void addressesWithTheSameHashKeepDistinctIdsWhileOneIsDown() {
        HostPort one = new HostPort("Aa", 1);
        HostPort other = new HostPort("BB", 1);
        Member up = new Member(other, true, false);
        List<Broker> both = Brokers.of(one, List.of(one, other), List.of(new Member(one, true, false), up))
                .all();

        assertThat(both).extracting(Broker::id).hasSize(2).doesNotHaveDuplicates();
        assertThat(both)
                .containsAll(Brokers.of(one, List.of(other, one), List.of(up)).all());
    }
}
