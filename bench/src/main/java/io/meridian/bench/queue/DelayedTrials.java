// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import io.meridian.bench.docs.Samples;
import io.meridian.bench.machine.Compilers;
import io.meridian.bench.machine.Machine;
import io.meridian.bench.machine.Reading;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Measures messages that are not due during the run. */
record DelayedTrials(Setup setup, Receiver receiver) {
    private static final int BODY_BYTES = 100;
    private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final int CANCELED_PER_MESSAGE = 10;

    /** BullMQ would take over a minute to accept a million. */
    private static final int PEER_DELAYED_MAX = 100_000;

    /** A server that uses more than this is still working, for example on a snapshot. */
    private static final double SETTLED_CORES = 0.1;

    private static final Duration SETTLING_STEP = Duration.ofMillis(500);
    private static final int SETTLING_STEPS_MAX = 40;

    /** Measures what delayed messages cost. They stay in the queue, so this is its last trial. */
    Map<Figure, Double> waiting(Contender queue) throws IOException, InterruptedException {
        int count = queue instanceof BullQueue ? Math.min(setup.delayed(), PEER_DELAYED_MAX) : setup.delayed();
        long bytesBefore = settledMemoryBytes(queue);
        double idleCores = cores(queue);
        Arrivals arrivals = publish(queue, count);
        long bytesAfter = settledMemoryBytes(queue);
        long indexBefore = commitIndex(queue);
        double waitingCores = cores(queue);
        long entries = commitIndex(queue) - indexBefore;
        queue.requireUnfinished(count);
        arrivals.requireEachOnce();

        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        figures.put(Figure.WAITING_BYTES, (double) (bytesAfter - bytesBefore) / count - BODY_BYTES);
        figures.put(Figure.WAITING_CPU, Math.max(0, waitingCores - idleCores) * 1e3);
        if (queue instanceof MeridianQueue) {
            figures.put(Figure.WAITING_ENTRIES, (double) entries);
        }
        return figures;
    }

    Map<Figure, Double> cancel(MeridianQueue queue) throws IOException {
        int count = CANCELED_PER_MESSAGE * setup.messages();
        Arrivals arrivals = publish(queue, count);
        long startedNanos = System.nanoTime();
        int canceled = Integer.parseInt(queue.producer().call("cancel"));
        double millis = Samples.millisSince(startedNanos);
        if (canceled != count) {
            throw new IOException(canceled + " of " + count + " messages were canceled");
        }
        queue.requireUnfinished(0);
        arrivals.requireEachOnce();
        return Map.of(Figure.CANCELED, count * 1e3 / millis);
    }

    /** Publishes messages that are due over the course of tomorrow, and expects none. */
    private Arrivals publish(Contender queue, int count) throws IOException {
        Arrivals arrivals = receiver.expect(0);
        queue.publish(
                arrivals.url(), Load.delayed(count, BODY_BYTES, System.currentTimeMillis() + DAY_MILLIS, DAY_MILLIS));
        queue.requireUnfinished(count);
        return arrivals;
    }

    private static long commitIndex(Contender queue) throws IOException, InterruptedException {
        return queue instanceof MeridianQueue meridian ? meridian.region().commitIndex() : 0;
    }

    private static long settledMemoryBytes(Contender queue) throws IOException, InterruptedException {
        settle(queue);
        long bytes = queue.memoryBytes();
        settle(queue);
        return bytes;
    }

    private static void settle(Contender queue) throws InterruptedException {
        for (int step = 0; step < SETTLING_STEPS_MAX; step++) {
            if (coresOver(queue, SETTLING_STEP) < SETTLED_CORES) {
                return;
            }
        }
    }

    /** The cores that the queue uses without a load, not counting JIT compilers. */
    private double cores(Contender queue) throws InterruptedException {
        Compilers compilers = new Compilers(queue.pids(), Duration.ZERO);
        return coresOver(queue, setup.time()) - compilers.cores();
    }

    private static double coresOver(Contender queue, Duration time) throws InterruptedException {
        Reading before = Machine.read(queue.pids());
        Thread.sleep(time); // the sampling interval
        return before.until(Machine.read(queue.pids())).servers();
    }
}
