// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A program that runs in the background until it is closed, or this JVM exits.
 *
 * <p>Its output goes to a file, so that the program never blocks on an unread pipe, and a benchmark spends no time on
 * reading it. Its environment is that of {@link Program#builder}.
 */
public final class ServerProcess implements AutoCloseable {
    private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();
    private static final int LOG_LINES = 12;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(40);

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> RUNNING.forEach(Process::destroyForcibly)));
    }

    private final String name;
    private final Process process;
    private final Path log;

    private ServerProcess(String name, ProcessBuilder builder, Path log) throws IOException {
        this.name = name;
        this.log = log;
        this.process = builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        RUNNING.add(process);
    }

    /** Starts a program in the working directory, with its input open and a temporary log. */
    public static ServerProcess start(List<String> command, Map<String, String> environment) throws IOException {
        Path log = Files.createTempFile("process", ".log");
        log.toFile().deleteOnExit();
        return new ServerProcess(command.getFirst(), Program.builder(command, environment), log);
    }

    /**
     * Starts a program without input.
     *
     * @param folder its working directory, so that any dumps are deleted with its data; its output is appended to
     *     {@code <name>.log} there
     */
    public static ServerProcess start(String name, List<String> command, Map<String, String> environment, Path folder)
            throws IOException {
        ProcessBuilder builder = Program.builder(command, environment).directory(folder.toFile());
        ServerProcess started = new ServerProcess(name, builder, folder.resolve(name + ".log"));
        started.closeInput();
        return started;
    }

    public long pid() {
        return process.pid();
    }

    /** Throws {@link ServerExitedException} if the process has exited. */
    public void requireAlive() {
        if (!process.isAlive()) {
            throw new ServerExitedException(name + " exited with status " + process.exitValue() + ":\n" + logTail());
        }
    }

    /** Waits for the first matching line of the log and returns it. Fails if the process exits without one. */
    public String awaitLine(Predicate<String> wanted) {
        AtomicReference<Optional<String>> found = new AtomicReference<>(Optional.empty());
        Supplier<String> description = () -> "a matching line in the log of " + name + ":\n" + log();
        Await.until(description, TIMEOUT, () -> {
            // Checked first, so that the last words of a process are not missed.
            boolean hasExited = !process.isAlive();
            String output = output();
            String wholeLines = hasExited ? output : output.substring(0, output.lastIndexOf('\n') + 1);
            found.set(wholeLines.lines().filter(wanted).findFirst());
            return hasExited || found.get().isPresent();
        });
        return found.get().orElseThrow(() -> new AssertionError("exited without " + description.get()));
    }

    /** Waits for the process to exit, and returns its status. */
    public int awaitExit() throws InterruptedException {
        if (!process.waitFor(TIMEOUT)) {
            throw new AssertionError(name + " is still running:\n" + log());
        }
        return process.exitValue();
    }

    /** Returns the standard output and error so far, without the final line break. */
    public String log() {
        return String.join("\n", output().lines().toList());
    }

    private String output() {
        try {
            return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String logTail() {
        try {
            List<String> lines = output().lines().toList();
            return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
        } catch (UncheckedIOException e) {
            return "(its log cannot be read: " + e.getMessage() + ")";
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

    /** Sends a signal such as {@code STOP}. A process started in the background may be set to ignore {@code INT}. */
    public void signal(String signal) throws IOException {
        Program.Result sent = Program.run(List.of("/bin/sh", "-c", "kill -" + signal + " " + pid()), Map.of());
        if (sent.status() != 0) {
            requireAlive();
            throw new IOException(name + " could not be sent signal " + signal + ": " + sent.output());
        }
    }

    /** Sends SIGTERM. */
    public void terminate() {
        process.toHandle().destroy(); // Process.destroy would also close the input
    }

    /** Sends SIGTERM and waits for the process to exit; kills it and throws IllegalStateException on timeout. */
    public void stop() throws InterruptedException {
        terminate();
        boolean hasStopped = process.waitFor(STOP_TIMEOUT);
        kill();
        if (!hasStopped) {
            throw new IllegalStateException(
                    name + " did not stop within " + STOP_TIMEOUT.toSeconds() + " s:\n" + logTail());
        }
    }

    /** Kills the process and waits for it to exit. */
    public void kill() {
        process.destroyForcibly().onExit().join();
        RUNNING.remove(process);
    }

    @Override
    public void close() {
        kill();
    }
}
