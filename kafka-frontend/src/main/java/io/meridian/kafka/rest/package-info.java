// SPDX-License-Identifier: Apache-2.0
/**
 * Upstash's Kafka REST API, as a service of the REST port.
 *
 * <p>Start reading at {@link io.meridian.kafka.rest.RestGateway}.
 */
@NullMarked
package io.meridian.kafka.rest;

import org.jspecify.annotations.NullMarked;
