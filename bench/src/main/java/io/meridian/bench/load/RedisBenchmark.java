// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs redis-benchmark, the generator for every load that it supports. */
public final class RedisBenchmark {
    private static final Pattern SCRIPT_CALLS = Pattern.compile("cmdstat_evalsha:calls=([0-9]+)");
    private static final int COLUMNS = 8;
    /** More requests than any timed run can complete. */
    private static final long ENDLESS = Integer.MAX_VALUE;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration READING_INTERVAL = Duration.ofMillis(100);

    /**
     * The load to generate.
     *
     * @param args the command and its arguments; {@code __rand_int__} is replaced by a twelve-digit number below
     *     the key count
     * @param threads the number of redis-benchmark threads
     * @param isOverTls whether to use TLS; the certificate is not verified
     */
    public record Shape(List<String> args, int connections, int pipeline, long keys, int threads, boolean isOverTls) {}

    private RedisBenchmark() {}

    /**
     * Runs for the given time; throws IOException for an error reply. The request count comes from the server, because
     * redis-benchmark stops its clock up to 250 ms late. The result has no percentiles.
     */
    public static Result run(Target target, Shape shape, Duration time) throws IOException, InterruptedException {
        try (RespClient client = RespClient.open(target, TIMEOUT)) {
            long before = commands(client, shape);
            long started = System.nanoTime();
            Process process = start(target, shape, ENDLESS);
            try {
                if (process.waitFor(time)) {
                    throw new IOException("redis-benchmark exited early: " + output(process));
                }
            } finally {
                process.destroyForcibly();
                process.onExit().join();
            }
            double seconds = (System.nanoTime() - started) / 1e9;
            return new Result(commands(client, shape) - before, seconds, Double.NaN, Double.NaN);
        }
    }

    /** Runs until the condition holds, reading the server's request count ten times a second. */
    public static Timeline runUntil(Target target, Shape shape, Predicate<Timeline> isDone)
            throws IOException, InterruptedException {
        try (RespClient client = RespClient.open(target, TIMEOUT)) {
            Timeline timeline = new Timeline();
            long before = commands(client, shape);
            long started = System.nanoTime();
            Process process = start(target, shape, ENDLESS);
            try {
                while (!isDone.test(timeline)) {
                    if (process.waitFor(READING_INTERVAL)) {
                        throw new IOException("redis-benchmark exited early: " + output(process));
                    }
                    long requests = commands(client, shape) - before;
                    timeline.add((System.nanoTime() - started) / 1e9, requests);
                }
                return timeline;
            } finally {
                process.destroyForcibly();
                process.onExit().join();
            }
        }
    }

    /** The number of commands that the server has processed. */
    private static long commands(RespClient client, Shape shape) throws IOException {
        if (shape.args().getFirst().equals("EVALSHA")) {
            // The total includes the commands that scripts call.
            Matcher calls =
                    SCRIPT_CALLS.matcher(client.call("INFO", "commandstats").orElse(""));
            return calls.find() ? Long.parseLong(calls.group(1)) : 0;
        }
        return Long.parseLong(client.info("stats", "total_commands_processed"));
    }

    /**
     * Sends the given number of requests, at least one; throws IOException for an error reply. If they finish within
     * the millisecond resolution of redis-benchmark's clock, the count is doubled until there is a rate.
     */
    public static Result run(Target target, Shape shape, long requests) throws IOException, InterruptedException {
        Result result = send(target, shape, Math.max(1, requests));
        while (result.seconds() == 0) {
            result = send(target, shape, 2 * result.requests());
        }
        return result;
    }

    private static Result send(Target target, Shape shape, long requests) throws IOException, InterruptedException {
        Process process = start(target, shape, requests);
        try {
            String output = output(process);
            if (process.waitFor() != 0) {
                throw new IOException("redis-benchmark failed: " + output);
            }
            return parse(output, requests);
        } finally {
            process.destroyForcibly();
        }
    }

    private static Process start(Target target, Shape shape, long requests) throws IOException {
        Process process = new ProcessBuilder(command(target, shape, requests))
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        return process;
    }

    private static String output(Process process) throws IOException {
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    static List<String> command(Target target, Shape shape, long requests) {
        int port = shape.isOverTls ? target.tlsPort() : target.port();
        List<String> command =
                new ArrayList<>(List.of("redis-benchmark", "--csv", "-h", Target.HOST, "-p", Integer.toString(port)));
        if (!target.token().isEmpty()) {
            command.addAll(List.of("--user", target.user(), "-a", target.token()));
        }
        if (shape.isOverTls) {
            command.addAll(List.of("--tls", "--insecure"));
        }
        if (shape.threads > 1) {
            command.addAll(List.of("--threads", Integer.toString(shape.threads)));
        }
        command.addAll(List.of(
                "-c",
                Integer.toString(shape.connections),
                "-P",
                Integer.toString(shape.pipeline),
                "-r",
                Long.toString(shape.keys),
                "-n",
                Long.toString(requests)));
        command.addAll(shape.args);
        return command;
    }

    /** Parses the CSV output: a header line, and one line of requests per second and latencies in milliseconds. */
    static Result parse(String output, long requests) throws IOException {
        List<String> lines =
                output.lines().filter(line -> line.startsWith("\"")).toList();
        if (lines.size() != 2) {
            throw new IOException("redis-benchmark did not print two CSV lines: " + output);
        }
        List<String> names = cells(lines.getFirst());
        List<String> figures = cells(lines.getLast());
        if (names.size() != COLUMNS || figures.size() != COLUMNS) {
            throw new IOException("redis-benchmark printed unexpected columns: " + output);
        }
        double rate = figure(names, figures, "rps");
        if (!(rate > 0)) {
            throw new IOException("redis-benchmark measured nothing: " + output);
        }
        return new Result(
                requests,
                requests / rate,
                figure(names, figures, "p50_latency_ms"),
                figure(names, figures, "p99_latency_ms"));
    }

    private static double figure(List<String> names, List<String> figures, String name) throws IOException {
        int column = names.indexOf(name);
        if (column < 0) {
            throw new IOException("redis-benchmark printed no column " + name + ": " + names);
        }
        String figure = figures.get(column);
        return figure.equals("inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(figure);
    }

    private static List<String> cells(String line) {
        List<String> cells = new ArrayList<>();
        for (String cell : line.split(",", -1)) {
            cells.add(cell.replace("\"", "").strip());
        }
        return cells;
    }
}
