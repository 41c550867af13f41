// SPDX-License-Identifier: Apache-2.0
/**
 * The server's side of the SASL mechanisms PLAIN and SCRAM, without Kafka's framing.
 *
 * <p>Start reading at {@link io.meridian.kafka.sasl.SaslMechanism}.
 */
@NullMarked
package io.meridian.kafka.sasl;

import org.jspecify.annotations.NullMarked;
