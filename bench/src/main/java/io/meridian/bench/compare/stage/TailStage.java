// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.stage;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.compare.measure.Recorder;
import io.meridian.bench.compare.measure.Sample;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.compare.workload.MillionKeys;
import io.meridian.bench.compare.workload.Peer;
import io.meridian.bench.compare.workload.Unit;
import io.meridian.bench.compare.workload.Workload;
import io.meridian.bench.load.NumberedKeys;
import io.meridian.bench.load.OpenLoop;
import io.meridian.bench.load.SteadyReads;
import io.meridian.bench.machine.Compilers;
import io.meridian.bench.machine.Machine;
import io.meridian.bench.machine.Usage;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Measures the tail latency of GET beside steady writes and a snapshot, and the resident memory after that load.
 *
 * <p>One system serves both sizes: the larger one adds its keys to those of the smaller.
 */
final class TailStage implements Stage {
    private static final int READS_PER_SECOND = 2_000;
    private static final int WRITES_PER_SECOND = 10_000;
    private static final int WRITE_CONNECTIONS = 10;

    /** One system call for each write would take the generator a large share of a core. */
    private static final int WRITE_BATCH = 10;

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** How long the load runs before it is recorded, so that connection setup is not measured. */
    private static final Duration LEAD = Duration.ofMillis(500);

    private static final List<Size> SIZES = List.of(
            new Size(10, Load.TAIL_1M_P99, Load.TAIL_1M_P999, Load.RESIDENT_1M),
            new Size(1, Load.TAIL_10M_P99, Load.TAIL_10M_P999, Load.RESIDENT_10M));

    private final Plan plan;
    private final Peer peer;
    private final String name;
    private final TailSystem.Opener opener;

    TailStage(Plan plan, Peer peer, String name, TailSystem.Opener opener) {
        this.plan = plan;
        this.peer = peer;
        this.name = name;
        this.opener = opener;
    }

    /** The loads that are measured together, on the plan's key count divided by the divisor. */
    private record Size(int divisor, Load p99, Load p999, Load resident) {
        Stream<FigureKey> keys(Peer peer) {
            return Stream.of(p99.of(peer), p999.of(peer), resident.of(peer));
        }
    }

    /**
     * One measurement.
     *
     * @param snapshots the number that each process completed in it
     * @param gcMillis how long this process paused for garbage collection
     */
    private record Window(OpenLoop.Latencies latencies, double seconds, List<Long> snapshots, long gcMillis) {}

    @Override
    public String name() {
        return name;
    }

    @Override
    public Set<FigureKey> offers() {
        return SIZES.stream().flatMap(size -> size.keys(peer)).collect(Collectors.toSet());
    }

    @Override
    public void run(Recorder recorder, Path folder) throws IOException, InterruptedException {
        try (TailSystem system = opener.open(folder)) {
            long written = 0;
            for (Size size : SIZES) {
                if (size.keys(peer).anyMatch(recorder::wants)) {
                    long count = plan.large().keys() / size.divisor;
                    NumberedKeys keys = new NumberedKeys(count, Workload.VALUE_BYTES);
                    try (RespClient client = RespClient.open(system.writeTarget(), TIMEOUT)) {
                        keys.write(client, written);
                    }
                    written = count;
                    system.awaitWrites();
                    warmUp(system, keys);
                    record(recorder, size, system, recorder.undisturbed(system.pids(), () -> measure(system, keys)));
                }
            }
            system.finish();
        }
    }

    private static OpenLoop startLoad(TailSystem system, NumberedKeys keys) throws IOException, InterruptedException {
        return OpenLoop.start(List.of(
                new OpenLoop.Flow(system.readTarget(), keys.reads(), SteadyReads.CLIENTS, READS_PER_SECOND, 1),
                new OpenLoop.Flow(
                        system.writeTarget(), keys.overwrites(), WRITE_CONNECTIONS, WRITES_PER_SECOND, WRITE_BATCH)));
    }

    /** Runs the load until the JIT compilers of the servers and of this process are idle. */
    private void warmUp(TailSystem system, NumberedKeys keys) throws IOException, InterruptedException {
        List<Long> pids = new ArrayList<>(system.pids());
        pids.add(ProcessHandle.current().pid());
        Compilers compilers = new Compilers(pids, plan.compilingMax());
        try (OpenLoop load = startLoad(system, keys)) {
            // Otherwise the code that records would first run, and be compiled, in the measurement.
            load.startRecording();
            boolean isCompiling = true;
            for (int slices = 0; slices < Plan.SLICES_MIN || isCompiling; slices++) {
                Thread.sleep(plan.slice(Load.GET)); // the sampling interval for the compilers
                load.requireRunning();
                isCompiling = compilers.wereBusy();
            }
            var _ = load.stop();
        }
    }

    /** Records the load for the plan's window, and further until every process has completed a snapshot in it. */
    private Window measure(TailSystem system, NumberedKeys keys) throws IOException, InterruptedException {
        // The generator allocates too little to fill the young generation again.
        System.gc();
        try (OpenLoop load = startLoad(system, keys)) {
            Thread.sleep(LEAD); // see LEAD
            long gcMillis = gcMillis();
            long started = System.nanoTime();
            load.startRecording();
            List<Long> before = system.snapshotsSaved();
            system.startSnapshot();
            Thread.sleep(plan.large().window()); // the measurement interval
            List<Long> snapshots = snapshotsSince(before, system);
            while (snapshots.contains(0L)) {
                load.requireRunning();
                if (System.nanoTime() - started
                        > plan.large().window().plus(SNAPSHOT_TIMEOUT).toNanos()) {
                    throw new IOException("not every server completed a snapshot; their counts are " + snapshots);
                }
                Thread.sleep(POLL_INTERVAL); // a server does not announce the end of a snapshot
                snapshots = snapshotsSince(before, system);
            }
            double seconds = (System.nanoTime() - started) / 1e9;
            return new Window(load.stop(), seconds, snapshots, gcMillis() - gcMillis);
        }
    }

    private static List<Long> snapshotsSince(List<Long> before, TailSystem system) throws IOException {
        List<Long> now = system.snapshotsSaved();
        return IntStream.range(0, now.size())
                .mapToObj(i -> now.get(i) - before.get(i))
                .toList();
    }

    private static long gcMillis() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
    }

    private void record(Recorder recorder, Size size, TailSystem system, Recorder.Measured<Window> measured) {
        Window window = measured.result();
        Histogram reads = window.latencies.flows().getFirst();
        Histogram writes = window.latencies.flows().getLast();
        Optional<Usage> usage = Optional.of(measured.usage());
        String load = String.format(
                Locale.ROOT,
                "%,d reads in %.0f s, p50 %.2f ms; snapshots completed: %s; SET p99 %.1f ms",
                reads.getTotalCount(),
                window.seconds,
                millis(reads, 50),
                window.snapshots.stream().map(String::valueOf).collect(Collectors.joining(", ")),
                millis(writes, 99));
        String tail = String.format(
                Locale.ROOT,
                "maximum %.1f ms; the generator sent %.2f ms late at p99.9, and paused %d ms for GC",
                millis(reads, 100),
                millis(window.latencies.sendDelays(), 99.9),
                window.gcMillis);
        recorder.add(size.p99.of(peer), new Sample(millis(reads, 99), OptionalDouble.empty(), usage, load));
        recorder.add(size.p999.of(peer), new Sample(millis(reads, 99.9), OptionalDouble.empty(), usage, tail));

        List<Double> resident = system.pids().stream()
                .map(pid -> Machine.residentBytes(pid) / MillionKeys.MEBI)
                .toList();
        String each = resident.stream().map(Unit.MEBIBYTES::text).collect(Collectors.joining(", "));
        String peak = "the peak, bulk load included, was "
                + Unit.MEBIBYTES.text(system.pids().stream()
                                .mapToLong(Machine::peakResidentBytes)
                                .max()
                                .orElseThrow()
                        / MillionKeys.MEBI);
        recorder.add(
                size.resident.of(peer),
                new Sample(
                        Collections.max(resident),
                        OptionalDouble.empty(),
                        Optional.empty(),
                        resident.size() == 1 ? peak : "the largest of " + each + ", without a forced GC; " + peak));
    }

    private static double millis(Histogram nanos, double percentile) {
        return nanos.getValueAtPercentile(percentile) / 1e6;
    }
}
