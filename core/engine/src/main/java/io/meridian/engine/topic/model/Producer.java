// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.model;

import java.util.List;

/**
 * What a partition remembers of an idempotent producer.
 *
 * @param recent its last batches, oldest first
 * @param period when it last wrote, as a number of {@code Producers.PERIOD_MILLIS}
 */
public record Producer(int epoch, List<Batch> recent, long period, ProducerHistory history) {
    /** As many as a producer may have in flight. */
    public static final int RECENT_MAX = 5;

    /** A stored batch, with what its producer was told. */
    public record Batch(int firstSequence, int lastSequence, long baseOffset, long maxTimestamp) {}
}
