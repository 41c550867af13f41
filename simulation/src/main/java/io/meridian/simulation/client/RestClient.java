// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.chaos.client.Answer;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Sends each command as a REST request with these headers, and without a session token. */
public record RestClient(Http http, InetSocketAddress address, List<String> headers, Duration timeout)
        implements CommandClient {
    @Override
    public Answer call(String... words) {
        Http.Response response = http.send(address, "POST /", headers, Http.json(words), timeout);
        JsonNode result = response.json().path("result");
        return switch (response.outcome()) {
            case OK -> result.isNull() ? Answer.NIL : new Answer.Value(valueOf(result));
            case FAIL -> new Answer.Refused(response.json().path("error").asText(response.toString()));
            case UNKNOWN -> new Answer.Lost(response.toString());
        };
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
