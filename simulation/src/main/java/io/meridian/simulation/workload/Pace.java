// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.simulation.cluster.Signals;
import io.meridian.simulation.runtime.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Decides when clients pause. A race needs calls that overlap each other or a step of a protocol, and calls at random
 * times seldom do. All clients therefore send a burst at the same moments, which {@link Signals} announces.
 */
final class Pace {
    private static final long GAP_NANOS_MAX = 3_000_000;

    private final Scheduler scheduler;
    private final Signals signals;
    private final SplittableRandom random;
    private final int callsPerBurstMax;
    private final Map<Thread, Integer> callsLeft = new HashMap<>();

    /** @param callsPerBurstMax of each client; 0 for no bursts */
    Pace(Scheduler scheduler, Signals signals, int callsPerBurstMax) {
        this.scheduler = scheduler;
        this.signals = signals;
        this.random = scheduler.random().split();
        this.callsPerBurstMax = callsPerBurstMax;
    }

    /** Pauses the calling client for about this long, unless a burst is under way or begins. */
    void pause(long millis) {
        Thread client = Thread.currentThread();
        if (callsPerBurstMax == 0) {
            scheduler.sleep(millis);
            return;
        }
        // Longer pauses make up for the real time that bursts cost.
        if (callsLeft.merge(client, -1, Integer::sum) <= 0 && signals.awaitBurst(Duration.ofMillis(2 * millis))) {
            callsLeft.put(client, 1 + random.nextInt(callsPerBurstMax));
        }
        scheduler.delay(random.nextLong(GAP_NANOS_MAX));
    }
}
