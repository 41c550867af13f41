// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.model;

/** A producer id with one of its epochs. */
public record ProducerEpoch(long producerId, int epoch) {}
