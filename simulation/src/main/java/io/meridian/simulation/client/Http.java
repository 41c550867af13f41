// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.chaos.history.Outcome;
import io.meridian.simulation.network.BlockingSocket;
import io.meridian.simulation.network.Network;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Sends each HTTP request on a connection of its own. */
public final class Http {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The status of a request that was never sent. */
    private static final int NOT_SENT = -1;

    /** The status of a request that got no response. */
    private static final int LOST = 0;

    private final Network network;

    public record Response(int status, Map<String, String> headers, String body) {
        /** Whether the request has changed something, by the rules that all of the product's HTTP APIs share. */
        public Outcome outcome() {
            if (status / 100 == 2) {
                return Outcome.OK;
            }
            boolean isUnknown = status == LOST
                    || status == 500
                    || status == 504
                    || json().path("error").asText().startsWith("UNKNOWN");
            return isUnknown ? Outcome.UNKNOWN : Outcome.FAIL;
        }

        public boolean isAnswered() {
            return status > LOST;
        }

        /** A missing node if the body is not JSON. */
        public JsonNode json() {
            try {
                return JSON.readTree(body);
            } catch (JsonProcessingException _) {
                return JSON.missingNode();
            }
        }

        @Override
        public String toString() {
            return (isAnswered() ? status + " " : "") + body.strip();
        }
    }

    public Http(Network network) {
        this.network = network;
    }

    public static String json(Object value) {
        return JSON.valueToTree(value).toString();
    }

    /** Sends a request, which is given as its method and its path. */
    public Response send(InetSocketAddress to, String request, List<String> headers, String body, Duration timeout) {
        try (BlockingSocket socket = BlockingSocket.connect(network, to, timeout)) {
            StringBuilder text = new StringBuilder(request + " HTTP/1.1\r\nHost: " + to.getHostString() + "\r\n");
            headers.forEach(header -> text.append(header).append("\r\n"));
            socket.write(text + "Content-Length: " + body.length() + "\r\n\r\n" + body);
            HttpMessage response = HttpMessage.read(socket);
            return new Response(
                    Integer.parseInt(response.firstLine().substring(9, 12)), response.headers(), response.body());
        } catch (IOException failed) {
            return new Response(
                    failed instanceof ConnectException ? NOT_SENT : LOST,
                    Map.of(),
                    String.valueOf(failed.getMessage()));
        }
    }
}
