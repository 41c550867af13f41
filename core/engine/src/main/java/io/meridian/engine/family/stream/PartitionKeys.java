// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.PartitionKey;
import io.meridian.engine.topic.model.TopicLimits;
import java.util.List;
import java.util.Optional;

/**
 * Recognizes the stream reads that are meant for partitions of topics. A {@link PartitionKey} names a partition only
 * while there is no key of that name, in numbered database 0 of the main group.
 */
final class PartitionKeys {
    private static final Reply.Failure MIXED =
            new Reply.Failure("ERR XREAD cannot read partitions of topics together with other streams");

    private PartitionKeys() {}

    /** Throws {@link Errors#READS_PARTITION} if a key that was not found names a partition. */
    static void checkMissing(KeyspaceView keys, Bytes key) {
        if (isPartition(keys, key)) {
            throw new CommandException(Errors.READS_PARTITION);
        }
    }

    /** The same for the keys of XREAD, of which some may name partitions that do not exist yet. */
    static void check(KeyspaceView view, List<Bytes> keys, List<Optional<StreamValue>> streams) {
        for (int i = 0; i < keys.size(); i++) {
            if (streams.get(i).isEmpty() && isPartition(view, keys.get(i))) {
                boolean isMixed = streams.stream().anyMatch(Optional::isPresent)
                        || keys.stream().anyMatch(key -> PartitionKey.of(key).isEmpty());
                throw new CommandException(isMixed ? MIXED : Errors.READS_PARTITION);
            }
        }
    }

    private static boolean isPartition(KeyspaceView keys, Bytes key) {
        PartitionKey named = PartitionKey.of(key).orElse(null);
        if (named == null || keys.number() != 0 || keys.hiddenBytes() == 0) {
            return false;
        }
        KeyOwnership partial = keys.partialOwnership();
        return (partial == null || partial.isMain())
                && new TopicState(keys.hiddenKeys(), TopicLimits.DEFAULT, List.of())
                        .topics()
                        .find(named.topic())
                        .filter(topic -> named.partition() < topic.partitions())
                        .isPresent();
    }
}
