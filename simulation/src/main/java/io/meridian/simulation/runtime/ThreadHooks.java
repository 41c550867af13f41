// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.runtime;

import io.meridian.simulation.hooks.ThreadHandler;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Gives simulated code the scheduler's threads, clock and randomness. */
public final class ThreadHooks implements ThreadHandler {
    /** The true time at which every scenario begins. */
    public static final Instant START = Instant.parse("2030-01-01T12:00:00Z");

    private static final long START_WALL_NANOS = TimeUnit.SECONDS.toNanos(START.getEpochSecond());
    private static final long START_NANO_TIME = TimeUnit.DAYS.toNanos(1);

    /** After this many readings in one step the clock runs, so that a loop that polls it ends. */
    private static final int READINGS_AT_ONE_TIME = 4_096;

    private static final int SPINS_WITHOUT_DELAY = 16;

    private final Scheduler scheduler;
    private final SplittableRandom entropy;
    private final Deque<SplittableRandom> initializerEntropy = new ArrayDeque<>();
    private long readingsStep;
    private int readings;
    private long lastSpinStep;

    /** Names the code that draws a random number, if a trace is written. */
    private enum Callers {
        INSTANCE;

        @Override
        public String toString() {
            return StackWalker.getInstance()
                    .walk(frames -> frames.map(frame -> frame.getClassName() + "." + frame.getMethodName())
                            .dropWhile(method -> !method.endsWith("Hooks.randomLong"))
                            .limit(8)
                            .collect(Collectors.joining(" < ")));
        }
    }

    public ThreadHooks(Scheduler scheduler) {
        this.scheduler = scheduler;
        this.entropy = scheduler.random().split();
        // Its static initializer draws a number, and those of the JDK are not marked.
        var _ = ThreadLocalRandom.current();
    }

    private long readClock() {
        if (scheduler.initializers > 0) {
            return 0;
        }
        if (readingsStep != scheduler.steps()) {
            readingsStep = scheduler.steps();
            readings = 0;
        }
        if (++readings > READINGS_AT_ONE_TIME) {
            scheduler.advance(1_000);
        }
        return scheduler.nowNanos();
    }

    @Override
    public long nanoTime() {
        return START_NANO_TIME + readClock();
    }

    @Override
    public long wallNanos() {
        long offset = scheduler.initializers > 0 ? 0 : scheduler.currentProcess().wallOffsetNanos;
        return START_WALL_NANOS + readClock() + offset;
    }

    @Override
    public long randomLong() {
        if (!initializerEntropy.isEmpty()) {
            return initializerEntropy.getLast().nextLong();
        }
        long value = entropy.nextLong();
        scheduler.record(value, Callers.INSTANCE);
        return value;
    }

    @Override
    public Thread currentThread() {
        return scheduler.current().visible;
    }

    @Override
    public long threadId(Thread thread) {
        return VirtualThreads.stateOf(thread).map(state -> state.id).orElse(0);
    }

    /** Backs off exponentially, because the awaited thread may be stalled for seconds. */
    @Override
    public void spin() {
        SimulatedThread thread = scheduler.current();
        // It has done something else since its last spin if this is not the step that resumed it from there.
        thread.spins = lastSpinStep == scheduler.steps() ? thread.spins + 1 : 0;
        scheduler.delay(thread.spins < SPINS_WITHOUT_DELAY ? 0 : 1_000L << Math.min(thread.spins / 16, 10));
        lastSpinStep = scheduler.steps();
    }

    @Override
    public void preemptionPoint(int site) {
        scheduler.preemptAt(site);
    }

    @Override
    public @Nullable Thread startStandIn(Thread thread) {
        if (thread.getClass().getName().equals("jdk.internal.misc.InnocuousThread")) {
            return null;
        }
        Thread standIn = Thread.ofVirtual()
                .name(thread.getName())
                .uncaughtExceptionHandler(
                        (_, thrown) -> thread.getUncaughtExceptionHandler().uncaughtException(thread, thrown))
                .unstarted(thread);
        VirtualThreads.stateOf(standIn).orElseThrow().visible = thread;
        standIn.start();
        return standIn;
    }

    @Override
    public Executor schedulerFor(Thread virtual) {
        return scheduler.register(virtual);
    }

    @Override
    public Future<?> scheduleTimeout(Runnable timeout, long nanos) {
        return scheduler.after(nanos, timeout);
    }

    @Override
    public Future<?> runAfter(Runnable task, long nanos) {
        SimulatedProcess process = scheduler.currentProcess();
        return scheduler.after(
                nanos,
                () -> scheduler.spawn(process, "delayed", () -> {
                    // The JDK's pool ignores the exception too.
                    new FutureTask<>(task, true).run();
                }));
    }

    @Override
    public void afterWait() {
        while (scheduler.currentProcess().isKilled) {
            Scheduler.unmount();
        }
    }

    @Override
    public Object[] statics(int classNumber, int length) {
        return scheduler.currentProcess().statics(classNumber, length);
    }

    @Override
    public void beginInitializer(String className) {
        scheduler.initializers++;
        initializerEntropy.addLast(new SplittableRandom(className.hashCode()));
    }

    @Override
    public void endInitializer() {
        scheduler.initializers--;
        initializerEntropy.removeLast();
    }

    @Override
    public void escaped(String what) {
        scheduler.fail(new IllegalStateException(what + ", on " + scheduler.current()));
    }
}
