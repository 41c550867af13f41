// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Threads that each repeat one step, with random pauses. For use by one thread. */
public final class Loops {
    private final Random random;
    private final List<Thread> threads = new ArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private CountDownLatch stop = new CountDownLatch(1);
    private int slowdown = 1;

    public Loops(Random random) {
        this.random = random;
    }

    /** Multiplies the pauses of the loops that start from now on. */
    public void slowDown(int factor) {
        slowdown = factor;
    }

    /** Starts a loop. Each pause is between half and one and a half times the given one. */
    public void repeat(long pauseMillis, Runnable step) {
        Random own = new Random(random.nextLong());
        CountDownLatch stopped = stop;
        long millis = pauseMillis * slowdown;
        threads.add(Thread.ofPlatform().daemon().name("client").start(() -> {
            try {
                do {
                    step.run();
                } while (!stopped.await(millis / 2 + own.nextLong(millis), TimeUnit.MILLISECONDS));
            } catch (RuntimeException | InterruptedException failed) {
                failures.add(failed + " at " + List.of(failed.getStackTrace()));
            }
        }));
    }

    /** Waits for the current steps. New loops can be started afterwards. */
    public void stop() throws InterruptedException {
        stop.countDown();
        for (Thread thread : threads) {
            thread.join();
        }
        threads.clear();
        stop = new CountDownLatch(1);
    }

    public List<String> failures() {
        return List.copyOf(failures);
    }
}
