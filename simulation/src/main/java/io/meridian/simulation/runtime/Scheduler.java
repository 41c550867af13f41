// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.runtime;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one thread at a time, chosen by the seed, and advances virtual time when none can run.
 *
 * <p>A thread runs until it blocks, touches a file or is {@linkplain #preemptAt preempted}. Everything here runs on the
 * carrier, which is the thread that calls {@link #run}, or on the virtual thread that is mounted on it. The simulator's
 * state therefore needs no locks.
 */
public final class Scheduler {
    /** The time that each step takes, so that threads that never sleep do not stop the clock. */
    private static final long STEP_NANOS = 2_000;

    /** One step in this many is preceded by a delay, as if the operating system had preempted its thread. */
    private static final int STEPS_PER_PREEMPTION = 400;

    private static final long PREEMPTION_NANOS_MAX = 5_000_000;

    /** A slow thread is delayed before one step in this many. */
    private static final int STEPS_PER_LAG = 12;

    private static final long LAG_NANOS_MAX = 40_000_000;

    /** A site rests for up to this long after a preemption, so that a rare one is hit as often as a busy one. */
    private static final long SITE_REST_NANOS_MAX = 1_000_000_000;

    private static final int SITES = 1 << 13;

    private final SplittableRandom random;
    // By site: when it may preempt a thread again; 0 before its first use.
    private final long[] siteDueNanos = new long[SITES];
    private final Timers timers = new Timers();
    private final List<SimulatedThread> runnable = new ArrayList<>();
    private final List<SimulatedProcess> processes = new ArrayList<>();
    private final SimulatedProcess harness = newProcess("harness");
    private final Thread carrier = Thread.currentThread();

    private @Nullable SimulatedThread current;
    private @Nullable SimulatedProcess spawningIn;
    private @Nullable PrintWriter trace;
    private BiPredicate<String, String> isSlow = (_, _) -> false;
    private int sitesPerPreempting;
    private long siteSeed;
    private int threadsCreated;
    private long nowNanos;
    private long hash;
    private boolean isStopped;

    // These two are also used by real threads.
    private volatile long steps;
    private volatile @Nullable Throwable failure;

    /** How many static initializers and {@link #atomically} blocks the current thread is in. It stays mounted then. */
    int initializers;

    public Scheduler(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /**
     * Runs the scenario on a thread of the harness until it returns or fails, and then kills all processes.
     *
     * @return why it has failed
     */
    public Optional<Throwable> run(Runnable scenario) {
        spawn(harness, "scenario", () -> {
            scenario.run();
            isStopped = true;
        });
        while (!isStopped && failure == null) {
            timers.runDue(nowNanos);
            if (!runnable.isEmpty()) {
                runOrDelay(takeRandom());
            } else if (timers.nextDueNanos() == Long.MAX_VALUE) {
                fail(new IllegalStateException("all threads wait for ever"));
            } else {
                nowNanos = timers.nextDueNanos();
            }
        }
        Optional<Throwable> result = Optional.ofNullable(failure);
        List.copyOf(processes).forEach(this::kill);
        while (!runnable.isEmpty()) {
            runOrDelay(runnable.removeLast());
        }
        return result;
    }

    private SimulatedThread takeRandom() {
        Collections.swap(runnable, random.nextInt(runnable.size()), runnable.size() - 1);
        return runnable.removeLast();
    }

    private void runOrDelay(SimulatedThread thread) {
        SimulatedProcess process = thread.process;
        if (process.isKilled) {
            if (process.atMonitors.remove(thread)) {
                mount(thread);
            }
            return;
        }
        if (process.threadStallNanos > 0 && random.nextInt(8) == 0) {
            thread.notBeforeNanos = nowNanos + process.threadStallNanos;
            process.threadStallNanos = 0;
        } else if (thread.isSlow && thread.notBeforeNanos < nowNanos && random.nextInt(STEPS_PER_LAG) == 0) {
            thread.notBeforeNanos = nowNanos + random.nextLong(LAG_NANOS_MAX);
        } else if (!process.equals(harness) && random.nextInt(STEPS_PER_PREEMPTION) == 0) {
            thread.notBeforeNanos = Math.max(thread.notBeforeNanos, nowNanos + random.nextLong(PREEMPTION_NANOS_MAX));
        }
        long notBefore = Math.max(thread.notBeforeNanos, process.pausedUntilNanos);
        if (notBefore > nowNanos) {
            var _ = timers.add(notBefore, () -> runnable.add(thread));
        } else {
            step(thread);
        }
    }

    // Only the carrier writes the counter.
    @SuppressWarnings("NonAtomicVolatileUpdate")
    private void step(SimulatedThread thread) {
        List<SimulatedThread> atMonitors = thread.process.atMonitors;
        steps++;
        nowNanos += STEP_NANOS;
        record(nowNanos + thread.id, thread);
        atMonitors.remove(thread);
        mount(thread);
        if (VirtualThreads.isAtMonitor(thread.virtual)) {
            atMonitors.add(thread);
        } else if (!thread.virtual.isAlive()) {
            thread.process.threads.remove(thread);
        }
        for (int i = 0; i < atMonitors.size(); i++) {
            if (VirtualThreads.isUnblockable(atMonitors.get(i).virtual)) {
                VirtualThreads.unblockAll();
            }
        }
    }

    private void mount(SimulatedThread thread) {
        current = thread;
        thread.continuation.run();
        current = null;
    }

    void wake(SimulatedThread thread) {
        Thread waker = Thread.currentThread();
        SimulatedThread running = current;
        if (!waker.isVirtual() && !waker.equals(carrier)) {
            fail(new IllegalStateException("the real thread '" + waker.getName() + "' wakes " + thread));
        } else if (running != null
                && !running.process.equals(thread.process)
                && !running.process.equals(harness)
                && !thread.process.equals(harness)) {
            fail(new IllegalStateException(
                    running + " wakes " + thread + ": add the class with their static field to ProcessStatics"));
        } else {
            runnable.add(thread);
        }
    }

    /** Ends the scenario after the current step. Only the first failure counts. */
    public void fail(Throwable cause) {
        if (failure == null) {
            failure = cause;
        }
    }

    // --- Processes and threads

    public SimulatedProcess newProcess(String name) {
        SimulatedProcess process = new SimulatedProcess(name);
        processes.add(process);
        return process;
    }

    /** The process of the scenario, its clients and its operator, which no fault affects. */
    public SimulatedProcess harness() {
        return harness;
    }

    public SimulatedProcess currentProcess() {
        return current().process;
    }

    SimulatedThread current() {
        return Objects.requireNonNull(current, "not on a simulated thread");
    }

    /** Starts a thread. An exception that ends it fails the scenario. */
    public void spawn(SimulatedProcess process, String name, Runnable task) {
        spawningIn = process;
        Thread thread = Thread.ofVirtual()
                .name(name)
                .uncaughtExceptionHandler((_, thrown) -> fail(thrown))
                .unstarted(task);
        spawningIn = null;
        thread.start();
    }

    SimulatedThread register(Thread virtual) {
        SimulatedProcess process = spawningIn != null ? spawningIn : currentProcess();
        SimulatedThread thread = new SimulatedThread(++threadsCreated, virtual, process, this);
        thread.isSlow = !process.equals(harness)
                && isSlow.test(process.name(), virtual.getName().replaceAll("\\d", ""));
        process.threads.add(thread);
        return thread;
    }

    /** Never runs the process's threads again, as after SIGKILL, and closes its files and sockets. */
    public void kill(SimulatedProcess process) {
        process.isKilled = true;
        processes.remove(process);
        process.releaseResources();
        // The JVM keeps a thread reachable while it waits on a monitor, so those run once more, to leave it.
        process.atMonitors.removeIf(thread -> thread.virtual.getState() == Thread.State.BLOCKED
                || thread.virtual.getState() == Thread.State.RUNNABLE);
        process.atMonitors.forEach(thread -> thread.virtual.interrupt());
    }

    /**
     * Makes some of the nodes' threads lag throughout, so that replicas differ and races widen without any fault.
     *
     * @param threads chooses by the names of the process and of the thread, without its digits
     */
    public void slowDown(BiPredicate<String, String> threads) {
        isSlow = threads;
    }

    /** Makes one in this many of the product's preemption points take effect; none for 0. */
    public void usePreemptionPoints(int sites) {
        sitesPerPreempting = sites;
        siteSeed = sites == 0 ? 0 : random.nextLong();
    }

    /** Sometimes stops a node's thread between two critical sections, or after it has woken another. */
    void preemptAt(int site) {
        int slot = site & (SITES - 1);
        if (sitesPerPreempting == 0
                || siteDueNanos[slot] > nowNanos
                || initializers > 0
                || currentProcess().equals(harness)) {
            return;
        }
        if (siteDueNanos[slot] == 0) {
            // A site's first use has no effect, and draws nothing, because some code runs only once in a JVM.
            boolean isUsed = new SplittableRandom(siteSeed + site).nextInt(sitesPerPreempting) == 0;
            siteDueNanos[slot] = isUsed ? nowNanos + 1 : Long.MAX_VALUE;
        } else if (random.nextBoolean()) {
            siteDueNanos[slot] = nowNanos + random.nextLong(SITE_REST_NANOS_MAX);
            delay(random.nextLong(LAG_NANOS_MAX >> random.nextInt(6)));
        }
    }

    /** Stops all threads of a process for a while, as a long garbage collection does. */
    public void pause(SimulatedProcess process, Duration time) {
        process.pausedUntilNanos = Math.max(process.pausedUntilNanos, nowNanos + time.toNanos());
    }

    // --- Time

    /** The virtual time since the scenario began. */
    public long nowNanos() {
        return nowNanos;
    }

    void advance(long nanos) {
        nowNanos += nanos;
    }

    /** Runs an action on the carrier, so it must not block. */
    public Future<?> after(long nanos, Runnable action) {
        return timers.add(nowNanos + Math.min(nanos, Long.MAX_VALUE / 2), action);
    }

    /** Lets other threads run for at least this long. Unlike parking, it keeps the caller's permit and interrupt. */
    public void delay(long nanos) {
        if (initializers == 0) {
            current().notBeforeNanos = nowNanos + nanos;
            unmount();
        }
    }

    /** Runs the product's code for a check, without a switch to another thread. It must not block. */
    public void atomically(Runnable check) {
        initializers++;
        try {
            check.run();
        } finally {
            initializers--;
        }
    }

    // This scheduler decides when the thread continues.
    @SuppressWarnings("ThreadPriorityCheck")
    static void unmount() {
        Thread.yield();
    }

    public void sleep(long millis) {
        delay(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** Polls a condition, and returns whether it has come true in time. */
    public boolean await(BooleanSupplier condition, Duration timeout) {
        long deadline = nowNanos + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (nowNanos >= deadline) {
                return false;
            }
            sleep(20);
        }
        return true;
    }

    // --- Determinism

    /** The generator for the simulator's own choices. */
    public SplittableRandom random() {
        return random;
    }

    /** Adds something that has happened to the hash. */
    public void record(long value, Object subject) {
        if (trace != null) {
            trace.println(nowNanos + " " + subject + " " + value);
        }
        hash = (Long.rotateLeft(hash, 23) ^ value) * 0x9E3779B97F4A7C15L;
    }

    /** Also writes each thing that goes into the hash, to find where two runs diverge. */
    public void traceTo(PrintWriter out) {
        trace = out;
    }

    /** Covers the schedule and all bytes on the network. */
    public long hash() {
        return hash;
    }

    /** Any thread may call this. */
    public long steps() {
        return steps;
    }

    /** The current thread and its stack, for a real thread that finds the carrier stuck. */
    public String describeCurrent() {
        SimulatedThread stuck = current;
        return stuck == null ? "the carrier" + stackOf(carrier) : stuck + stackOf(stuck.virtual);
    }

    /** The threads of all nodes, with their stacks. */
    public List<String> describeAll() {
        return processes.stream()
                .filter(process -> !process.equals(harness))
                .flatMap(process -> process.threads.stream())
                .map(thread -> thread + stackOf(thread.virtual))
                .toList();
    }

    private static String stackOf(Thread thread) {
        return Stream.of(thread.getStackTrace()).map(frame -> "\n  at " + frame).collect(Collectors.joining());
    }
}
