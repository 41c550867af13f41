// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.produce;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchBuilder;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A record to append.
 *
 * @param partition if absent, the key decides it
 * @param timestamp if absent, the current time
 */
public record NewRecord(
        String topic,
        OptionalInt partition,
        OptionalLong timestamp,
        @Nullable Bytes key,
        @Nullable Bytes value,
        List<BatchBuilder.Header> headers) {}
