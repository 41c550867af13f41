// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.topic.RecordDivergence;
import io.meridian.engine.topic.TopicTables;
import io.meridian.engine.topic.model.Partition;
import io.meridian.store.state.DatabaseWalk;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The leader epochs of the partitions in a group's old copy of a database. */
final class OldEpochs {
    /** Keeps an operation below 200 KiB. */
    private static final int PARTITIONS_PER_OPERATION = 256;

    private final Map<Long, String> names = new HashMap<>();
    private final Map<Key, Partition> partitions = new TreeMap<>(Comparator.comparing(Key::bytes));

    OldEpochs(DatabaseWalk walk) {
        while (walk.take()) {
            walk.cursor().visitTaken((_, _, _, _) -> {}, (tagged, value) -> {
                int tag = tagged.at(0) & 0xFF;
                Key key = Key.ofBytes(tagged.slice(1, tagged.length()));
                if (tag == TopicTables.NAMES.tag()) {
                    names.put(key.firstNumber(), TopicTables.NAMES.codec().decode(value));
                } else if (tag == TopicTables.PARTITIONS.tag()) {
                    partitions.put(key, TopicTables.PARTITIONS.codec().decode(value));
                }
            });
        }
    }

    /** The operations that report them to the database's new owner, in order. */
    List<RecordDivergence> toOperations(int currentEpoch) {
        List<RecordDivergence.Copy> copies = new ArrayList<>();
        partitions.forEach((key, partition) -> {
            String topic = names.get(key.firstNumber());
            if (topic != null) {
                copies.add(
                        new RecordDivergence.Copy(topic, (int) key.afterNumber().firstNumber(), partition.epochs()));
            }
        });
        List<RecordDivergence> operations = new ArrayList<>();
        int from = 0;
        do {
            int to = Math.min(from + PARTITIONS_PER_OPERATION, copies.size());
            operations.add(new RecordDivergence(currentEpoch, copies.subList(from, to), to == copies.size()));
            from = to;
        } while (from < copies.size());
        return operations;
    }
}
