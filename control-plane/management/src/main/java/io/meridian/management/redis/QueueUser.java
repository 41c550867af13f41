// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.management.json.Doc;
import org.jspecify.annotations.Nullable;

/** A database's queue, in the form of a user of Upstash's QStash. */
public record QueueUser(
        @Doc("The database's 'database_id'.") String id,
        String databaseName,
        String customerId,

        @Doc("For QSTASH_TOKEN. It contains the database's standard token, and so opens its keys too.") @Nullable
        String token,

        @Doc("Reads the queue, including bodies and forwarded headers, but not the signing keys.") @Nullable
        String readOnlyToken,

        @Doc("For QSTASH_URL.") String qstashUrl,

        @Doc("False if the node has the queue switched off.")
        boolean active,

        String state,
        @Doc("'free' or 'paid'.") String type,
        String plan,
        String region,

        @Doc("For the queue and the keys together; 0 for none.")
        long budget,

        boolean prodPackEnabled,
        @Doc("In Unix seconds.") long creationTime,
        @Doc("The longest wait for a response, in seconds.") long timeout,
        @Doc("In bytes.") long maxMessageSize,
        @Doc("The daily message quota; 0 for none.") long maxRequestsPerDay,

        @Doc("The database's rate of commands per node; 0 for no limit.")
        long maxRequestsPerSecond,

        int maxTopics,
        int maxEndpointsPerTopic,
        int maxSchedules,
        int maxQueues,
        int maxRetries,
        @Doc("In seconds.") long maxDelay,
        int maxParallelism,

        @Doc("Always 0: only the database's memory limits its dead letters.")
        long maxDlqSize) {}
