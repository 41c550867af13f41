// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.cluster;

import io.meridian.kafka.api.TopicRights;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/** A user's rights as the bit fields of Kafka's {@code authorized_operations}. */
final class AuthorizedOperations {
    /** Every user may use these on the cluster. Creating a topic depends on its name. */
    static final int CLUSTER =
            bits(true, AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS, AclOperation.IDEMPOTENT_WRITE);

    private AuthorizedOperations() {}

    static int ofTopic(TopicRights rights, String topic) {
        return bits(rights.mayDescribe(topic), AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS)
                | bits(rights.mayConsume(topic), AclOperation.READ)
                | bits(rights.mayProduce(topic), AclOperation.WRITE)
                | bits(
                        rights.mayAdminister(topic),
                        AclOperation.CREATE,
                        AclOperation.DELETE,
                        AclOperation.ALTER,
                        AclOperation.ALTER_CONFIGS);
    }

    private static int bits(boolean isAllowed, AclOperation... operations) {
        return isAllowed
                ? Stream.of(operations)
                        .mapToInt(operation -> 1 << operation.code())
                        .sum()
                : 0;
    }
}
