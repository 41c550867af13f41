// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import io.meridian.bench.client.Target;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Runs wrk, which sends GETs over HTTP keep-alive connections. */
public final class Wrk {
    private static final Pattern TOTAL = Pattern.compile("(\\d+) requests in ([0-9.]+)(ms|s|m|h)");
    private static final Pattern RATE = Pattern.compile("Requests/sec: +([0-9.]+)");
    private static final Pattern PERCENTILE = Pattern.compile("(?m)^ +(\\d+)% +([0-9.]+)(us|ms|s|m)");

    /** In a path or body, each occurrence is replaced by a random key. */
    private static final String ANY_KEY = "ANYKEY";

    private static final Pattern VALUE = Pattern.compile("\"(result|f\\d+)\":\"");

    /** How the commands are sent. */
    public enum Form {
        SINGLE("http", 1),
        /** One command per request, over TLS; the certificate is not verified. */
        TLS("https", 1),
        PIPELINE("http", 16),
        /** The pipeline that GraphQL is compared with. */
        PIPELINE_OF_TEN("http", 10),
        /** One query document for all requests, with the keys as variables. */
        GRAPHQL("http", 10),
        /** The keys are literals, so each request has another document. */
        GRAPHQL_LITERALS("http", 10);

        private final String scheme;
        private final int commands;

        Form(String scheme, int commands) {
            this.scheme = scheme;
            this.commands = commands;
        }

        private String path() {
            return switch (this) {
                case SINGLE, TLS -> "/get/" + ANY_KEY;
                case PIPELINE, PIPELINE_OF_TEN -> "/pipeline";
                case GRAPHQL, GRAPHQL_LITERALS -> "/graphql";
            };
        }

        /** The JSON to post; empty for a GET request. */
        private String body() {
            return switch (this) {
                case SINGLE, TLS -> "";
                case PIPELINE, PIPELINE_OF_TEN -> "[" + forEachCommand("[\"GET\",\"" + ANY_KEY + "\"]") + "]";
                case GRAPHQL ->
                    "{\"query\":\"query(%s){%s}\",\"variables\":{%s}}"
                            .formatted(
                                    forEachCommand("$k#:String!"),
                                    forEachCommand("f#:redisGet(key:$k#)"),
                                    forEachCommand("\"k#\":\"" + ANY_KEY + "\""));
                case GRAPHQL_LITERALS ->
                    "{\"query\":\"{" + forEachCommand("f#:redisGet(key:\\\"" + ANY_KEY + "\\\")") + "}\"}";
            };
        }

        /** Repeats the text with commas, and with the command's number in place of each {@code #}. */
        private String forEachCommand(String text) {
            return IntStream.range(0, commands)
                    .mapToObj(i -> text.replace("#", Integer.toString(i)))
                    .collect(Collectors.joining(","));
        }
    }

    /** The load to generate: GETs of random keys out of {@code keys}. */
    public record Shape(Form form, int connections, long keys, int threads) {}

    private Wrk() {}

    /**
     * Runs for the given time, rounded down to whole seconds but at least one; throws IOException for an HTTP error
     * status. The result counts commands, not HTTP requests.
     *
     * @param folder where the Lua script is written
     */
    public static Result run(int port, String token, Shape shape, Duration time, Path folder)
            throws IOException, InterruptedException {
        Form form = shape.form();
        if (form.commands > 1) {
            requireValues(port, token, form);
        }
        Path script = folder.resolve("get.lua");
        Files.writeString(script, script(form, shape.keys()));
        Process process = new ProcessBuilder(List.of(
                        "wrk",
                        "--latency",
                        "-t" + shape.threads(),
                        "-c" + shape.connections(),
                        "-d" + Math.max(1, time.toSeconds()) + "s",
                        "-H",
                        "Authorization: Bearer " + token,
                        "-s",
                        script.toString(),
                        form.scheme + "://" + Target.HOST + ":" + port + "/"))
                .redirectErrorStream(true)
                .start();
        try {
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IOException("wrk failed: " + output.strip());
            }
            Result requests = parse(output);
            return new Result(
                    requests.requests() * form.commands,
                    requests.seconds(),
                    requests.p50Millis(),
                    requests.p99Millis());
        } finally {
            process.destroyForcibly();
        }
    }

    /** Checks one response: wrk sees only the status, which is 200 even if all commands of a request fail. */
    private static void requireValues(int port, String token, Form form) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + Target.HOST + ":" + port + form.path()))
                .timeout(Duration.ofSeconds(30))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(form.body().replace(ANY_KEY, Payloads.key(0))))
                .build();
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            String response = client.send(request, BodyHandlers.ofString()).body();
            if (VALUE.matcher(response).results().count() != form.commands) {
                throw new IOException(
                        "%s did not return %d values: %s".formatted(form.path(), form.commands, response));
            }
        }
    }

    /** The Lua script that makes wrk request random existing keys. */
    static String script(Form form, long keys) {
        return """
            local random = math.random
            local function key()
              return string.format("key:%%012d", random(0, %d))
            end
            local function filled(text)
              return (text:gsub("%s", key))
            end
            local path, body = "%s", [==[%s]==]
            local requests = {}
            init = function() -- the Host header is set only once init runs
              for i = 1, %d do
                if body == "" then
                  requests[i] = wrk.format("GET", filled(path))
                else
                  wrk.headers["Content-Type"] = "application/json"
                  requests[i] = wrk.format("POST", path, nil, filled(body))
                end
              end
            end
            local at = 0
            request = function()
              at = at %% #requests + 1
              return requests[at]
            end
            """.formatted(keys - 1, ANY_KEY, form.path(), form.body(), 20_000 / form.commands);
    }

    static Result parse(String output) throws IOException {
        if (output.contains("Non-2xx") || output.contains("Socket errors")) {
            throw new IOException("some requests failed: " + output.strip());
        }
        Matcher total = TOTAL.matcher(output);
        Matcher rate = RATE.matcher(output);
        if (!total.find() || !rate.find()) {
            throw new IOException("wrk printed no figures: " + output.strip());
        }
        long requests = Long.parseLong(total.group(1));
        double perSecond = Double.parseDouble(rate.group(1));
        if (!(perSecond > 0)) {
            throw new IOException("wrk received no reply: " + output.strip());
        }
        return new Result(requests, requests / perSecond, percentile(output, 50), percentile(output, 99));
    }

    private static double percentile(String output, int wanted) throws IOException {
        Matcher lines = PERCENTILE.matcher(output);
        while (lines.find()) {
            if (Integer.parseInt(lines.group(1)) == wanted) {
                return Double.parseDouble(lines.group(2)) * millis(lines.group(3));
            }
        }
        throw new IOException(String.format(Locale.ROOT, "wrk printed no %d%%: %s", wanted, output.strip()));
    }

    private static double millis(String unit) {
        return switch (unit) {
            case "us" -> 1e-3;
            case "ms" -> 1;
            case "s" -> 1e3;
            default -> 60e3;
        };
    }
}
