// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.produce;

/** Where a {@link NewRecord} was appended. */
public record Produced(String topic, int partition, long offset, long timestamp) {}
