// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.AuthorizationException;

/** Finds out with Java's clients what a user may do. */
record RightsProbe(KafkaClients clients) {
    @FunctionalInterface
    private interface Attempt {
        void run() throws Exception;
    }

    private static boolean isAllowed(Attempt attempt) {
        try {
            attempt.run();
            return true;
        } catch (Exception failed) {
            for (Throwable cause = failed; cause != null; cause = cause.getCause()) {
                if (cause instanceof AuthorizationException) {
                    return false;
                }
            }
            throw new AssertionError(failed);
        }
    }

    boolean produces(String topic) {
        try (KafkaProducer<String, String> producer = clients.producer()) {
            return isAllowed(() ->
                    producer.send(new ProducerRecord<>(topic, 0, null, "value")).get());
        }
    }

    boolean transacts(String id, String topic) {
        try (KafkaProducer<String, String> producer =
                clients.with("transactional.id", id).producer()) {
            return isAllowed(() -> {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(topic, 0, null, "value")).get();
                producer.commitTransaction();
            });
        }
    }

    /** Joins the group, reads a record of the topic, which must have one, and commits. */
    boolean consumes(String topic, String group) {
        try (KafkaConsumer<String, String> consumer = clients.with("group.id", group)
                .with("group.protocol", "consumer")
                .with("enable.auto.commit", false)
                .with("fetch.max.wait.ms", 50)
                .consumer()) {
            return isAllowed(() -> {
                consumer.subscribe(List.of(topic));
                assertThat(consumer.poll(Duration.ofMinutes(1))).isNotEmpty();
                consumer.commitSync();
            });
        }
    }

    boolean creates(String topic) {
        try (Admin admin = clients.admin()) {
            return isAllowed(() -> admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                    .all()
                    .get());
        }
    }

    boolean deletes(String topic) {
        try (Admin admin = clients.admin()) {
            return isAllowed(() -> admin.deleteTopics(List.of(topic)).all().get());
        }
    }

    boolean deletesGroup(String group) {
        try (Admin admin = clients.admin()) {
            return isAllowed(
                    () -> admin.deleteConsumerGroups(List.of(group)).all().get());
        }
    }

    Set<String> topics() throws Exception {
        try (Admin admin = clients.admin()) {
            return admin.listTopics().names().get();
        }
    }
}
