// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** A minimal HTTP client for health checks and admin operations on local ports. */
public final class Http {
    private static final int TIMEOUT_MILLIS = 2000;

    private static final int OPERATION_TIMEOUT_MILLIS = 30_000;

    private static final Duration COMPLETION_TIMEOUT = Duration.ofMinutes(3);
    private static final long POLL_MILLIS = 250;

    /** A node's response to an admin operation: 200 when it is complete, 202 while it is in progress. */
    public record Response(int status, String text) {}

    private Http() {}

    /** Repeats an operation until it is complete; throws IOException if it is rejected or times out. */
    public static void runToCompletion(int port, String operation) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + COMPLETION_TIMEOUT.toNanos();
        Response response = submit(port, operation);
        while (response.status() == HttpURLConnection.HTTP_ACCEPTED && System.nanoTime() - deadline < 0) {
            Thread.sleep(POLL_MILLIS); // an operation reports its progress only when it is resubmitted
            response = submit(port, operation);
        }
        if (response.status() != HttpURLConnection.HTTP_OK) {
            throw new IOException(
                    operation + " did not complete: " + response.text().strip());
        }
    }

    /** Submits an operation once, to an admin port that requires no authentication. */
    public static Response submit(int port, String operation) throws IOException {
        return send(port, "POST", operation);
    }

    /** Reads a page, such as {@code metrics}, from such a port; throws IOException unless the status is 200. */
    public static String get(int port, String page) throws IOException {
        Response response = send(port, "GET", page);
        if (response.status() != HttpURLConnection.HTTP_OK) {
            throw new IOException("GET /" + page + " returned status " + response.status());
        }
        return response.text();
    }

    private static Response send(int port, String method, String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) URI.create("http://" + Target.HOST + ":" + port + "/" + path)
                .toURL()
                .openConnection();
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(OPERATION_TIMEOUT_MILLIS);
        connection.setRequestMethod(method);
        connection.setRequestProperty("Authorization", "Bearer none");
        int status = connection.getResponseCode();
        try (InputStream body = status < HttpURLConnection.HTTP_BAD_REQUEST
                ? connection.getInputStream()
                : connection.getErrorStream()) {
            return new Response(status, body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /** Whether a GET of the path returns status 200; false if the connection fails. */
    public static boolean isOk(int port, String path) {
        try {
            HttpURLConnection connection = (HttpURLConnection) URI.create("http://" + Target.HOST + ":" + port + path)
                    .toURL()
                    .openConnection();
            try {
                connection.setConnectTimeout(TIMEOUT_MILLIS);
                connection.setReadTimeout(TIMEOUT_MILLIS);
                return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
            } finally {
                connection.disconnect();
            }
        } catch (IOException unreachable) {
            return false;
        }
    }
}
