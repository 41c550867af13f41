// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.saved;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.topic.RecordDivergence;
import io.meridian.engine.topic.TopicTables;
import io.meridian.engine.topic.model.Partition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The leader epochs of the partitions in a group's old copy of a database. */
public final class OldEpochs implements BiConsumer<Bytes, Bytes> {
    /** Keeps an operation below 200 KiB. */
    private static final int PARTITIONS_PER_OPERATION = 256;

    private final Map<Long, String> names = new HashMap<>();
    private final Map<Key, Partition> partitions = new TreeMap<>(Comparator.comparing(Key::bytes));

    @Override
    public void accept(Bytes key, Bytes value) {
        if (TopicTables.NAMES.has(key)) {
            names.put(Table.keyIn(key).firstNumber(), TopicTables.NAMES.codec().decode(value));
        } else if (TopicTables.PARTITIONS.has(key)) {
            partitions.put(Table.keyIn(key), TopicTables.PARTITIONS.codec().decode(value));
        }
    }

    /** The operations that report them to the database's new owner, in order. */
    public List<RecordDivergence> toOperations(int currentEpoch) {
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
