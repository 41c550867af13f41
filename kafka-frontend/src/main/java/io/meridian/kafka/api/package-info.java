// SPDX-License-Identifier: Apache-2.0
/**
 * What the handlers of Kafka's requests, and of the HTTP API, are given and must provide.
 *
 * <p>Start reading at {@link io.meridian.kafka.api.KafkaApi} and {@link io.meridian.kafka.api.TopicSession}.
 */
@NullMarked
package io.meridian.kafka.api;

import org.jspecify.annotations.NullMarked;
