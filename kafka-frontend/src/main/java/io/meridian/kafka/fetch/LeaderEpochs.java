// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.fetch;

import io.meridian.engine.topic.ReadBounds;
import io.meridian.engine.topic.model.Partition;
import org.apache.kafka.common.protocol.Errors;

/** Kafka's rules for leader epochs (KIP-320), by which a consumer notices that a failover has removed records. */
public final class LeaderEpochs {
    private LeaderEpochs() {}

    /** The last epoch up to a requested one, and the offset after its last record. */
    public record End(int epoch, long offset) {
        static final End UNKNOWN = new End(-1, -1);
    }

    /** Compares the epoch that a client takes to be current with the real one. */
    static Errors check(int assumed, int current) {
        if (assumed == FetchPosition.NO_EPOCH || assumed == current) {
            return Errors.NONE;
        }
        return assumed < current ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH;
    }

    public static End endOf(int requested, ReadBounds.Result bounds) {
        if (requested < 0 || requested > bounds.epoch()) {
            return End.UNKNOWN;
        }
        End end = endInOwnHistory(requested, bounds);
        long shared = bounds.partition().beforeDivergence(requested, end.offset());
        return shared < end.offset() ? new End(requested, shared) : end;
    }

    private static End endInOwnHistory(int requested, ReadBounds.Result bounds) {
        int epoch = requested;
        for (Partition.EpochStart start : bounds.partition().epochs()) {
            if (start.epoch() > requested) {
                return new End(epoch, start.offset());
            }
            epoch = start.epoch();
        }
        return new End(
                requested == bounds.epoch() ? requested : epoch,
                bounds.partition().endOffset());
    }

    /** The epoch in which an offset was or will be written; -1 if that is forgotten. */
    static int epochAt(long offset, ReadBounds.Result bounds) {
        if (offset >= bounds.partition().endOffset()) {
            return bounds.epoch();
        }
        return bounds.partition().epochs().reversed().stream()
                .filter(start -> start.offset() <= offset)
                .map(Partition.EpochStart::epoch)
                .findFirst()
                .orElse(FetchPosition.NO_EPOCH);
    }
}
