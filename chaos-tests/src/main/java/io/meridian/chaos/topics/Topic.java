// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics;

import io.meridian.chaos.history.Events;
import io.meridian.chaos.topics.check.Client;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** The topic of one workload, with the names of its groups and keys, and the events of its clients. */
record Topic(String name, KafkaClients clients, Events events) {
    static final int PARTITIONS = 3;

    /** Makes the log grow fast enough for snapshots. */
    private static final String PADDING = " " + "x".repeat(500);

    static String padded(String value) {
        return value + PADDING;
    }

    /** A damaged padding stays part of the value, which then is one that nobody produced. */
    static String unpadded(String stored) {
        return stored.endsWith(PADDING) ? stored.substring(0, stored.length() - PADDING.length()) : stored;
    }

    TopicPartition partition(int index) {
        return new TopicPartition(name, index);
    }

    List<TopicPartition> partitions() {
        return IntStream.range(0, PARTITIONS).mapToObj(this::partition).toList();
    }

    /** The group to which a member or a transactional producer commits. Also the latter's transactional id. */
    String groupOf(Client client) {
        return name + "." + client.reader();
    }

    /** The set to which the bridge clients add their values. */
    String key() {
        return "added:" + name;
    }
}
