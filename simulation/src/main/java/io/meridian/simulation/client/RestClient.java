// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.chaos.client.Answer;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends each command or transaction as a REST request, without a session token. */
public final class RestClient implements CommandClient {
    private final Http http;
    private final InetSocketAddress address;
    private final Supplier<List<String>> headers;
    private final Duration timeout;
    private @Nullable List<String[]> queued;

    /** @param headers gives those of each request */
    public RestClient(Http http, InetSocketAddress address, Supplier<List<String>> headers, Duration timeout) {
        this.http = http;
        this.address = address;
        this.headers = headers;
        this.timeout = timeout;
    }

    @Override
    public Answer call(String... words) {
        List<String[]> transaction = queued;
        if (words[0].equals("MULTI")) {
            queued = new ArrayList<>();
        } else if (transaction == null) {
            return send("POST /", words);
        } else if (words[0].equals("EXEC")) {
            queued = null;
            return send("POST /multi-exec", transaction);
        } else {
            transaction.add(words);
        }
        return new Answer.Value("OK");
    }

    private Answer send(String request, Object body) {
        Http.Response response = http.send(address, request, headers.get(), Http.json(body), timeout);
        JsonNode json = response.json();
        return switch (response.outcome()) {
            case OK ->
                json.isArray()
                        ? new Answer.Value(json.valueStream()
                                .map(RestClient::answerOf)
                                .map(answer -> answer instanceof Answer.Value(Object reply) ? reply : answer)
                                .toList())
                        : answerOf(json);
            case FAIL -> new Answer.Refused(json.path("error").asText(response.toString()));
            case UNKNOWN -> new Answer.Lost(response.toString());
        };
    }

    private static Answer answerOf(JsonNode json) {
        if (json.has("error")) {
            return new Answer.Refused(json.path("error").asText());
        }
        return json.path("result").isNull() ? Answer.NIL : new Answer.Value(valueOf(json.path("result")));
    }

    private static Object valueOf(JsonNode json) {
        if (json.isArray()) {
            List<Object> elements = new ArrayList<>();
            json.forEach(element -> elements.add(valueOf(element)));
            return elements;
        }
        return json.isNumber() ? (Object) json.asLong() : json.asText();
    }
}
