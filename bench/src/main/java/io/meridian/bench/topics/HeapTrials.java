// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.topics;

import io.meridian.bench.system.HeapProbe;
import java.io.IOException;
import java.util.Map;

/** The trials of heap use, for Meridian nodes with a small heap. Each reads back all that it has produced. */
record HeapTrials(Setup setup, Contender meridian) {
    private static final int MEBIBYTE = 1024 * 1024;
    private static final int HEAPS_AT_FIRST = 2;
    private static final int HEAPS_AT_LAST = 20;
    private static final int MANY_PARTITIONS = 1_000;

    Map<Figure, Double> largeTopic() throws IOException, InterruptedException {
        long recordsPerHeap = (long) setup.smallHeapMebibytes() * MEBIBYTE / RecordSequence.VALUE_BYTES;
        try (Topic topic = Topic.create(meridian, Topic.PARTITIONS, setup)) {
            double before = liveMebibytesAfter(topic, HEAPS_AT_FIRST * recordsPerHeap);
            double after = liveMebibytesAfter(topic, (HEAPS_AT_LAST - HEAPS_AT_FIRST) * recordsPerHeap);
            topic.finish();
            return Map.of(Figure.LARGE_HEAP, after, Figure.LARGE_GROWTH, percentOfHeap(after - before));
        }
    }

    Map<Figure, Double> manyPartitions() throws IOException, InterruptedException {
        int records = setup.records();
        double before;
        try (Topic topic = Topic.create(meridian, Topic.PARTITIONS, setup)) {
            before = liveMebibytesAfter(topic, records);
            topic.finish();
        }
        try (Topic topic = Topic.create(meridian, MANY_PARTITIONS, setup)) {
            Contender.Cost produced = meridian.costOf(() -> topic.produce(records));
            topic.consume(records);
            double after = liveMebibytes();
            topic.finish();
            return Map.of(
                    Figure.PARTITIONS_PRODUCED, produced.perSecond(records),
                    Figure.PARTITIONS_HEAP, after,
                    Figure.PARTITIONS_GROWTH, percentOfHeap(after - before));
        }
    }

    private double liveMebibytesAfter(Topic topic, long records) throws IOException, InterruptedException {
        topic.produce(records);
        topic.consume(records);
        return liveMebibytes();
    }

    /** The largest live heap of the nodes. */
    private double liveMebibytes() throws IOException, InterruptedException {
        long bytes = 0;
        for (long pid : meridian.pids()) {
            bytes = Math.max(bytes, HeapProbe.liveBytes(pid));
        }
        return bytes / (double) MEBIBYTE;
    }

    private double percentOfHeap(double mebibytes) {
        return 100 * mebibytes / setup.smallHeapMebibytes();
    }
}
