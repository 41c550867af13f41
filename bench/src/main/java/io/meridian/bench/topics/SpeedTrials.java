// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.topics;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.docs.Samples;
import io.meridian.bench.load.SteadyReads;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/** The trials of throughput and latency. Each has a topic of its own, and reads back all that it has produced. */
record SpeedTrials(Setup setup) {
    private static final long LATENCY_PAUSE_NANOS = Duration.ofMillis(5).toNanos();
    /** The latency trial has one record for this many of the other trials. */
    private static final int LATENCY_DIVISOR = 400;

    private static final String KEY = "read-while-producing";

    Map<Figure, Double> throughput(Contender system) throws IOException, InterruptedException {
        int records = setup.records();
        try (Topic topic = Topic.create(system, Topic.PARTITIONS, setup)) {
            syncDisks();
            Contender.Cost produced = system.costOf(() -> topic.produce(records));
            syncDisks();
            Contender.Cost consumed = system.costOf(() -> topic.consume(records));
            topic.finish();
            return Map.of(
                    Figure.PRODUCED, produced.perSecond(records),
                    Figure.PRODUCED_CPU, produced.cpuMicrosPer(records),
                    Figure.CONSUMED, consumed.perSecond(records),
                    Figure.CONSUMED_CPU, consumed.cpuMicrosPer(records));
        }
    }

    /** Times each record from the producer's call until the consumer has it. */
    Map<Figure, Double> latency(Contender system) throws IOException, InterruptedException {
        int records = Math.ceilDiv(setup.records(), LATENCY_DIVISOR);
        AtomicLongArray sentNanos = new AtomicLongArray(records);
        Samples millis = new Samples();
        try (Topic topic = Topic.create(system, Topic.PARTITIONS, setup)) {
            syncDisks();
            CompletableFuture<Void> sending = CompletableFuture.runAsync(
                    () -> sendSteadily(topic, sentNanos),
                    task -> Thread.ofPlatform().daemon().start(task));
            // The topic began with one record in each partition.
            topic.consume(
                    records, number -> millis.add(Samples.millisSince(sentNanos.get((int) number - Topic.PARTITIONS))));
            sending.join();
            topic.finish();
        }
        return Map.of(Figure.LATENCY_P50, millis.median(), Figure.LATENCY_P99, millis.percentile(99));
    }

    private static void sendSteadily(Topic topic, AtomicLongArray sentNanos) {
        for (int i = 0; i < sentNanos.length(); i++) {
            LockSupport.parkNanos(LATENCY_PAUSE_NANOS);
            sentNanos.set(i, System.nanoTime());
            topic.send();
        }
        topic.flush();
    }

    /** Reads a key on the node that takes the records, while they are produced at full speed. */
    Map<Figure, Double> redis(Contender meridian, Target leader) throws IOException, InterruptedException {
        try (RespClient client = RespClient.open(leader, Duration.ofSeconds(10))) {
            var _ = client.call("SET", KEY, "value");
        }
        try (Topic topic = Topic.create(meridian, Topic.PARTITIONS, setup)) {
            SteadyReads eventual = SteadyReads.start(leader.withConsistency("eventual"), KEY);
            SteadyReads linearizable = SteadyReads.start(leader.withConsistency("linearizable"), KEY);
            Histogram eventualNanos;
            Histogram linearizableNanos;
            try {
                syncDisks();
                eventual.startRecording();
                linearizable.startRecording();
                topic.produce(setup.records());
            } finally {
                eventualNanos = eventual.stop();
                linearizableNanos = linearizable.stop();
            }
            topic.consume(setup.records());
            topic.finish();
            return Map.of(
                    Figure.EVENTUAL_GET_P99, eventualNanos.getValueAtPercentile(99) / 1e6,
                    Figure.LINEARIZABLE_GET_P99, linearizableNanos.getValueAtPercentile(99) / 1e6);
        }
    }

    /** Writes out the page cache, so that no measurement pays for what an earlier one has left unsynced. */
    private void syncDisks() throws IOException, InterruptedException {
        Process sync = new ProcessBuilder(
                        "sync", "--file-system", setup.workspace().folder().toString())
                .start();
        if (sync.waitFor() != 0) {
            throw new IOException("'sync' has failed for " + setup.workspace().folder());
        }
    }
}
