// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.keyspace.NumberedView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StreamValueTest {
    private static StreamEntry entry(long id, String... arguments) {
        return new StreamEntry(
                new StreamId(id, id % 3),
                List.of(arguments).stream().map(Bytes::of).toList());
    }

    private static List<StreamEntry> all(StreamValue stream, boolean upwards) {
        List<StreamEntry> entries = new ArrayList<>();
        stream.visit(StreamId.ZERO, StreamId.MAX, upwards, entries::add);
        return entries;
    }

    /** Compares with a sorted map. Copies taken at any time must stay unchanged. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void agreesWithASortedMap(long seed) {
        Random random = new Random(seed);
        TreeMap<StreamId, StreamEntry> expected = new TreeMap<>();
        StreamValue stream = new StreamValue();
        List<StreamEntry> frozen = List.of();
        StreamValue copy = stream.frozen();
        for (int step = 1; step < 6_000; step++) {
            if (random.nextInt(3) > 0) {
                StreamEntry entry = random.nextBoolean()
                        ? entry(step, "name", "v" + step)
                        : entry(step, "name", "x".repeat(random.nextInt(200)), "other", "");
                stream.add(entry);
                expected.put(entry.id(), entry);
            } else if (!expected.isEmpty()) {
                StreamId id = new StreamId(random.nextInt(step + 1), random.nextInt(3));
                assertThat(stream.remove(id)).isEqualTo(expected.remove(id) != null);
                assertThat(stream.countAfter(id, 150))
                        .isEqualTo(Math.min(150, expected.tailMap(id, false).size()));
            }
            if (random.nextInt(200) == 0) {
                TrimOptions trim = new TrimOptions();
                trim.take(new io.meridian.engine.option.ArgReader(
                        io.meridian.engine.Args.of("MAXLEN", "" + random.nextInt(expected.size() + 10)), 0));
                long gone = stream.trim(trim, NumberedView.forQuery(new GroupKeys(1), 0, 0, 0, 0, 0));
                for (; gone > 0; gone--) {
                    expected.pollFirstEntry();
                }
            }
            if (random.nextInt(300) == 0) {
                assertThat(all(copy, true)).isEqualTo(frozen);
                copy = stream.frozen();
                frozen = List.copyOf(expected.values());
                if (random.nextBoolean()) {
                    // Both continue from here, sharing one array.
                    StreamValue other = stream;
                    stream = copy;
                    copy = other;
                }
            }
        }
        assertThat(stream.size()).isEqualTo(expected.size());
        assertThat(all(stream, true)).isEqualTo(List.copyOf(expected.values()));
        assertThat(all(stream, false))
                .isEqualTo(List.copyOf(expected.descendingMap().values()));
        StreamValue read = (StreamValue) StreamValue.TYPE.reader().apply(new ByteReader(Bytes.of(written(stream))));
        assertThat(written(read)).isEqualTo(written(stream));
        assertThat(read.memoryBytes()).isEqualTo(stream.memoryBytes());
    }

    private static byte[] written(StreamValue stream) {
        ByteWriter out = new ByteWriter(256);
        stream.writeTo(out);
        return out.toArray();
    }

    /** A client can set the counter this high, and the stream must still survive a snapshot. */
    @Test
    void entriesAddedMayWrapAround() {
        StreamValue stream = new StreamValue();
        stream.add(entry(1, "name", "value"));
        stream.set(stream.lastId(), StreamId.ZERO, Long.MAX_VALUE);
        stream.add(entry(2, "name", "value"));

        StreamValue read = (StreamValue) StreamValue.TYPE.reader().apply(new ByteReader(Bytes.of(written(stream))));

        assertThat(read.added()).isEqualTo(Long.MIN_VALUE);
    }

    @Test
    void corruptBytesAreRejected() {
        StreamValue stream = new StreamValue();
        for (int i = 1; i < 150; i++) {
            stream.add(entry(i, "name", "value"));
        }
        ConsumerGroup group = new ConsumerGroup(new StreamId(50, 0), 50);
        for (int i = 1; i < 50; i++) {
            group.assign(new StreamId(i, i % 3), group.consumer(Bytes.of("c" + i % 3), 7), 8, 1);
        }
        stream.add(Bytes.of("group"), group);
        byte[] written = written(stream);
        Random random = new Random(1);
        for (int i = 0; i < 3_000; i++) {
            byte[] damaged = written.clone();
            damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
            try {
                ByteReader in = new ByteReader(Bytes.of(damaged));
                StreamValue read = (StreamValue) StreamValue.TYPE.reader().apply(in);
                // The corruption may only have changed a string or a number; if it changed a count, bytes are left
                // over.
                assertThat(written(read)).isEqualTo(Arrays.copyOf(damaged, damaged.length - in.remaining()));
            } catch (CorruptBytesException rejected) {
                assertThat(rejected).hasMessageNotContaining("null");
            }
        }
    }
}
