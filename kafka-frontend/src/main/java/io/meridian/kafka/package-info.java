// SPDX-License-Identifier: Apache-2.0
/**
 * Topics for Kafka clients and over HTTP. This module checks and translates requests; the state machine is in
 * {@code engine.topic}, and the files are in {@code store.segment} (ADR 0087).
 *
 * <p>Start reading at {@link io.meridian.kafka.api.KafkaApi}.
 */
@NullMarked
package io.meridian.kafka;

import org.jspecify.annotations.NullMarked;
