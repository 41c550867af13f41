// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.survival;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.geo.SimulatedWan;
import io.meridian.bench.load.Payloads;
import io.meridian.bench.load.RespLoad;
import io.meridian.bench.load.RespLoad.KeyOrder;
import io.meridian.bench.load.RespLoad.Shape;
import io.meridian.bench.load.RespLoad.Verb;
import io.meridian.bench.load.StopCondition;
import io.meridian.bench.load.Workers;
import io.meridian.bench.machine.Compilers;
import io.meridian.bench.system.MeridianRegion;
import io.meridian.bench.table.Results;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Measures writes and reads while all regions are up. The databases take turns, so that noise affects both. */
final class SpeedTrials {
    static final int ROUND_TRIP_MILLIS = SimulatedWan.roundTripMillis(MeridianRegion.HOME, SimulatedWan.SECOND);

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int KEYS = 10_000;
    private static final String VALUE = Payloads.value(100);
    private static final int WRITERS = 8;
    private static final int CONNECTIONS = 50;
    private static final int USUAL_PIPELINE = 16;

    /** With 50,000 writes in flight, a round trip of 80 ms allows 625,000 a second. */
    private static final int DEEP_PIPELINE = 1_000;

    private final MeridianRegion cluster;
    private final Duration time;

    private interface Trial {
        Map<Figure, Double> run(Column column) throws IOException, InterruptedException;
    }

    /** @param time the duration of each write load */
    SpeedTrials(MeridianRegion cluster, Duration time) {
        this.cluster = cluster;
        this.time = time;
    }

    /** Writes the keys, and runs loads until the JIT compilers are idle or the timeout has passed. */
    void warmUp(Duration timeout) throws IOException, InterruptedException {
        Compilers compilers = new Compilers(cluster.pids(), timeout);
        for (Column column : Column.values()) {
            RespLoad.fill(column.atLeader(cluster), CONNECTIONS, KEYS, VALUE.length());
            awaitReplicas(column);
        }
        while (compilers.wereBusy()) {
            for (Column column : Column.values()) {
                var _ = rate(column, USUAL_PIPELINE);
                var _ = rate(column, DEEP_PIPELINE);
                var _ = reads(column);
            }
        }
    }

    void round(Results results) throws IOException, InterruptedException {
        List<Trial> trials = List.of(
                this::reads,
                column -> latency(column, 1, Figure.WRITE_P50, Figure.WRITE_P99),
                column -> latency(column, WRITERS, Figure.WRITERS_P50, Figure.WRITERS_P99),
                column -> Map.of(Figure.USUAL_PIPELINE, rate(column, USUAL_PIPELINE)),
                column -> Map.of(Figure.DEEP_PIPELINE, rate(column, DEEP_PIPELINE)));
        for (Trial trial : trials) {
            for (Column column : Column.values()) {
                results.measure(column, () -> trial.run(column));
            }
        }
    }

    private Map<Figure, Double> latency(Column column, int clients, Figure p50, Figure p99)
            throws IOException, InterruptedException {
        Target leader = column.atLeader(cluster);
        Histogram nanos = new ConcurrentHistogram(3);
        Workers.run(clients, clients, number -> {
            try (RespClient client = RespClient.open(leader, TIMEOUT)) {
                long end = System.nanoTime() + time.toNanos();
                while (System.nanoTime() - end < 0) {
                    // Without random pauses, clients fall into step and share their log entries.
                    Thread.sleep(clients == 1 ? 0 : ThreadLocalRandom.current().nextInt(ROUND_TRIP_MILLIS));
                    long started = System.nanoTime();
                    client.call("SET", Payloads.key(number), VALUE);
                    nanos.recordValue(System.nanoTime() - started);
                }
            }
        });
        return Map.of(p50, nanos.getValueAtPercentile(50) / 1e6, p99, nanos.getValueAtPercentile(99) / 1e6);
    }

    private double rate(Column column, int pipeline) throws IOException, InterruptedException {
        Shape shape = new Shape(List.of(Verb.SET), CONNECTIONS, pipeline, VALUE.length(), KEYS, KeyOrder.RANDOM);
        double rate = RespLoad.run(column.atLeader(cluster), shape, StopCondition.after(time))
                .perSecond();
        awaitReplicas(column);
        return rate;
    }

    /** Replicas that are catching up would take CPU time from the next trial. */
    private void awaitReplicas(Column column) throws IOException, InterruptedException {
        cluster.awaitAll(column.atLeader(cluster));
    }

    private Map<Figure, Double> reads(Column column) throws IOException {
        Target home = column.at(cluster.voters().getFirst());
        Target remote = column.at(cluster.nodesOf(SimulatedWan.SECOND).getFirst());
        return Map.of(
                Figure.EVENTUAL_HOME, readMicros(home, "eventual"),
                Figure.SESSION_HOME, readMicros(home, "session"),
                Figure.EVENTUAL_REMOTE, readMicros(remote, "eventual"),
                Figure.SESSION_REMOTE, readMicros(remote, "session"));
    }

    private double readMicros(Target target, String level) throws IOException {
        Shape shape = new Shape(List.of(Verb.GET), 1, 1, VALUE.length(), KEYS, KeyOrder.RANDOM);
        return 1e3
                * RespLoad.run(target.withConsistency(level), shape, StopCondition.after(time.dividedBy(4)))
                        .p50Millis();
    }
}
