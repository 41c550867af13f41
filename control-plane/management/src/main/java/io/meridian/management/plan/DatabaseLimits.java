// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.plan;

import io.meridian.management.json.Closed;
import io.meridian.management.json.Doc;
import io.meridian.metadata.limit.Limit;
import io.meridian.proto.LimitsRecord;
import org.jspecify.annotations.Nullable;

/** The limits of a database or a plan in the API. An absent one is the node's; in a request it stays as it is. */
@Closed
public record DatabaseLimits(
        @Doc("For keys and values.") @Nullable Long memoryBytes,
        @Doc("Per node.") @Nullable Long commandsPerSecond,
        @Doc("Over all nodes, per UTC day.") @Nullable Long commandsPerDay,
        @Doc("Per node.") @Nullable Long connections,
        @Nullable Long requestBytes,
        @Nullable Long replyBytes,
        @Doc("How many steps one script may run.") @Nullable Long scriptSteps,

        @Doc("How much of a node's time slow commands may take; 0 for no limit.") @Nullable
        Long timePerMinuteMillis,

        @Doc("The idle time after which it leaves memory; 0 for never.") @Nullable
        Long sleepAfterMillis,

        @Doc("How many messages its queue accepts per UTC day.") @Nullable
        Long messagesPerDay,

        @Doc("The size of its topics' records on one replica.") @Nullable
        Long topicDiskBytes,

        @Doc("1 if its values may go to disk, or 0. If absent, they may if `memory_bytes` exceeds a node's memory.")
        @Nullable
        Long coldValues) {
    public static DatabaseLimits of(LimitsRecord limits) {
        return new DatabaseLimits(
                Limit.MEMORY_BYTES.of(limits),
                Limit.COMMANDS_PER_SECOND.of(limits),
                Limit.COMMANDS_PER_DAY.of(limits),
                Limit.CONNECTIONS.of(limits),
                Limit.REQUEST_BYTES.of(limits),
                Limit.REPLY_BYTES.of(limits),
                Limit.SCRIPT_STEPS.of(limits),
                Limit.TIME_PER_MINUTE_MILLIS.of(limits),
                Limit.SLEEP_AFTER_MILLIS.of(limits),
                Limit.MESSAGES_PER_DAY.of(limits),
                Limit.TOPIC_DISK_BYTES.of(limits),
                Limit.COLD_VALUES.of(limits));
    }

    public @Nullable Long valueOf(Limit limit) {
        return switch (limit) {
            case MEMORY_BYTES -> memoryBytes;
            case COMMANDS_PER_SECOND -> commandsPerSecond;
            case COMMANDS_PER_DAY -> commandsPerDay;
            case CONNECTIONS -> connections;
            case REQUEST_BYTES -> requestBytes;
            case REPLY_BYTES -> replyBytes;
            case SCRIPT_STEPS -> scriptSteps;
            case TIME_PER_MINUTE_MILLIS -> timePerMinuteMillis;
            case SLEEP_AFTER_MILLIS -> sleepAfterMillis;
            case MESSAGES_PER_DAY -> messagesPerDay;
            case TOPIC_DISK_BYTES -> topicDiskBytes;
            case COLD_VALUES -> coldValues;
        };
    }
}
