// SPDX-License-Identifier: Apache-2.0
/** Topics with real Kafka clients. Start reading at {@link io.meridian.kafka.KafkaFixture}. */
@NullMarked
package io.meridian.kafka;

import org.jspecify.annotations.NullMarked;
