// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import io.meridian.testkit.Await;
import io.meridian.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A background process that runs until closed and is queried over HTTP. */
final class Daemon implements AutoCloseable {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ServerProcess process;

    Daemon(List<String> command, Map<String, String> environment) throws IOException {
        this.process = ServerProcess.start(command, environment);
    }

    /** Waits until the log matches the pattern, and returns the first capture group. */
    String awaitInLog(String pattern) throws Exception {
        Matcher matcher = Pattern.compile(pattern).matcher("");
        Await.slowlyUntil(() -> "the log matches " + pattern + ":\n" + log(), () -> {
            process.requireAlive();
            return matcher.reset(log()).find();
        });
        return matcher.group(1);
    }

    String log() {
        return process.log();
    }

    /** Returns the executable that the process is currently running. */
    Path program() {
        return Path.of(
                ProcessHandle.of(process.pid()).orElseThrow().info().command().orElseThrow());
    }

    /** @param headers alternating names and values */
    static HttpResponse<String> get(String address, String path, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create("http://" + address + path)).timeout(TIMEOUT);
        return HTTP.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    static HttpResponse<String> post(String address, String path, String token)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + path))
                .timeout(TIMEOUT)
                .header("Authorization", "Bearer " + token)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }

    /** Sends SIGTERM and returns the exit status. */
    int terminate() throws InterruptedException {
        process.stop();
        return process.awaitExit();
    }

    @Override
    public void close() {
        process.close();
    }
}
