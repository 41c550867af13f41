// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.demo;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Reports periodically what the demo is doing, once a step takes long. Thread-safe. */
public final class DemoProgress implements AutoCloseable {
    private final PrintWriter out;
    private final long periodNanos;
    private final long startedNanos = System.nanoTime();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("demo-progress").daemon().factory());
    private volatile Supplier<String> status = () -> "starting";
    private volatile long quietSinceNanos = startedNanos;

    /** @param period how long a step runs before each report */
    public DemoProgress(PrintWriter out, Duration period) {
        this.out = out;
        this.periodNanos = period.toNanos();
        var _ = timer.scheduleWithFixedDelay(this::report, 0, periodNanos / 10, TimeUnit.NANOSECONDS);
    }

    /** Begins a step. Its status completes the sentence "Still …", and is read on another thread. */
    public void step(Supplier<String> status) {
        this.status = status;
        quietSinceNanos = System.nanoTime();
    }

    private void report() {
        long nowNanos = System.nanoTime();
        if (nowNanos - quietSinceNanos >= periodNanos) {
            quietSinceNanos = nowNanos;
            out.println("Still " + status.get() + " (" + TimeUnit.NANOSECONDS.toSeconds(nowNanos - startedNanos)
                    + " s) ...");
            out.flush();
        }
    }

    /** Nothing is printed after this returns. */
    public void stop() {
        timer.close();
    }

    @Override
    public void close() {
        stop();
    }
}
