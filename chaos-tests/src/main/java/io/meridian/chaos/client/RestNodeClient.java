// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Position;
import io.meridian.chaos.network.Address;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Stateless HTTP requests to one node. The session is the token that each response carries. */
public final class RestNodeClient implements NodeClient {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String SYNC_TOKEN = "Upstash-Sync-Token";

    private final Transport transport;
    private final String password;
    private Level level = Level.SESSION;
    private String token = "";

    /** Sends a POST request once. */
    @FunctionalInterface
    public interface Transport {
        Response post(String path, Map<String, String> headers, String body) throws IOException, InterruptedException;
    }

    /** The body of a response, and its session token. */
    public record Response(String body, Optional<String> token) {}

    private record JdkTransport(Address address, Duration timeout) implements Transport {
        /** The JDK's client retries a POST only if it could not connect at all. */
        private static final HttpClient HTTP =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

        @Override
        public Response post(String path, Map<String, String> headers, String body)
                throws IOException, InterruptedException {
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + address + path))
                    .timeout(timeout)
                    .POST(BodyPublishers.ofString(body));
            headers.forEach(request::header);
            HttpResponse<String> response = HTTP.send(request.build(), BodyHandlers.ofString());
            return new Response(response.body(), response.headers().firstValue(SYNC_TOKEN));
        }
    }

    /**
     * Creates a client that connects on its first request.
     *
     * @param password the password of the user {@code default}
     * @param timeout applies to each request
     */
    public RestNodeClient(Address address, String password, Duration timeout) {
        this(new JdkTransport(address, timeout), password);
    }

    public RestNodeClient(Transport transport, String password) {
        this.transport = transport;
        this.password = password;
    }

    @Override
    public List<Answer> send(List<List<String>> commands) {
        boolean isPipeline = commands.size() > 1;
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Authorization", "Bearer " + password);
        headers.put("Meridian-Consistency", level.setting());
        if (!token.isEmpty()) {
            headers.put(SYNC_TOKEN, token);
        }
        try {
            String body = JSON.writeValueAsString(isPipeline ? commands : commands.getFirst());
            Response response = transport.post(isPipeline ? "/pipeline" : "/", headers, body);
            token = response.token().orElse(token);
            return answers(JSON.readTree(response.body()), commands.size());
        } catch (IOException e) {
            return Collections.nCopies(commands.size(), new Answer.Lost("HTTP: " + e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Collections.nCopies(commands.size(), new Answer.Lost("interrupted"));
        }
    }

    private static List<Answer> answers(JsonNode body, int count) {
        if (!body.isArray()) {
            // The answer to a single command, or an error that applies to all.
            return Collections.nCopies(count, answer(body));
        }
        if (body.size() != count) {
            return Collections.nCopies(count, new Answer.Lost("HTTP: expected %d answers: %s".formatted(count, body)));
        }
        List<Answer> answers = new ArrayList<>();
        body.forEach(entry -> answers.add(answer(entry)));
        return answers;
    }

    private static Answer answer(JsonNode entry) {
        JsonNode error = entry.get("error");
        if (error != null) {
            return new Answer.Refused(error.asText());
        }
        JsonNode result = entry.get("result");
        if (result == null) {
            return new Answer.Lost("HTTP: neither result nor error in " + entry);
        }
        if (result.isNull()) {
            return Answer.NIL;
        }
        if (result.isArray()) {
            List<String> elements = new ArrayList<>();
            result.forEach(element -> elements.add(element.asText()));
            return new Answer.Value(elements);
        }
        return new Answer.Value(result.isIntegralNumber() ? (Object) result.asLong() : result.asText());
    }

    @Override
    public boolean isStateful() {
        return false;
    }

    @Override
    public void level(Level chosen) {
        level = chosen;
    }

    @Override
    public String token() {
        return token;
    }

    /** Only stores the token. Every request carries it, so the node makes reads wait as needed. */
    @Override
    public boolean sync(String older, Duration timeout) {
        token = older;
        return true;
    }

    @Override
    public Position lastReadPosition() {
        return Position.NONE;
    }

    @Override
    public void close() {}
}
