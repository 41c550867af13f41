// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.jvm;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports when the optimizing JIT compiler (C2) has finished its first work (ADR 0099).
 *
 * <p>It needs Linux. Elsewhere, and in a process that does not use this class, the JVM counts as warm.
 */
public final class JitWarmUp {

    private static final Logger LOG = LoggerFactory.getLogger(JitWarmUp.class);

    private static final Duration PERIOD = Duration.ofMillis(500);

    /** The warm-up ends once the compiler has been idle in this many samples in a row. */
    private static final int IDLE_SAMPLES = 6;

    private static final int SAMPLES_MAX = 120;

    /** In a thread's {@code stat} file, its state follows this name. */
    private static final String NAME = " (C2 CompilerThre) ";

    private static volatile boolean isOver = true;

    private JitWarmUp() {}

    /** Whether the compiler has become idle on a ready node, or a minute has passed. */
    public static boolean isOver() {
        return isOver;
    }

    /** Call it before the node contacts its peers, and {@link #watch} once it has started. */
    public static void markCold() {
        isOver = false;
    }

    /** Watches the compiler. Until the node is ready, an idle compiler only shows that the node is waiting. */
    public static void watch(BooleanSupplier isReady) {
        LOG.info(
                "warming up for at most a minute; meanwhile, warm leaders do not hand their leadership back to this node");
        Thread.ofPlatform().daemon().name("jit-warm-up").start(() -> {
            try {
                awaitIdle(isReady);
                LOG.info("the warm-up has ended");
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                isOver = true;
            }
        });
    }

    private static void awaitIdle(BooleanSupplier isReady) throws InterruptedException {
        // The JVM adds further compiler threads only while these are busy.
        List<File> threads = Stream.ofNullable(new File("/proc/self/task").listFiles())
                .flatMap(Stream::of)
                .filter(thread -> statOf(thread).contains(NAME))
                .toList();

        int idle = 0;
        for (int sample = 0; !threads.isEmpty() && idle < IDLE_SAMPLES && sample < SAMPLES_MAX; sample++) {
            Thread.sleep(PERIOD);
            boolean isCompiling =
                    threads.stream().anyMatch(thread -> statOf(thread).contains(NAME + "R"));
            idle = isCompiling || !isReady.getAsBoolean() ? 0 : idle + 1;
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
