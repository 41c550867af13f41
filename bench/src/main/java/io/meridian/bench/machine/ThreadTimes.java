// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.machine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * The CPU time of a JVM's threads at one instant, without its JIT compilers.
 *
 * <p>It comes from {@code schedstat}, in nanoseconds: the 10 ms ticks of {@code stat} are too coarse for an idle node.
 *
 * @param nanosByThread by thread id
 */
public record ThreadTimes(long nanos, Map<String, Long> nanosByThread) {
    /** Reads the times of a running process. */
    public static ThreadTimes read(long pid) throws IOException {
        Map<String, Long> found = new HashMap<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
            for (Path thread : threads) {
                try {
                    if (!text(thread.resolve("stat")).contains(Compilers.THREAD_NAME_END)) {
                        found.put(
                                thread.getFileName().toString(),
                                Long.parseLong(text(thread.resolve("schedstat")).split(" ", 2)[0]));
                    }
                } catch (IOException e) {
                    // A thread may exit after it was listed.
                    if (Files.exists(thread)) {
                        throw e;
                    }
                }
            }
        }
        return new ThreadTimes(System.nanoTime(), found);
    }

    private static String text(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    /** The cores used until a later reading, by the threads that were still running then. */
    public double coresUntil(ThreadTimes later) {
        long used = later.nanosByThread.entrySet().stream()
                .mapToLong(thread -> thread.getValue() - nanosByThread.getOrDefault(thread.getKey(), 0L))
                .sum();
        return used / (double) (later.nanos - nanos);
    }
}
