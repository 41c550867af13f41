// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import io.meridian.bench.docs.Numbers;
import io.meridian.bench.machine.Machine;
import io.meridian.bench.machine.Reading;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Measures how fast and how punctually a queue delivers. Each trial requires every message to arrive exactly once. */
record DeliveryTrials(Setup setup, Receiver receiver) {
    private static final int LATENCY_INTERVAL_MILLIS = 5;
    private static final long LEAD_MILLIS_MIN = 1_500;
    private static final long LEAD_MILLIS_MAX = 30_000;

    /** Due times are whole milliseconds, and are converted between two clocks. */
    private static final double EARLY_MILLIS_MAX = 2;

    /** Publishes to a paused queue, singly and then in batches, and lets it deliver that backlog. */
    Map<Figure, Double> backlog(Contender queue) throws IOException, InterruptedException {
        int singles = setup.messages() / 2;
        Arrivals arrivals = receiver.expect(singles + setup.messages());
        queue.producer().call("pause");
        double singly = queue.publish(arrivals.url(), Load.singly(singles));
        double batched = queue.publish(arrivals.url(), Load.batched(singles, arrivals.count() - singles));
        queue.requireUnfinished(arrivals.count());
        Reading before = Machine.read(queue.pids());
        queue.producer().call("resume");
        double cpuMicros = finish(queue, arrivals, before);
        return Map.of(
                Figure.ACCEPTED,
                singly,
                Figure.ACCEPTED_IN_BATCHES,
                batched,
                Figure.DRAINED,
                arrivals.rateSince(before.nanos()),
                Figure.DRAINED_CPU,
                cpuMicros);
    }

    /** Publishes singly while the queue delivers. */
    Map<Figure, Double> endToEnd(Contender queue) throws IOException, InterruptedException {
        Arrivals arrivals = receiver.expect(setup.messages());
        Reading before = Machine.read(queue.pids());
        queue.publish(arrivals.url(), Load.singly(arrivals.count()));
        double cpuMicros = finish(queue, arrivals, before);
        return Map.of(Figure.DELIVERED, arrivals.rateSince(before.nanos()), Figure.DELIVERED_CPU, cpuMicros);
    }

    Map<Figure, Double> latency(Contender queue) throws IOException, InterruptedException {
        Arrivals arrivals = receiver.expect((int) (setup.time().toMillis() / 3 / LATENCY_INTERVAL_MILLIS));
        queue.publish(arrivals.url(), Load.paced(arrivals.count(), LATENCY_INTERVAL_MILLIS));
        finish(queue, arrivals);
        return Map.of(Figure.LATENCY_P50, arrivals.lateMillis(50), Figure.LATENCY_P99, arrivals.lateMillis(99));
    }

    Map<Figure, Double> timers(Contender queue) throws IOException, InterruptedException {
        Arrivals spread = timersOver(queue, setup.time());
        Arrivals burst = timersOver(queue, Duration.ZERO);
        return Map.of(
                Figure.LATENESS_P50,
                spread.lateMillis(50),
                Figure.LATENESS_P99,
                spread.lateMillis(99),
                Figure.BURST_P50,
                burst.lateMillis(50),
                Figure.BURST_P99,
                burst.lateMillis(99));
    }

    /** Tries again with a longer delay if the first timer was due before the last had been published. */
    private Arrivals timersOver(Contender queue, Duration span) throws IOException, InterruptedException {
        for (long leadMillis = LEAD_MILLIS_MIN; leadMillis <= LEAD_MILLIS_MAX; leadMillis *= 2) {
            Arrivals arrivals = receiver.expect(setup.messages());
            long dueMillis = System.currentTimeMillis() + leadMillis;
            queue.publish(arrivals.url(), Load.delayed(arrivals.count(), Load.BODY_BYTES, dueMillis, span.toMillis()));
            boolean wasInTime = System.currentTimeMillis() < dueMillis;
            finish(queue, arrivals);
            if (arrivals.lateMillis(0) < -EARLY_MILLIS_MAX) {
                throw new IOException(queue.column().title() + " fired a timer "
                        + Numbers.format(-arrivals.lateMillis(0)) + " ms early");
            }
            if (wasInTime) {
                return arrivals;
            }
        }
        throw new IOException(queue.column().title() + " accepts the timers too slowly");
    }

    /** Returns the queue's CPU time per message since a reading, in microseconds. */
    private static double finish(Contender queue, Arrivals arrivals, Reading before)
            throws IOException, InterruptedException {
        finish(queue, arrivals);
        return before.until(Machine.read(queue.pids())).serverMicrosPerRequest(arrivals.count());
    }

    private static void finish(Contender queue, Arrivals arrivals) throws IOException, InterruptedException {
        arrivals.await(arrivals.count());
        queue.awaitEmpty();
        arrivals.requireEachOnce();
    }
}
