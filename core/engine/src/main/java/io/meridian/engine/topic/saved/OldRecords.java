// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.saved;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.queue.model.JsonWriter;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.TopicTables;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The segments of a group's old copy of a database's topics, for an operator to produce again. */
public final class OldRecords implements BiConsumer<Bytes, Bytes> {
    private final Map<Long, String> names = new TreeMap<>();
    private final Map<Key, Segment> segments = new TreeMap<>(Comparator.comparing(Key::bytes));

    /** A segment, and the partition that it belongs to. */
    public record Found(String topic, long partition, Segment segment) {
        /** Describes one of its batches as a JSON object. */
        public Bytes jsonOf(Bytes batch) {
            return new JsonWriter()
                    .open('{')
                    .field("topic", topic)
                    .field("partition", partition)
                    .field("baseOffset", BatchHeader.of(batch).baseOffset())
                    .name("batchBase64")
                    .base64(batch)
                    .close('}')
                    .toBytes();
        }
    }

    @Override
    public void accept(Bytes key, Bytes value) {
        if (TopicTables.NAMES.has(key)) {
            names.put(Table.keyIn(key).firstNumber(), TopicTables.NAMES.codec().decode(value));
        } else if (Segment.TABLE.has(key)) {
            segments.put(Table.keyIn(key), Segment.TABLE.codec().decode(value));
        }
    }

    /** The segments of existing topics that were created since a time, by topic, partition and offset. */
    public List<Found> since(long millis) {
        List<Found> found = new ArrayList<>();
        segments.forEach((key, segment) -> {
            String topic = names.get(key.firstNumber());
            if (topic != null && segment.createdMillis() >= millis) {
                found.add(new Found(topic, key.afterNumber().firstNumber(), segment));
            }
        });
        return found;
    }
}
