// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.fetch;

import io.meridian.kafka.record.TopicRecord;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * The decoded records of one partition.
 *
 * @param nextOffset where to go on; it also passes markers and aborted records
 * @param endOffset the end at the fetch's isolation level
 * @param leaderEpoch the current one of the replica that was read
 */
public record FetchedRecords(
        Errors error, List<TopicRecord> records, long nextOffset, long startOffset, long endOffset, int leaderEpoch) {}
