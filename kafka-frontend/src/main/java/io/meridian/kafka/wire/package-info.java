// SPDX-License-Identifier: Apache-2.0
/**
 * The Kafka port: frames, the order of requests and responses, and the memory that they may use.
 *
 * <p>Start reading at {@link io.meridian.kafka.wire.KafkaConnection}.
 */
@NullMarked
package io.meridian.kafka.wire;

import org.jspecify.annotations.NullMarked;
