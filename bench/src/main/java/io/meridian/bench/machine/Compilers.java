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
 * Watches the just-in-time compilers of some processes; for one thread. A process that is no JVM has none.
 *
 * <p>While they work, a figure tells of them: on two cores they take a third of the machine, for up to a minute.
 */
public final class Compilers {
    /** Compilers that use less of a core have done their work; a little goes on for ever. */
    private static final double BUSY_CORES = 0.05;

    /** How Linux shows the names of HotSpot's "C1 CompilerThread0" and "C2 CompilerThread0", cut to 15 characters. */
    private static final String THREAD_NAME_END = " CompilerThre)";

    private static final double TICKS_PER_SECOND = 100;

    private final List<Long> pids;
    private final long endNanos;
    private long lookedNanos = System.nanoTime();
    // By thread, because a JVM ends compilers that it does not need.
    private Map<Long, Long> ticks;

    /** @param patience after so long they count as done, whatever they do */
    public Compilers(Collection<Long> pids, Duration patience) {
        this.pids = List.copyOf(pids);
        this.endNanos = lookedNanos + patience.toNanos();
        this.ticks = ticksByThread();
    }

    /** Whether they were busy since they were last looked at, or this was made, and are still waited for. */
    public boolean wereBusy() {
        return usedMoreThan(BUSY_CORES);
    }

    /** The same, for a figure that is itself only some hundredths of a core. */
    public boolean usedMoreThan(double cores) {
        return cores() > cores && System.nanoTime() - endNanos < 0;
    }

    /** How many cores they have used since they were last looked at, or this was made. */
    public double cores() {
        Map<Long, Long> now = ticksByThread();
        long nowNanos = System.nanoTime();
        long used = now.entrySet().stream()
                .mapToLong(thread -> thread.getValue() - ticks.getOrDefault(thread.getKey(), 0L))
                .sum();
        double seconds = (nowNanos - lookedNanos) / 1e9;
        ticks = now;
        lookedNanos = nowNanos;
        return used / TICKS_PER_SECOND / seconds;
    }

    private Map<Long, Long> ticksByThread() {
        Map<Long, Long> found = new HashMap<>();
        for (long pid : pids) {
            try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
                threads.forEach(thread -> addIfCompiler(thread, found));
            } catch (IOException | DirectoryIteratorException _) {
                // The process has ended, and compiles no more; its load will fail and say so.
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
            // The thread has ended since it was listed.
        }
    }
}
