// SPDX-License-Identifier: Apache-2.0
/**
 * The routes below {@code /v2/kafka}, where a database is a Kafka cluster.
 *
 * <p>Start reading at {@link io.meridian.management.kafka.TopicEndpoints}. The routes of the cluster itself are in
 * {@link io.meridian.management.redis.KafkaClusterEndpoints}.
 */
@NullMarked
package io.meridian.management.kafka;

import org.jspecify.annotations.NullMarked;
