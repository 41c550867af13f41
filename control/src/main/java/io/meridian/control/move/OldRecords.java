// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.queue.model.JsonWriter;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader;
import io.meridian.engine.segment.SegmentReader.Location;
import io.meridian.engine.segment.SegmentReader.Range;
import io.meridian.engine.topic.TopicTables;
import io.meridian.store.state.DatabaseWalk;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** The segments that a group has added to its old copy of a database's topics, for an operator to produce again. */
final class OldRecords {
    private static final int CHUNK_BYTES = 1 << 20;

    private final Map<Long, String> names = new HashMap<>();
    private final Map<Key, Segment> segments = new TreeMap<>(Comparator.comparing(Key::bytes));

    /** Finds the segments that were created since a failover. Its leader epoch has extended no earlier one. */
    OldRecords(DatabaseWalk walk, long failoverMillis) {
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
        segments.values().removeIf(segment -> segment.createdMillis() < failoverMillis);
        segments.keySet().removeIf(key -> !names.containsKey(key.firstNumber()));
    }

    boolean isEmpty() {
        return segments.isEmpty();
    }

    /** Writes and syncs a file with one JSON object for each batch. */
    void save(SegmentReader reader, CleanupQueue.Partition source, Path path) throws IOException {
        try (FileOutputStream file = new FileOutputStream(path.toFile())) {
            OutputStream out = new BufferedOutputStream(file);
            for (Map.Entry<Key, Segment> row : segments.entrySet()) {
                copy(reader, new Location(source.group(), source.database(), row.getValue()), row.getKey(), out);
            }
            out.flush();
            file.getFD().sync();
        }
    }

    private void copy(SegmentReader reader, Location location, Key key, OutputStream out) throws IOException {
        for (long offset = location.segment().baseOffset();
                offset < location.segment().endOffset(); ) {
            Bytes rest = reader.read(location, new Range(offset, Long.MAX_VALUE, CHUNK_BYTES, true));
            do {
                BatchHeader header = BatchHeader.of(rest);
                Bytes line = new JsonWriter()
                        .open('{')
                        .field("topic", String.valueOf(names.get(key.firstNumber())))
                        .field("partition", key.afterNumber().firstNumber())
                        .field("baseOffset", header.baseOffset())
                        .name("batchBase64")
                        .base64(rest.slice(0, header.totalBytes()))
                        .close('}')
                        .toBytes();
                out.write(line.array(), line.offset(), line.length());
                out.write('\n');
                offset = header.endOffset();
                rest = rest.slice(header.totalBytes(), rest.length());
            } while (!rest.isEmpty());
        }
    }
}
