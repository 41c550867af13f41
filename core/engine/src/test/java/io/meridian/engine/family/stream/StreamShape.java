// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.Bytes;
import java.util.List;

/** Builds streams for tests in other packages. */
public final class StreamShape {
    private StreamShape() {}

    /** A stream with this many entries, some of which are pending for one consumer. */
    public static StreamValue of(int entries, int delivered) {
        StreamValue stream = new StreamValue();
        ConsumerGroup group = new ConsumerGroup(StreamId.ZERO, 0);
        for (int i = 1; i <= entries; i++) {
            StreamId id = new StreamId(2_000_000_000_000L + i, 0);
            stream.add(new StreamEntry(
                    id, List.of(Bytes.of("temperature"), Bytes.of("" + i % 40), Bytes.of("place"), Bytes.of("p" + i))));
            if (i <= delivered) {
                group.assign(id, group.consumer(Bytes.of("c"), 1), 1, 1);
            }
        }
        if (delivered > 0) {
            stream.add(Bytes.of("group"), group);
        }
        return stream;
    }

    /** A stream with one entry that tracks this many idempotent IDs for each of several producers. */
    public static StreamValue sentBy(int producers, int entries) {
        StreamValue stream = of(1, 0);
        Producers all = new Producers();
        for (int i = 1; i <= producers * entries; i++) {
            StreamId id = new StreamId(2_000_000_000_000L + i, 0);
            all.add(Bytes.of("producer:" + i % producers), Bytes.of("message:" + (10_000_000 + i)), id, id.millis());
        }
        stream.setProducers(all);
        return stream;
    }
}
