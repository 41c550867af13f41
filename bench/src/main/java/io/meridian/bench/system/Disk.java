// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.system;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The disk as servers see it: the machine's own, or one on which each sync takes a millisecond longer. */
public enum Disk {
    ACTUAL,
    /** Like a cloud disk. A preloaded library sleeps after each {@code fsync} and {@code fdatasync}. */
    SLOW_FSYNC;

    /** The program that compiles the library. */
    public static final String COMPILER = "cc";

    private static final Duration DELAY = Duration.ofMillis(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String SOURCE = "slow-fsync.c";
    private static final String LIBRARY = "slow-fsync.so";
    private static final String COUNTS = "fsync-counts";
    private static final int PROBE_WRITES = 100;

    /** The name of a stage that runs on this disk. */
    public String stageName(String name) {
        return this == ACTUAL ? name : name + "-slow-fsync";
    }

    /**
     * Returns the environment variables that give a server this disk.
     *
     * @param folder for the library and its files; created if missing
     */
    public Map<String, String> prepare(Path folder) throws IOException, InterruptedException {
        if (this == ACTUAL) {
            return Map.of();
        }
        Path counts = Files.createDirectories(folder.resolve(COUNTS));
        try (InputStream source = Objects.requireNonNull(Disk.class.getResourceAsStream(SOURCE))) {
            Files.write(folder.resolve(SOURCE), source.readAllBytes());
        }
        Program.runIn(
                folder,
                COMPILER,
                SOURCE,
                "-o",
                LIBRARY,
                "-O2",
                "-shared",
                "-fPIC",
                "-pthread",
                "-DDELAY_NANOS=" + DELAY.toNanos());
        return Map.of(
                "LD_PRELOAD", folder.resolve(LIBRARY).toAbsolutePath().toString(),
                "SLOW_FSYNC_COUNTS", counts.toAbsolutePath().toString());
    }

    /**
     * Throws IOException unless the delay is in effect: in a series of single writes, none is faster than the delay,
     * the servers make at least one delayed call per write, and each of them makes some.
     *
     * @param folder the one given to {@link #prepare}
     */
    public void verify(Path folder, Target target, List<Long> servers) throws IOException {
        if (this == ACTUAL) {
            return;
        }
        Map<Long, Long> before = new HashMap<>();
        for (long pid : servers) {
            before.put(pid, delayedCalls(folder, pid));
        }
        try (RespClient client = RespClient.open(target, TIMEOUT)) {
            for (int i = 0; i < PROBE_WRITES; i++) {
                long started = System.nanoTime();
                client.run("SET", "fsync-probe", Integer.toString(i));
                require(System.nanoTime() - started >= DELAY.toNanos(), "a write was faster than the delay");
            }
        }
        long total = 0;
        for (Map.Entry<Long, Long> server : before.entrySet()) {
            long calls = delayedCalls(folder, server.getKey()) - server.getValue();
            require(calls > 0, "process " + server.getKey() + " made no delayed call");
            total += calls;
        }
        require(total >= PROBE_WRITES, PROBE_WRITES + " writes made only " + total + " delayed calls");
    }

    private static long delayedCalls(Path folder, long pid) throws IOException {
        Path file = folder.resolve(COUNTS).resolve(Long.toString(pid));
        byte[] count = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
        return count.length < Long.BYTES
                ? 0
                : ByteBuffer.wrap(count).order(ByteOrder.nativeOrder()).getLong();
    }

    private static void require(boolean holds, String otherwise) throws IOException {
        if (!holds) {
            throw new IOException("the fsync delay is not in effect: " + otherwise);
        }
    }
}
