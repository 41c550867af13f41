// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.topics;

import io.meridian.bench.machine.Compilers;
import io.meridian.bench.system.KafkaCluster;
import io.meridian.bench.system.MeridianRegion;
import io.meridian.bench.table.Results;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Starts the selected systems, and lets them take turns at the selected trials. */
final class Stages {
    /** The heap that Kafka's start script gives a broker. */
    private static final int HEAP_MEBIBYTES = 1024;

    private final Setup setup;
    private final Set<Part> parts;
    private final Set<Column> peers;
    private final Results results;
    private final SpeedTrials speed;

    Stages(Setup setup, Set<Part> parts, Set<Column> peers, Results results) {
        this.setup = setup;
        this.parts = parts;
        this.peers = peers;
        this.results = results;
        this.speed = new SpeedTrials(setup);
    }

    void run() throws IOException, InterruptedException {
        boolean isCompared = parts.contains(Part.THROUGHPUT) || parts.contains(Part.LATENCY);
        if (isCompared || parts.contains(Part.REDIS)) {
            boolean needsKafka = isCompared && !peers.isEmpty();
            try (MeridianRegion region = startMeridian("meridian", HEAP_MEBIBYTES);
                    KafkaCluster kafka = needsKafka ? startKafka() : null) {
                measureSpeed(region, kafka);
                finish(region);
            }
        }
        if (parts.contains(Part.LARGE) || parts.contains(Part.PARTITIONS)) {
            try (MeridianRegion region = startMeridian("small-heap", setup.smallHeapMebibytes())) {
                measureHeap(region);
                finish(region);
            }
        }
    }

    private MeridianRegion startMeridian(String name, int heapMebibytes) throws IOException, InterruptedException {
        results.announce("starting Meridian with heaps of " + heapMebibytes + " MiB");
        String javaOpts = "-Xms%dm -Xmx%dm %s"
                .formatted(heapMebibytes, heapMebibytes, setup.workspace().javaOpts());
        return MeridianRegion.startWithKafka(
                setup.workspace().launcher(), setup.workspace().folder().resolve(name), javaOpts);
    }

    private KafkaCluster startKafka() throws IOException, InterruptedException {
        results.announce("starting Kafka");
        return KafkaCluster.start(setup.kafkaLibs(), setup.workspace().folder().resolve("kafka"));
    }

    private static Contender contender(MeridianRegion region) {
        String servers =
                region.voters().stream().map(MeridianRegion.Node::kafkaAddress).collect(Collectors.joining(","));
        return new Contender(Column.MERIDIAN, servers, region.pids());
    }

    private void measureSpeed(MeridianRegion region, @Nullable KafkaCluster kafka)
            throws IOException, InterruptedException {
        Contender meridian = contender(region);
        List<Contender> systems = new ArrayList<>(List.of(meridian));
        warmUp(meridian);
        if (kafka != null) {
            peers.forEach(column -> systems.add(new Contender(column, kafka.bootstrapServers(), kafka.pids())));
            warmUp(systems.getLast());
        }
        for (int round = 0; round < setup.rounds(); round++) {
            for (Contender system : round % 2 == 0 ? systems : systems.reversed()) {
                measure(Part.THROUGHPUT, system, () -> speed.throughput(system));
                measure(Part.LATENCY, system, () -> speed.latency(system));
            }
            measure(
                    Part.REDIS,
                    meridian,
                    () -> speed.redis(meridian, region.leader().target()));
        }
    }

    /** Repeats the throughput trial while the servers' JIT compilers are busy. */
    private void warmUp(Contender system) throws IOException, InterruptedException {
        if (setup.warmUp().isPositive()) {
            results.announce("warming up " + system.column());
            Compilers compilers = new Compilers(system.pids(), setup.warmUp());
            do {
                var _ = speed.throughput(system);
            } while (compilers.wereBusy());
        }
    }

    private void measureHeap(MeridianRegion region) throws IOException, InterruptedException {
        Contender meridian = contender(region);
        HeapTrials heap = new HeapTrials(setup, meridian);
        measure(Part.LARGE, meridian, heap::largeTopic);
        measure(Part.PARTITIONS, meridian, heap::manyPartitions);
    }

    private void measure(Part part, Contender system, Results.Trial trial) throws IOException, InterruptedException {
        if (parts.contains(part)) {
            results.measure(system.column(), trial);
        }
    }

    private void finish(MeridianRegion region) throws InterruptedException {
        // The trials also succeed with only two nodes.
        region.requireAlive();
        if (setup.workspace().isProfiled()) {
            region.stop();
        }
    }
}
