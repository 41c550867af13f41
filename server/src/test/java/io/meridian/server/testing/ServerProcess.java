// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.testing;

import io.meridian.server.Meridian;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Runs {@code meridian server}, or another long-running program, as a separate process. */
public final class ServerProcess implements AutoCloseable {
    private static final long SECONDS_MAX = 120;

    private final Process process;
    private final List<String> log = new ArrayList<>();
    private final Thread reader;

    private ServerProcess(Process process) {
        this.process = process;
        this.reader = Thread.ofVirtual().start(this::read);
    }

    /** Starts a node with this test's class path and JVM options. */
    public static ServerProcess start(Path config, Map<String, String> environment) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-") && !option.startsWith("-javaagent"))
                .forEach(command::add);
        command.addAll(List.of(
                // Use the unpacked libraries as the launcher does, so that a killed process leaves no temporary files.
                "-Djava.library.path=" + Path.of("target", "meridian", "native").toAbsolutePath(),
                "-cp",
                System.getProperty("java.class.path"),
                Meridian.class.getName(),
                "server",
                "--config",
                config.toString()));
        return start(command, environment);
    }

    public static ServerProcess start(List<String> command, Map<String, String> environment) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("MERIDIAN_"));
        builder.environment().putAll(environment);
        return new ServerProcess(builder.start());
    }

    private void read() {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                synchronized (log) {
                    log.add(line);
                    log.notifyAll();
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException("reading the process output failed", e);
        }
    }

    /** Waits for the first matching log line and returns it. */
    public String awaitLine(Predicate<String> wanted) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
        synchronized (log) {
            while (true) {
                for (String line : log) {
                    if (wanted.test(line)) {
                        return line;
                    }
                }
                long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
                if (left <= 0 || !reader.isAlive()) {
                    throw new AssertionError("no such line in the log: " + log);
                }
                log.wait(Math.min(left, 100));
            }
        }
    }

    /** Writes a line to the process's standard input. */
    public void type(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    public void closeInput() throws IOException {
        process.getOutputStream().close();
    }

    /** Sends SIGTERM. */
    public void terminate() {
        process.toHandle().destroy(); // Process.destroy would also close the output
    }

    /** Sends SIGINT, like Ctrl-C. A process started in the background may be set to ignore it. */
    public void interrupt() {
        Program.Result sent = new Program(Path.of("/bin/sh")).run(Map.of(), "", "-c", "kill -INT " + process.pid());
        if (sent.status() != 0) {
            throw new AssertionError(sent.output());
        }
    }

    public int awaitExit() throws InterruptedException {
        if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
            throw new AssertionError("still running: " + log());
        }
        reader.join();
        return process.exitValue();
    }

    public String log() {
        synchronized (log) {
            return String.join("\n", log);
        }
    }

    @Override
    public void close() {
        process.toHandle().destroyForcibly(); // Process.destroyForcibly would close the output while it is being read
        process.onExit().join();
    }
}
