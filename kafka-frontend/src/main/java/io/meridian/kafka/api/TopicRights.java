// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.api;

/**
 * What a user may do with topics and consumer groups, according to its ACL rules or its Kafka credential.
 */
public interface TopicRights {
    /** Whether the user may know that a topic exists, and see its partitions, offsets and settings. */
    default boolean mayDescribe(String topic) {
        return mayConsume(topic) || mayProduce(topic);
    }

    boolean mayConsume(String topic);

    /** Whether the user may see change feeds, which show the names of keys, among the topics that it may consume. */
    default boolean mayReadFeeds() {
        return true;
    }

    /** Also allows the automatic creation of the topic. */
    boolean mayProduce(String topic);

    /** Whether the user may produce at all, if only to some topics. */
    boolean isProducer();

    /** Whether the user may create, configure, truncate and delete a topic. */
    boolean mayAdminister(String topic);

    /** Whether the user may join a group, commit its offsets and describe it. */
    boolean mayUseGroup(String group);

    /** Whether the user may see a group's lag in the metrics and the management API. */
    default boolean mayMonitorGroup(String group) {
        return mayUseGroup(group);
    }

    boolean mayDeleteGroup(String group);

    /** Whether the user may take a transactional id, and so abort the transaction of its last holder. */
    boolean mayTransact(String transactionalId);
}
