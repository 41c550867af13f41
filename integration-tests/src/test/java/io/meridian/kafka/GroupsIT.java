// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.topic.EnsureTopic;
import io.meridian.kafka.GroupMembers.Member;
import io.meridian.testkit.Await;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumer groups with real clients on one node. */
class GroupsIT {
    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private final String topic = KafkaFixture.unique("grouped");
    private final String group = KafkaFixture.unique("group");
    private final TopicPartition first = new TopicPartition(topic, 0);

    @BeforeEach
    void createTopic() {
        var _ = HandlerPort.inSession(
                        kafka.cluster(), KafkaFixture.NODE, session -> session.write(new EnsureTopic(topic, 4)))
                .join();
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aMemberCommitsAndItsGroupIsDeletedOnceItHasLeft(String protocol) throws Exception {
        try (GroupMembers members = new GroupMembers(group, protocol);
                Admin admin = kafka.clients().admin()) {
            Member member = members.join(kafka.clients(), topic);
            members.awaitEachHas(4);
            Map<TopicPartition, OffsetAndMetadata> offsets = Map.of(first, new OffsetAndMetadata(7, "note"));
            member.consumer.commitSync(offsets);

            assertThat(member.consumer.committed(Set.of(first))).isEqualTo(offsets);
            assertThat(describe(admin).groupState()).isEqualTo(GroupState.STABLE);
            assertThat(admin.listGroups().all().get())
                    .extracting(GroupListing::groupId)
                    .contains(group);
            assertThatThrownBy(admin.deleteConsumerGroups(List.of(group)).all()::get)
                    .hasCauseInstanceOf(GroupNotEmptyException.class);
            assertThatThrownBy(admin.deleteConsumerGroupOffsets(group, Set.of(first))
                            .all()::get)
                    .hasCauseInstanceOf(GroupSubscribedToTopicException.class);

            members.leave(member);
            assertThat(offsetsOf(admin)).isEqualTo(offsets);
            admin.deleteConsumerGroups(List.of(group)).all().get();
            assertThat(offsetsOf(admin)).isEmpty();
            assertThat(admin.listGroups().all().get())
                    .extracting(GroupListing::groupId)
                    .doesNotContain(group);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void membersShareThePartitionsAndAStaticOneReturnsWithoutARebalance(String protocol) {
        KafkaClients fixed = kafka.clients().with("group.instance.id", "fixed");
        try (GroupMembers members = new GroupMembers(group, protocol)) {
            Member staying = members.join(kafka.clients(), topic);
            members.awaitEachHas(4);
            Member restarting = members.join(fixed, topic);
            members.awaitEachHas(2);
            List<Set<TopicPartition>> before = members.assignments();
            int revocations = staying.revocations;

            members.leave(restarting);
            members.join(fixed, topic);
            members.awaitEachHas(2);
            assertThat(members.assignments()).isEqualTo(before);
            assertThat(staying.revocations).isEqualTo(revocations);

            members.leave(staying);
            members.awaitEachHas(4);
        }
    }

    @Tag("long")
    @Test
    void aRegularExpressionFindsItsTopicAndItsNewPartitions() throws Exception {
        try (GroupMembers members = new GroupMembers(group, "consumer");
                Admin admin = kafka.clients().admin()) {
            Member member = members.add(kafka.clients());
            member.consumer.subscribe(new SubscriptionPattern(topic.replace("grouped", "gro.+")), member);
            members.awaitEachHas(4);

            admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(6)))
                    .all()
                    .get();
            members.awaitEachHas(6);
        }
    }

    @Tag("long")
    @Test
    void aClassicGroupChangesItsProtocolWhileItRuns() {
        try (GroupMembers old = new GroupMembers(group, "classic");
                GroupMembers upgraded = new GroupMembers(group, "consumer")) {
            old.join(kafka.clients(), topic);
            old.awaitEachHas(4);
            Member added = upgraded.join(kafka.clients(), topic);
            Await.until("both protocols share the partitions", () -> {
                old.poll();
                upgraded.poll();
                return added.consumer.assignment().size() == 2;
            });
            old.awaitEachHas(2);

            upgraded.leave(added);
            old.awaitEachHas(4);
        }
    }

    @Tag("long")
    @Test
    void offsetsCanBeSetAndDeletedAndGoWithTheirTopic() throws Exception {
        TopicPartition second = new TopicPartition(topic, 1);
        try (Admin admin = kafka.clients().admin()) {
            admin.alterConsumerGroupOffsets(
                            group, Map.of(first, new OffsetAndMetadata(1), second, new OffsetAndMetadata(2)))
                    .all()
                    .get();
            assertThat(describe(admin).isSimpleConsumerGroup()).isTrue();

            admin.deleteConsumerGroupOffsets(group, Set.of(first)).all().get();
            assertThat(offsetsOf(admin)).containsOnlyKeys(second);

            admin.deleteTopics(List.of(topic)).all().get();
            createTopic();
            assertThat(offsetsOf(admin)).isEmpty();
        }
    }

    @Tag("long")
    @Test
    void kafkajs() throws Exception {
        try (Admin admin = kafka.clients().admin()) {
            String name = "kafkajs-grouped";
            admin.createTopics(List.of(new NewTopic(name, 4, (short) 1))).all().get();
            Map<TopicPartition, OffsetAndMetadata> start = IntStream.range(0, 4)
                    .boxed()
                    .collect(Collectors.toMap(
                            partition -> new TopicPartition(name, partition), _ -> new OffsetAndMetadata(0)));
            admin.alterConsumerGroupOffsets("kafkajs-group", start).all().get();
        }
        kafka.clients().runNode("kafka-groups.mjs", 2);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"kafka", "confluent_kafka"})
    void python(String module) {
        kafka.clients().runPython(module, "groups_" + module + ".py", 1);
    }

    private ConsumerGroupDescription describe(Admin admin) throws Exception {
        return admin.describeConsumerGroups(List.of(group))
                .all()
                .get()
                .values()
                .iterator()
                .next();
    }

    private Map<TopicPartition, OffsetAndMetadata> offsetsOf(Admin admin) throws Exception {
        return admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
    }
}
