// SPDX-License-Identifier: Apache-2.0
/**
 * Sends the same requests to Meridian and to a real Kafka broker, and compares the responses.
 *
 * <p>Start reading at {@link io.meridian.kafka.differential.KafkaDifferentialIT}. All accepted differences are in
 * {@link io.meridian.kafka.differential.Intended}.
 */
@NullMarked
package io.meridian.kafka.differential;

import org.jspecify.annotations.NullMarked;
