// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.jvm;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reports when the optimizing JIT compiler (C2) has finished its first work (ADR 0099).
 *
 * <p>It needs Linux. Elsewhere, and in a process that has not started it, the JVM counts as warm.
 */
public final class JitWarmUp {

    private static final Duration PERIOD = Duration.ofMillis(500);

    /** The warm-up ends once the compiler has been idle in this many samples in a row. */
    private static final int IDLE_SAMPLES = 6;

    private static final int SAMPLES_MAX = 120;

    /** In a thread's {@code stat} file, its state follows this name. */
    private static final String NAME = " (C2 CompilerThre) ";

    private static volatile boolean isOver = true;

    private JitWarmUp() {}

    /** Whether the compiler has become idle once, or a minute has passed. */
    public static boolean isOver() {
        return isOver;
    }

    public static void start() {
        isOver = false;
        Thread.ofPlatform().daemon().name("jit-warm-up").start(() -> {
            try {
                watch();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                isOver = true;
            }
        });
    }

    private static void watch() throws InterruptedException {
        // The JVM adds further compiler threads only while these are busy.
        List<File> threads = Stream.ofNullable(new File("/proc/self/task").listFiles())
                .flatMap(Stream::of)
                .filter(thread -> statOf(thread).contains(NAME))
                .toList();

        int idle = 0;
        for (int sample = 0; !threads.isEmpty() && idle < IDLE_SAMPLES && sample < SAMPLES_MAX; sample++) {
            Thread.sleep(PERIOD);
            idle = threads.stream().anyMatch(thread -> statOf(thread).contains(NAME + "R")) ? 0 : idle + 1;
        }
    }

    /** Empty if the thread has exited. */
    private static String statOf(File thread) {
        try {
            return Files.readString(thread.toPath().resolve("stat"), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return "";
        }
    }
}
