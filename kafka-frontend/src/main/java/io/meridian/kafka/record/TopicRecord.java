// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.record;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A decoded record. Its bytes may be slices of its batch. */
public record TopicRecord(
        long offset,
        long timestamp,
        @Nullable Bytes key,
        @Nullable Bytes value,
        List<BatchBuilder.Header> headers) {
    /** What the objects of a record or a header take besides their content. */
    private static final int OVERHEAD_BYTES = 80;

    /** An estimate of the memory that it holds. */
    public int bytes() {
        int bytes = OVERHEAD_BYTES + lengthOf(key) + lengthOf(value);
        for (BatchBuilder.Header header : headers) {
            bytes += OVERHEAD_BYTES + header.name().length() + lengthOf(header.value());
        }
        return bytes;
    }

    private static int lengthOf(@Nullable Bytes bytes) {
        return bytes == null ? 0 : bytes.length();
    }
}
