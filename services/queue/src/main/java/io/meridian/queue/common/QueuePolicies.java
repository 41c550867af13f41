// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.common;

import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.metadata.Database;
import io.meridian.metadata.limit.Limit;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntToLongFunction;

/**
 * Finds a database's {@link QueuePolicy}, with its limits lowered to what the node and the database's quota allow.
 * Thread-safe.
 *
 * @param standard of the databases that have none of their own
 * @param configured by the names of configured databases
 * @param commandBytesMax the node's size limit for commands and for their replies
 * @param memoryBytesMax a database's current memory limit, by its id
 */
public record QueuePolicies(
        QueuePolicy standard,
        Map<String, QueuePolicy> configured,
        int commandBytesMax,
        IntToLongFunction memoryBytesMax) {
    /** The part of a command that is left for a message's URL, headers and options. */
    private static final int ENVELOPE_BYTES = 128 * 1024;

    /** The log may use up to 1/N of a database's memory. */
    private static final int LOG_MEMORY_DIVISOR = 8;

    public QueuePolicy of(Database database) {
        QueuePolicy policy = database.isCreated() ? standard : configured.getOrDefault(database.name(), standard);
        long commandBytes = Math.min(
                commandBytesMax,
                Math.min(
                        database.quota().requestBytes().orElse(Long.MAX_VALUE),
                        database.quota().replyBytes().orElse(Long.MAX_VALUE)));
        QueueLimits given = policy.limits();
        QueueLimits limits = new QueueLimits(
                Math.min(given.messageBytes(), messageBytesIn(commandBytes)),
                given.delayMillis(),
                given.timeoutMillis(),
                given.retries(),
                given.parallelism(),
                given.hostParallelism(),
                given.schedules(),
                given.queues(),
                given.urlGroups(),
                given.endpoints(),
                ownMessagesPerDay(database).orElse(given.messagesPerDay()),
                Math.min(given.logBytes(), memoryBytesMax.applyAsLong(database.id()) / LOG_MEMORY_DIVISOR),
                given.logMillis(),
                given.deadLetterMillis());
        return new QueuePolicy(
                limits,
                policy.allowedDestinations(),
                policy.configuredKeys(),
                policy.signsStandardWebhooks(),
                policy.followsRedirects());
    }

    private static Optional<Long> ownMessagesPerDay(Database database) {
        return database.record().map(record -> Limit.MESSAGES_PER_DAY.of(record.getLimits()));
    }

    /** The largest body that fits into a command of this size. */
    public static int messageBytesIn(long commandBytes) {
        return Math.toIntExact(commandBytes - Math.min(ENVELOPE_BYTES, commandBytes / 2));
    }
}
