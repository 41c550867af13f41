// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.meridian.kafka.RawKafka;
import io.meridian.testkit.Await;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.nio.BufferUnderflowException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** A connection that takes requests and returns responses as JSON. It reconnects after the broker has closed it. */
final class JsonClient implements AutoCloseable {
    /** A coordinator that is loading, or that is still ending a transaction. */
    private static final Set<Errors> UNAVAILABLE = Set.of(
            Errors.COORDINATOR_LOAD_IN_PROGRESS,
            Errors.COORDINATOR_NOT_AVAILABLE,
            Errors.NOT_COORDINATOR,
            Errors.CONCURRENT_TRANSACTIONS);

    private final String address;
    private @Nullable RawKafka connection;

    JsonClient(String address) {
        this.address = address;
    }

    /** Returns {@code {connection: "closed"}} or {@code {connection: "open"}} if there is no response. */
    JsonNode call(ApiKeys api, int version, String json) {
        ApiMessage request = JsonMessages.requestOf(api, version, json);
        if (connection == null) {
            connection = RawKafka.connect(address);
        }
        try {
            if (request instanceof ProduceRequestData produce && produce.acks() == 0) {
                connection.send(request, version);
                // The first request may have been on its way when the broker decided to close the connection.
                connection.call(new ApiVersionsRequestData(), 0, ApiMessage.class);
                connection.call(new ApiVersionsRequestData(), 0, ApiMessage.class);
                return withoutResponse("open");
            }
            return JsonMessages.jsonOf(connection.call(request, version, ApiMessage.class), version);
        } catch (BufferUnderflowException | UncheckedIOException failed) {
            if (failed instanceof UncheckedIOException && !(failed.getCause() instanceof SocketException)) {
                throw new IllegalStateException(address + " has not answered " + api.name + " " + json, failed);
            }
            close();
            return withoutResponse("closed");
        }
    }

    /** Repeats a request while its coordinator is not available, as every client does. */
    JsonNode callUntilAvailable(ApiKeys api, int version, String json) {
        AtomicReference<@Nullable JsonNode> last = new AtomicReference<>();
        Await.until(() -> address + " serves " + api.name + " " + json + "; it responds " + last.get(), () -> {
            JsonNode response = call(api, version, json);
            last.set(response);
            return !isUnavailable(response, "errorCode") && !isUnavailable(response, "partitionErrorCode");
        });
        return Objects.requireNonNull(last.get());
    }

    private static boolean isUnavailable(JsonNode response, String field) {
        return response.findValues(field).stream()
                .anyMatch(code -> UNAVAILABLE.contains(Errors.forCode(code.shortValue())));
    }

    private static JsonNode withoutResponse(String state) {
        return JsonNodeFactory.instance.objectNode().put("connection", state);
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }
}
