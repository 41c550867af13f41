// SPDX-License-Identifier: Apache-2.0
/**
 * Benchmarks Kafka topics beside three Kafka brokers ({@code bench topics}), with Kafka's Java client for both. Start
 * reading at {@link io.meridian.bench.topics.TopicsCommand}.
 */
@NullMarked
package io.meridian.bench.topics;

import org.jspecify.annotations.NullMarked;
