// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import java.util.concurrent.TimeUnit;

/**
 * The quotas of one database's queue. Each write carries those of the node that sent it, and the database keeps the
 * latest, so that all replicas apply the same. A component that is added later is 0 in older rows and writes,
 * so it must take 0 to mean its default.
 *
 * <p>Limit (messages): Message: body | {queue.message-bytes}, by default about 10 MiB | 412 {@code maxMessageSize}, in
 * bytes
 *
 * <p>Limit (messages): Message: delay | {queue.delay-max} | 412 {@code maxDelay}, in seconds
 *
 * <p>Limit (messages): Message: retries | {queue.retries-max} | 412 {@code maxRetries}
 *
 * <p>Limit (messages): Schedules of a database | {queue.schedules-max} | 412 {@code maxSchedules}
 *
 * <p>Limit (messages): FIFO queues of a database | {queue.queues-max} | 412 {@code maxQueues}
 *
 * <p>Limit (messages): FIFO queue's parallelism | {queue.parallelism} | 412 {@code maxParallelism}
 *
 * <p>Limit (messages): URL groups of a database | {queue.url-groups-max} | 412 {@code maxUrlGroups}
 *
 * <p>Limit (messages): URL group's endpoints | {queue.endpoints-max} | 412 {@code maxEndpointsPerUrlGroup}
 *
 * <p>Limit (messages): Messages per day | {queue.messages-per-day} | 429
 *
 * @param parallelism how many requests may be unanswered
 * @param hostParallelism how many of them may go to one host, unless a flow-control key sets a parallelism
 * @param messagesPerDay 0 for no limit
 * @param logBytes the size of the finished messages and their events, beyond which the oldest are removed
 */
public record QueueLimits(
        int messageBytes,
        long delayMillis,
        long timeoutMillis,
        int retries,
        int parallelism,
        int hostParallelism,
        int schedules,
        int queues,
        int urlGroups,
        int endpoints,
        long messagesPerDay,
        long logBytes,
        long logMillis,
        long deadLetterMillis) {
    /** The limits of a database that has stored none yet. Changing them needs a feature level. */
    public static final QueueLimits INITIAL = new QueueLimits(
            10 << 20,
            TimeUnit.DAYS.toMillis(366),
            TimeUnit.HOURS.toMillis(2),
            100,
            200,
            100,
            1_000,
            100,
            100,
            100,
            0,
            32 << 20,
            TimeUnit.DAYS.toMillis(7),
            TimeUnit.DAYS.toMillis(7));

    public QueueLimits withMessagesPerDay(long messages) {
        return new QueueLimits(
                messageBytes,
                delayMillis,
                timeoutMillis,
                retries,
                parallelism,
                hostParallelism,
                schedules,
                queues,
                urlGroups,
                endpoints,
                messages,
                logBytes,
                logMillis,
                deadLetterMillis);
    }
}
