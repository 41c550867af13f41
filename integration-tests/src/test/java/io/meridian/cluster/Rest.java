// SPDX-License-Identifier: Apache-2.0
package io.meridian.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;

/** A client of one node's REST API. */
public record Rest(HttpClient http, String url, String token) implements AutoCloseable {
    private static final String SYNC_TOKEN = "upstash-sync-token";

    public static Rest open(String url, String token) {
        return new Rest(HttpClient.newHttpClient(), url, token);
    }

    /** An HTTP response. */
    public record Response(int status, String body, Map<String, String> headers) {
        public String syncToken() {
            return headers.getOrDefault(SYNC_TOKEN, "");
        }
    }

    /** Sends a command given as a JSON array. */
    public Response send(String json, Map<String, String> headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url))
                .header("Authorization", "Bearer " + token)
                .POST(HttpRequest.BodyPublishers.ofString(json));
        headers.forEach(request::header);
        try {
            HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            Map<String, String> first = new java.util.HashMap<>();
            response.headers().map().forEach((name, values) -> first.put(name, values.getFirst()));
            return new Response(response.statusCode(), response.body(), first);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", interrupted);
        }
    }

    public Response send(String json) {
        return send(json, Map.of());
    }

    /** Sends a command that must see at least the state of a session token. */
    public Response sendAfter(String syncToken, String json) {
        return send(json, Map.of(SYNC_TOKEN, syncToken));
    }

    @Override
    public void close() {
        http.close();
    }
}
