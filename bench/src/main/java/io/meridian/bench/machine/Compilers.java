// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.machine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Monitors the JIT compiler threads of some processes; a process that is not a JVM has none. Not thread-safe.
 *
 * <p>Active compilers distort a measurement: on two cores they use a third of the machine for up to a minute.
 */
public final class Compilers {
    /** Compilers that use less CPU than this count as finished; some background compilation never stops. */
    private static final double BUSY_CORES = 0.05;

    /**
     * The end of the names "C1 CompilerThread0" and "C2 CompilerThread0" after Linux truncates them to 15 characters.
     */
    static final String THREAD_NAME_END = " CompilerThre)";

    private static final double TICKS_PER_SECOND = 100;

    private final List<Long> pids;
    private final long deadlineNanos;
    private long checkedNanos = System.nanoTime();
    // Tracked per thread, because a JVM stops compiler threads that it does not need.
    private Map<Long, Long> ticks;

    /** @param timeout after this time the compilers count as finished, even if they are still busy */
    public Compilers(Collection<Long> pids, Duration timeout) {
        this.pids = List.copyOf(pids);
        this.deadlineNanos = checkedNanos + timeout.toNanos();
        this.ticks = ticksByThread();
    }

    /** Whether the compilers were busy since the previous check and the timeout has not passed. */
    public boolean wereBusy() {
        return usedMoreThan(BUSY_CORES);
    }

    /** Like {@link #wereBusy} with a custom threshold, for figures of a few hundredths of a core. */
    public boolean usedMoreThan(double cores) {
        return cores() > cores && System.nanoTime() - deadlineNanos < 0;
    }

    /** The cores that the compilers used since the previous check, or since construction. */
    public double cores() {
        Map<Long, Long> now = ticksByThread();
        long nowNanos = System.nanoTime();
        long used = now.entrySet().stream()
                .mapToLong(thread -> thread.getValue() - ticks.getOrDefault(thread.getKey(), 0L))
                .sum();
        double seconds = (nowNanos - checkedNanos) / 1e9;
        ticks = now;
        checkedNanos = nowNanos;
        return used / TICKS_PER_SECOND / seconds;
    }

    private Map<Long, Long> ticksByThread() {
        Map<Long, Long> found = new HashMap<>();
        for (long pid : pids) {
            try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
                threads.forEach(thread -> addIfCompiler(thread, found));
            } catch (IOException | DirectoryIteratorException _) {
                // The process has exited; its load will fail and report that.
            }
        }
        return found;
    }

    private static void addIfCompiler(Path thread, Map<Long, Long> found) {
        try {
            String line = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
            if (line.contains(THREAD_NAME_END)) {
                ProcessTimes times = ProcessTimes.parse(line);
                found.put(times.pid(), times.ownTicks());
            }
        } catch (IOException _) {
            // The thread exited after it was listed.
        }
    }
}
