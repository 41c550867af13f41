// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.model;

import io.meridian.engine.Bytes;
import io.meridian.engine.Xxh3;
import java.util.List;
import java.util.stream.Stream;

/**
 * All sequences that a producer has begun since it got its id, one for each partition and producer epoch. It tells a
 * partition that has never had a batch of the producer from one that has forgotten it.
 *
 * @param leaderEpoch the database's when the producer got its id. A later one may have lost some of its batches
 * @param period when it last wrote to any partition; see {@link Producer#period}
 * @param hashes see {@link #hashOf}. A collision only lets a sequence begin anywhere
 */
public record BegunSequences(int leaderEpoch, long period, List<Integer> hashes) {
    /**
     * Limit (kafka): Partitions in which an idempotent producer's first batch is checked, counted again in each of its
     * epochs | {HASHES_MAX} | In further ones it may begin at any sequence, as in Kafka
     *
     * <p>Changing it needs a feature level.
     */
    private static final int HASHES_MAX = 1_024;

    /** Names the topic, because a producer continues its sequence in a topic that was deleted and created again. */
    public static int hashOf(String topic, int partition, int producerEpoch) {
        return (int) Xxh3.hash(Bytes.of(topic + ":" + partition + ":" + producerEpoch));
    }

    /** Whether the producer may have had a batch of this sequence acknowledged. */
    public boolean mayInclude(int hash, int currentLeaderEpoch) {
        return leaderEpoch != currentLeaderEpoch || hashes.size() >= HASHES_MAX || hashes.contains(hash);
    }

    /** These sequences after a batch of one of them, or of a new one. */
    public BegunSequences with(int hash, long newPeriod) {
        return new BegunSequences(
                leaderEpoch,
                newPeriod,
                mayInclude(hash, leaderEpoch)
                        ? hashes
                        : Stream.concat(hashes.stream(), Stream.of(hash)).toList());
    }
}
