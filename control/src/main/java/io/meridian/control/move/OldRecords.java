// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.queue.model.JsonWriter;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.TopicTables;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** The segments of a group's old copy of a database's topics, for an operator to produce again. */
final class OldRecords {
    private final Map<Long, String> names = new HashMap<>();
    private final Map<Key, Segment> segments = new TreeMap<>(Comparator.comparing(Key::bytes));

    /** Finds the segments that were created since a time. */
    OldRecords(OldState.Walk walk, long sinceMillis) {
        while (walk.take()) {
            walk.cursor().visitTaken((_, _, _, _) -> {}, (tagged, value) -> {
                int tag = tagged.at(0) & 0xFF;
                Key key = Key.ofBytes(tagged.slice(1, tagged.length()));
                if (tag == TopicTables.NAMES.tag()) {
                    names.put(key.firstNumber(), TopicTables.NAMES.codec().decode(value));
                } else if (tag == Segment.TABLE.tag()) {
                    segments.put(key, Segment.TABLE.codec().decode(value));
                }
            });
        }
        segments.values().removeIf(segment -> segment.createdMillis() < sinceMillis);
        segments.keySet().removeIf(key -> !names.containsKey(key.firstNumber()));
    }

    boolean isEmpty() {
        return segments.isEmpty();
    }

    /** Writes and syncs a file with one JSON object for each batch. */
    void save(OldState.Batches source, Path path) throws IOException {
        try (FileOutputStream file = new FileOutputStream(path.toFile())) {
            OutputStream out = new BufferedOutputStream(file);
            for (Map.Entry<Key, Segment> row : segments.entrySet()) {
                source.read(row.getValue(), batch -> write(batch, row.getKey(), out));
            }
            out.flush();
            file.getFD().sync();
        }
    }

    private void write(Bytes batch, Key key, OutputStream out) throws IOException {
        Bytes line = new JsonWriter()
                .open('{')
                .field("topic", String.valueOf(names.get(key.firstNumber())))
                .field("partition", key.afterNumber().firstNumber())
                .field("baseOffset", BatchHeader.of(batch).baseOffset())
                .name("batchBase64")
                .base64(batch)
                .close('}')
                .toBytes();
        out.write(line.array(), line.offset(), line.length());
        out.write('\n');
    }
}
