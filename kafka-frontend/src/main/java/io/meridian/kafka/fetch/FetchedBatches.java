// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.fetch;

import io.meridian.engine.Bytes;
import io.meridian.engine.topic.ReadPartitions;
import io.meridian.engine.topic.model.TopicError;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * What a fetch has read from one partition.
 *
 * @param state the partition when it was read; its offsets are -1 if it is unknown or forbidden
 * @param batches complete ones, of which the first may start before the position
 */
public record FetchedBatches(Errors error, ReadPartitions.Result state, Bytes batches) {
    private static final ReadPartitions.Result UNKNOWN =
            new ReadPartitions.Result(TopicError.NONE, "", 0, -1, -1, -1, -1, Optional.empty(), List.of(), -1);

    static FetchedBatches failed(Errors error) {
        return new FetchedBatches(error, UNKNOWN, Bytes.EMPTY);
    }

    boolean isFailed() {
        return error != Errors.NONE;
    }
}
