// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group;

import io.meridian.kafka.api.RegexLimit;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;

/** The rules for the fields of a ConsumerGroupHeartbeat: those of KIP-848, and a limit on regular expressions. */
final class HeartbeatRules {
    private static final int JOIN_EPOCH = 0;
    private static final int STATIC_LEAVE_EPOCH = -2;

    private HeartbeatRules() {}

    static void check(ConsumerGroupHeartbeatRequestData request, int version) {
        int epoch = request.memberEpoch();
        require(!request.groupId().isBlank(), "the group id is empty");
        require(epoch >= STATIC_LEAVE_EPOCH, "the member epoch is invalid");
        boolean mayLackId = version == 0 && (epoch == JOIN_EPOCH || epoch == STATIC_LEAVE_EPOCH);
        require(mayLackId || !request.memberId().isBlank(), "the member id is empty");
        require(request.instanceId() == null || !request.instanceId().isBlank(), "the instance id is empty");
        require(request.rackId() == null || !request.rackId().isBlank(), "the rack id is empty");
        require(epoch != STATIC_LEAVE_EPOCH || request.instanceId() != null, "a static member needs an instance id");
        if (epoch == JOIN_EPOCH) {
            require(request.rebalanceTimeoutMs() != -1, "a joining member needs a rebalance timeout");
            require(
                    request.topicPartitions() != null
                            && request.topicPartitions().isEmpty(),
                    "a joining member needs an empty list of partitions");
            require(
                    request.subscribedTopicNames() != null || request.subscribedTopicRegex() != null,
                    "a joining member needs topics or a regular expression");
        }
        if (request.subscribedTopicRegex() != null && RegexLimit.isTooLarge(request.subscribedTopicRegex())) {
            throw Errors.INVALID_REGULAR_EXPRESSION.exception(
                    "the regular expression is too long, or repeats too much");
        }
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw Errors.INVALID_REQUEST.exception(problem);
        }
    }
}
