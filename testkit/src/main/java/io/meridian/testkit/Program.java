// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.testing;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** An external program that a test runs to completion. */
public record Program(Path path) {
    private static final long SECONDS_MAX = 120;
    private static final Path SOURCES = Path.of("src", "test");

    /** The exit status, and standard output and error combined. */
    public record Result(int status, String output) {}

    /**
     * Finds a program on the PATH. If it is missing, skips the test with a message, or fails it when CI=true.
     *
     * @param from how to install the program
     */
    public static Program require(String name, String from) {
        String path = Optional.ofNullable(System.getenv("PATH")).orElse("");
        Optional<Path> found = Stream.of(path.split(File.pathSeparator))
                .map(folder -> Path.of(folder, name))
                .filter(Files::isExecutable)
                .findFirst();
        if (found.isEmpty()) {
            skip("there is no " + name + " (" + from + ")");
        }
        return new Program(found.orElseThrow());
    }

    /** Returns a program that {@code build/fetch} installs below the project's target folder. */
    public static Program requireFetched(String name, String relativePath) {
        Path program = Path.of("..", "target").resolve(relativePath);
        if (!Files.isExecutable(program)) {
            skip("there is no " + program.getFileName() + " (build/fetch " + name + ")");
        }
        return new Program(program);
    }

    /** Returns Debian's Python if it has this module. The first Python on the PATH may be a different one. */
    public static Program requirePython(String module, String from) {
        Program python = new Program(Path.of("/usr/bin/python3"));
        if (!Files.isExecutable(python.path()) || python.run(Map.of(), "", "-c", "import " + module).status != 0) {
            skip("/usr/bin/python3 has no module " + module + " (" + from + ")");
        }
        return python;
    }

    /** Returns Node.js, provided that the npm packages of this module's tests are installed. */
    public static Program requireNode() {
        return requireNode(SOURCES.resolve("js"));
    }

    /** Returns Node.js, provided that the npm packages of this folder are installed. */
    public static Program requireNode(Path folder) {
        Program node = require("node", "apt install nodejs npm");
        if (!Files.isDirectory(folder.resolve("node_modules"))) {
            Path fromRoot = Path.of("server").resolve(folder).normalize();
            skip("the npm packages are not installed (npm ci in " + fromRoot + ")");
        }
        return node;
    }

    private static void skip(String reason) {
        String text = "LEFT OUT: client tests: " + reason;
        if ("true".equals(System.getenv("CI"))) {
            throw new AssertionError(text);
        }
        System.err.println(text);
        Assumptions.abort(text);
    }

    /** Runs a script from this module's test sources, and fails unless it reports that all its checks passed. */
    public void runChecks(String script, int checksMin, Map<String, String> environment) {
        Result result = run(environment, "", SOURCES.resolve(script).toString());
        List<String> lines = result.output().lines().toList();
        String last = lines.isEmpty() ? "" : lines.getLast();
        if (result.status() != 0 || !last.matches("(\\d+) of \\1 checks passed")) {
            throw new AssertionError(script + " exited with " + result.status() + ":\n" + result.output());
        }
        if (Integer.parseInt(last.substring(0, last.indexOf(' '))) < checksMin) {
            throw new AssertionError(script + " ran fewer checks than expected: " + last);
        }
    }

    /** Runs the program with this input, and kills it after two minutes. */
    public Result run(Map<String, String> environment, String input, String... arguments) {
        return run(environment, input.getBytes(StandardCharsets.UTF_8), arguments);
    }

    /** Runs the program with binary input, and kills it after two minutes. */
    public Result run(Map<String, String> environment, byte[] input, String... arguments) {
        List<String> command = new ArrayList<>(List.of(path.toString()));
        command.addAll(List.of(arguments));
        try {
            ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
            builder.environment().putAll(environment);
            Process process = builder.start();
            Thread writer = Thread.ofVirtual().start(() -> write(process, input));
            Thread watchdog = Thread.ofVirtual().start(() -> killOnTimeout(process));
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            int status = process.waitFor();
            writer.join();
            watchdog.join();
            return new Result(status, output);
        } catch (IOException failed) {
            throw new java.io.UncheckedIOException(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", interrupted);
        }
    }

    private static void write(Process process, byte[] input) {
        try (OutputStream to = process.getOutputStream()) {
            to.write(input);
        } catch (IOException _) {
            // The program exited without reading all its input. Its status shows whether that is an error.
        }
    }

    private static void killOnTimeout(Process process) {
        try {
            if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException interrupted) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
