// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;

/** The rules for the fields of a ConsumerGroupHeartbeat: those of KIP-848, and a limit on regular expressions. */
final class HeartbeatRules {
    private static final int JOIN_EPOCH = 0;
    private static final int STATIC_LEAVE_EPOCH = -2;

    /** Of a regular expression with its counted repetitions written out, which is how RE2/J compiles it. */
    private static final int REGEX_SIZE_MAX = 10_000;

    /** A counted repetition, with the end of the group or quotation that it repeats, if it follows one. */
    private static final Pattern REPETITION = Pattern.compile("(\\)|\\\\E)?\\{(\\d+)(?:,(\\d*))?\\}");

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
        if (request.subscribedTopicRegex() != null && isTooLarge(request.subscribedTopicRegex())) {
            throw Errors.INVALID_REGULAR_EXPRESSION.exception(
                    "the regular expression is too long, or repeats too much");
        }
    }

    /** Overestimates: it assumes that all repeated groups are nested, and that each spans the whole expression. */
    static boolean isTooLarge(String regex) {
        double ofGroups = 1;
        double ofCharacters = 1;
        Matcher repetition = REPETITION.matcher(regex);
        while (regex.length() <= REGEX_SIZE_MAX && repetition.find()) {
            String upper = Objects.requireNonNullElse(repetition.group(3), "");
            double count = Math.max(1, Double.parseDouble(upper.isEmpty() ? repetition.group(2) : upper));
            if (repetition.group(1) == null) {
                ofCharacters += count;
            } else {
                ofGroups *= count;
            }
        }
        return (regex.length() + ofCharacters) * ofGroups > REGEX_SIZE_MAX;
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw Errors.INVALID_REQUEST.exception(problem);
        }
    }
}
