// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** A Node.js process that answers each command with one line, and exits when its input closes. Not thread-safe. */
final class Script implements AutoCloseable {
    private static final String OK = "ok ";

    private final String name;
    private final Process process;
    private final BufferedReader replies;
    private final Writer commands;

    private Script(String name, Process process) {
        this.name = name;
        this.process = process;
        this.replies = process.inputReader(StandardCharsets.UTF_8);
        this.commands = process.outputWriter(StandardCharsets.UTF_8);
    }

    /** Starts a script of {@code bench/src/main/js}. Its errors go to this process's standard error. */
    static Script start(Setup setup, String name, Object... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "node",
                setup.workspace()
                        .root()
                        .resolve("bench/src/main/js/" + name + ".mjs")
                        .toString()));
        Stream.of(arguments).forEach(argument -> command.add(argument.toString()));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        // These could point the SDK at another service.
        builder.environment().keySet().removeIf(key -> key.contains("QSTASH_") || key.startsWith("UPSTASH_"));
        return new Script(name, builder.start());
    }

    long pid() {
        return process.pid();
    }

    String call(String command) throws IOException {
        return call(command, "null");
    }

    String call(String command, String json) throws IOException {
        send(command, json);
        return reply();
    }

    /** Starts a command; {@link #reply} waits for its end. */
    void send(String command, String json) throws IOException {
        commands.write("[\"" + command + "\", " + json + "]\n");
        commands.flush();
    }

    String reply() throws IOException {
        String line = replies.readLine();
        if (line == null || !line.startsWith(OK)) {
            throw new IOException(name + ".mjs: " + Objects.requireNonNullElse(line, "exited"));
        }
        return line.substring(OK.length());
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
