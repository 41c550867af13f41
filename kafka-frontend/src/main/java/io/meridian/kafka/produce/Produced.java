// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.produce;

import org.apache.kafka.common.requests.ApiError;

/** Where a {@link NewRecord} was appended. After an error, the offset and the timestamp are -1. */
public record Produced(String topic, int partition, long offset, long timestamp, ApiError error) {
    static Produced failed(String topic, int partition, ApiError error) {
        return new Produced(topic, partition, -1, -1, error);
    }
}
