// SPDX-License-Identifier: Apache-2.0
package io.meridian.time;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * A node's time: a monotonic clock, a wall clock that may be wrong or jump, and the way to wait for time to pass.
 * Thread-safe.
 *
 * <p>Each node has one, and its components receive it through their constructors. There is no global instance, so the
 * nodes of one process can disagree about the time, and a test can control it. {@code ArchitectureTest} lists the few
 * places that may use the system's clock instead, such as certificates, which outside parties check against real time.
 *
 * <p>Replicated state never depends on this clock, but on the group time in each entry.
 */
public final class NodeClock {
    private final LongSupplier nanoTime;
    private final InstantSource wall;
    private final Waiter waiter;
    private final long startedNanos;

    /** Blocks the calling thread while the monotonic clock advances. */
    public interface Waiter {
        /** Like {@link Thread#sleep(Duration)}. */
        void sleep(Duration time) throws InterruptedException;

        /** Like {@link LockSupport#parkNanos(long)}. */
        void park(long nanos);
    }

    private static final class SystemWaiter implements Waiter {
        @Override
        public void sleep(Duration time) throws InterruptedException {
            Thread.sleep(time);
        }

        @Override
        public void park(long nanos) {
            LockSupport.parkNanos(nanos);
        }
    }

    /** Creates a clock whose waits take real time. */
    public NodeClock(LongSupplier nanoTime, InstantSource wall) {
        this(nanoTime, wall, new SystemWaiter());
    }

    /** @param nanoTime a monotonic source like {@link System#nanoTime()} */
    public NodeClock(LongSupplier nanoTime, InstantSource wall, Waiter waiter) {
        this.waiter = waiter;
        this.nanoTime = nanoTime;
        this.wall = wall;
        this.startedNanos = nanoTime.getAsLong();
    }

    public static NodeClock ofSystem() {
        return new NodeClock(System::nanoTime, InstantSource.system());
    }

    /** A simultaneous reading of both clocks. */
    public record Reading(long micros, long wallMicros) {
        /**
         * The microseconds since an earlier reading, by whichever clock advanced more: the monotonic one stops during a
         * suspend, and the wall clock may have been set back.
         */
        public long since(Reading earlier) {
            return Math.max(micros - earlier.micros, wallMicros - earlier.wallMicros);
        }
    }

    public Reading read() {
        return new Reading(micros(), wallMicros());
    }

    /** The monotonic clock in nanoseconds, with an arbitrary origin like {@link System#nanoTime()}. */
    public long nanos() {
        return nanoTime.getAsLong();
    }

    /** The wall clock in milliseconds since 1970; does not allocate. */
    public long wallMillis() {
        return wall.millis();
    }

    /** The wall clock. */
    public Instant instant() {
        return wall.instant();
    }

    /** Blocks the calling thread, which must not be an event loop. */
    public void sleep(Duration time) throws InterruptedException {
        waiter.sleep(time);
    }

    /** Like {@link #sleep(Duration)}. */
    public void sleep(long millis) throws InterruptedException {
        sleep(Duration.ofMillis(millis));
    }

    /** Blocks for at most this time. Returns early if the thread is unparked or interrupted, or for no reason. */
    public void park(long nanos) {
        waiter.park(nanos);
    }

    /** Monotonic microseconds since this clock was created. Other nodes can only compare two readings of it. */
    public long micros() {
        return TimeUnit.NANOSECONDS.toMicros(nanoTime.getAsLong() - startedNanos);
    }

    /** The wall clock in microseconds since 1970. */
    public long wallMicros() {
        Instant now = wall.instant();
        return TimeUnit.SECONDS.toMicros(now.getEpochSecond()) + now.getNano() / 1_000;
    }
}
