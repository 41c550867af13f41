// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.wire;

import java.util.function.IntSupplier;

/**
 * The limits of the Kafka port.
 *
 * @param requestBytesMax of one request of an authenticated client
 * @param budgetBytes for the responses of all clients; their parsed requests get as much again
 * @param loginMillis how long a client may stay without access to a database
 * @param idleMillis how long a client may stay without a request
 */
public record KafkaLimits(
        int requestBytesMax, long budgetBytes, IntSupplier connectionsMax, long loginMillis, long idleMillis) {}
