// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.system;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the heap usage of another local JVM with {@code jcmd}. */
public final class HeapProbe {
    // The line: " garbage-first heap   total reserved 6225920K, committed 401408K, used 37251K [0x..."
    private static final Pattern USED = Pattern.compile("heap\\s.*?used (\\d+)K");

    private HeapProbe() {}

    /** Runs a full garbage collection in the JVM and returns its heap usage in bytes. */
    public static long liveBytes(long pid) throws IOException, InterruptedException {
        // Unlike GC.run, this collects fully even with -XX:+ExplicitGCInvokesConcurrent. The JVM prints the histogram
        // while it is paused, so a process that probes itself could not read it.
        jcmd(pid, "GC.class_histogram", Redirect.DISCARD);
        return usedBytes(jcmd(pid, "GC.heap_info", Redirect.PIPE));
    }

    static long usedBytes(String heapInfo) throws IOException {
        Matcher used = USED.matcher(heapInfo);
        if (!used.find()) {
            throw new IOException("GC.heap_info reports no used heap:\n" + heapInfo);
        }
        return Long.parseLong(used.group(1)) * 1024;
    }

    private static String jcmd(long pid, String command, Redirect stdout) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(), Long.toString(pid), command)
                .redirectErrorStream(true)
                .redirectOutput(stdout)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("jcmd " + command + " failed: " + output);
        }
        return output;
    }
}
