// SPDX-License-Identifier: Apache-2.0
/**
 * Appends records: the batches of Kafka's producers, and plain records of other frontends.
 *
 * <p>Start reading at {@link io.meridian.kafka.produce.ProduceApi} and
 * {@link io.meridian.kafka.produce.RecordProducer}.
 */
@NullMarked
package io.meridian.kafka.produce;

import org.jspecify.annotations.NullMarked;
