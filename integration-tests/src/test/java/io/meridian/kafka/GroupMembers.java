// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import io.meridian.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** Java consumers of one group, polled in turn by the test's thread. They keep their partitions paused. */
final class GroupMembers implements AutoCloseable {
    private final List<Member> members = new ArrayList<>();
    private final String group;
    private final String protocol;

    /** One consumer, which counts how often it has had to give up partitions. */
    static final class Member implements ConsumerRebalanceListener {
        final KafkaConsumer<String, String> consumer;
        int revocations;

        private Member(KafkaConsumer<String, String> consumer) {
            this.consumer = consumer;
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            partitions.forEach(partition -> consumer.seek(partition, 0));
            consumer.pause(partitions);
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            revocations++;
        }
    }

    /** @param protocol "classic" or "consumer" */
    GroupMembers(String group, String protocol) {
        this.group = group;
        this.protocol = protocol;
    }

    /** Adds a consumer that has not subscribed yet. */
    Member add(KafkaClients clients) {
        KafkaClients member =
                clients.with("group.id", group).with("group.protocol", protocol).with("enable.auto.commit", false);
        members.add(new Member(
                (protocol.equals("classic") ? member.with("heartbeat.interval.ms", 100) : member).consumer()));
        return members.getLast();
    }

    Member join(KafkaClients clients, String topic) {
        Member member = add(clients);
        member.consumer.subscribe(List.of(topic), member);
        return member;
    }

    void leave(Member member) {
        members.remove(member);
        member.consumer.close();
    }

    void poll() {
        members.forEach(member -> member.consumer.poll(Duration.ofMillis(10)));
    }

    /** Polls until each member has this many partitions, and none is assigned twice. */
    void awaitEachHas(int partitions) {
        Await.until(() -> "each member has " + partitions + " partitions: " + assignments(), () -> {
            poll();
            return assignments().stream().allMatch(assigned -> assigned.size() == partitions)
                    && assignments().stream().flatMap(Set::stream).distinct().count()
                            == (long) partitions * members.size();
        });
    }

    List<Set<TopicPartition>> assignments() {
        return members.stream().map(member -> member.consumer.assignment()).toList();
    }

    @Override
    public void close() {
        members.forEach(member -> member.consumer.close(CloseOptions.timeout(Duration.ofSeconds(5))));
    }
}
