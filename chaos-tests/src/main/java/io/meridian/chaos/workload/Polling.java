// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Operation;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/**
 * Reads one key repeatedly at a level that a cache may serve, singly or in pipelines.
 *
 * <p>A client that also writes soon blocks at an edge that has lost its origin. This one keeps reading the cache.
 */
record Polling(Keys keys) implements Activity {
    private static final List<Level> LEVELS = List.of(Level.BOUNDED, Level.BOUNDED, Level.SESSION, Level.EVENTUAL);
    private static final int POLLS_MAX = 100;
    private static final int PIPELINE_MAX = 3;
    /** Each read may be slow, and the workload waits for this client when it stops. */
    private static final Duration DURATION_MAX = Duration.ofSeconds(4);

    private static final Duration PAUSE = Duration.ofMillis(20);

    @Override
    public void runOnce(RoamingSession session) {
        Random random = session.random();
        session.level(LEVELS.get(random.nextInt(LEVELS.size())));
        KeyRing ring = random.nextBoolean() ? keys.registers() : keys.counters();
        RoamingSession.Step read = new RoamingSession.Step(new Call.Get(), ring.pick(random));
        List<RoamingSession.Step> reads = Collections.nCopies(random.nextBoolean() ? 1 : PIPELINE_MAX, read);
        long endNanos = System.nanoTime() + DURATION_MAX.toNanos();
        for (int left = random.nextInt(POLLS_MAX); left >= 0; left--) {
            left = System.nanoTime() - endNanos < 0 ? left : 0;
            if (!session.pipeline(reads, left == 0).stream().allMatch(Operation::isOk)) {
                break;
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        // The next node may be behind this one, or ahead of it.
        session.disconnect();
    }
}
