// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.differential;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.testkit.Await;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.protocol.ApiKeys;

/** Kafka and Meridian during one run of a {@link Scenario}. Each request goes to both, and differences are noted. */
final class Brokers implements AutoCloseable {
    /** The responses that list what other runs have created, too. */
    private static final Set<ApiKeys> LISTINGS =
            EnumSet.of(ApiKeys.METADATA, ApiKeys.LIST_GROUPS, ApiKeys.DESCRIBE_LOG_DIRS);

    private final RealBroker real;
    private final Side kafka;
    private final Side meridian;
    private final String prefix;
    private final ToIntFunction<ApiKeys> versions;
    private final Set<Intended> allowed = Intended.everywhere();
    private final List<Difference> differences = new ArrayList<>();

    /** A field that differs. The text has the form {@code Api path: Kafka's value | Meridian's value}. */
    record Difference(String request, int version, String text) {}

    private static final class Side {
        final String address;
        final JsonClient client;
        final Normalizer normalizer = new Normalizer();
        final Map<String, String> variables = new HashMap<>();

        Side(String address) {
            this.address = address;
            this.client = new JsonClient(address);
        }

        String resolve(String request) {
            String resolved = request;
            for (var variable : variables.entrySet()) {
                resolved = resolved.replace(variable.getKey(), variable.getValue());
            }
            return resolved;
        }
    }

    /** The two responses to a request. */
    final class Responses {
        private final JsonNode ofKafka;
        private final JsonNode ofMeridian;

        private Responses(JsonNode ofKafka, JsonNode ofMeridian) {
            this.ofKafka = ofKafka;
            this.ofMeridian = ofMeridian;
        }

        /** Returns a placeholder for later requests, in which each broker gets its own value of this field. */
        String variable(String pointer) {
            String name = "<" + kafka.variables.size() + ">";
            kafka.variables.put(name, ofKafka.requiredAt(pointer).toString());
            meridian.variables.put(name, ofMeridian.requiredAt(pointer).toString());
            return name;
        }

        /** A field of Kafka's response. */
        JsonNode at(String pointer) {
            return ofKafka.at(pointer);
        }
    }

    /** @param prefix replaces {@code ~} in requests, so that each run has names of its own */
    Brokers(RealBroker real, String meridianAddress, String prefix, ToIntFunction<ApiKeys> versions) {
        this.real = real;
        this.kafka = new Side(real.address());
        this.meridian = new Side(meridianAddress);
        this.prefix = prefix;
        this.versions = versions;
    }

    int version(ApiKeys api) {
        return versions.applyAsInt(api);
    }

    List<Difference> differences() {
        return differences;
    }

    /** Sends a request, which is a format string for the JSON that {@link JsonMessages} takes. */
    Responses send(ApiKeys api, String format, Object... arguments) {
        return send(api, version(api), format, arguments);
    }

    Responses send(ApiKeys api, int version, String format, Object... arguments) {
        String request = requestOf(format, arguments);
        JsonNode ofKafka = kafka.client.callUntilAvailable(api, version, kafka.resolve(request));
        JsonNode ofMeridian = meridian.client.callUntilAvailable(api, version, meridian.resolve(request));
        real.settle(api);
        return compare(api, version, request, new Responses(ofKafka, ofMeridian));
    }

    /** Sends a request that blocks, on connections of its own. The result waits for the responses. */
    Supplier<Responses> start(ApiKeys api, String format, Object... arguments) {
        String request = requestOf(format, arguments);
        int version = version(api);
        CompletableFuture<JsonNode> ofKafka = start(kafka, api, version, request);
        CompletableFuture<JsonNode> ofMeridian = start(meridian, api, version, request);
        return () -> compare(api, version, request, new Responses(ofKafka.join(), ofMeridian.join()));
    }

    private static CompletableFuture<JsonNode> start(Side side, ApiKeys api, int version, String request) {
        String resolved = side.resolve(request);
        return CompletableFuture.supplyAsync(
                () -> {
                    try (JsonClient client = new JsonClient(side.address)) {
                        return client.call(api, version, resolved);
                    }
                },
                Thread::startVirtualThread);
    }

    /** Repeats a request until a field of each broker's response has a value. */
    void await(String pointer, String value, ApiKeys api, String format, Object... arguments) {
        String request = requestOf(format, arguments);
        for (Side side : List.of(kafka, meridian)) {
            Await.until(
                    (side == kafka ? "Kafka" : "Meridian") + " has " + value + " at " + pointer + " for " + request,
                    () -> side.client
                            .call(api, version(api), side.resolve(request))
                            .at(pointer)
                            .asText()
                            .equals(value));
        }
    }

    /** Accepts a difference in the responses to some requests. */
    void allowing(Intended difference, Runnable requests) {
        allowed.add(difference);
        requests.run();
        allowed.remove(difference);
    }

    // Scenarios compose their formats, which the annotation would forbid.
    @SuppressWarnings("AnnotateFormatMethod")
    private String requestOf(String format, Object... arguments) {
        return format.formatted(arguments).replace("~", prefix);
    }

    private Responses compare(ApiKeys api, int version, String request, Responses responses) {
        List<String> found = new ArrayList<>();
        compare(
                api.name + " ",
                normalize(kafka, api, request, responses.ofKafka),
                normalize(meridian, api, request, responses.ofMeridian),
                found);
        String shown = request.replace(prefix, "~").replaceAll("\\s+", " ");
        found.stream()
                .map(text -> text.replace(prefix, "~"))
                .filter(text -> allowed.stream().noneMatch(intended -> intended.matches(text)))
                .forEach(text -> differences.add(new Difference(shown, version, text)));
        return responses;
    }

    private JsonNode normalize(Side side, ApiKeys api, String request, JsonNode response) {
        if (LISTINGS.contains(api)) {
            removeOthers(response, "topics", "name", request);
            removeOthers(response, "groups", "groupId", request);
        }
        return side.normalizer.normalize(response);
    }

    private void removeOthers(JsonNode response, String list, String key, String request) {
        for (JsonNode elements : response.findValues(list)) {
            for (var each = elements.iterator(); each.hasNext(); ) {
                String name = each.next().path(key).asText(prefix);
                if (!name.startsWith(prefix) && !request.contains("'" + name + "'")) {
                    each.remove();
                }
            }
        }
    }

    private static void compare(String path, JsonNode ofKafka, JsonNode ofMeridian, List<String> found) {
        if (ofKafka.isObject() && ofMeridian.isObject() && ofKafka.has("connection") == ofMeridian.has("connection")) {
            Set<String> fields = new TreeSet<>();
            ofKafka.fieldNames().forEachRemaining(fields::add);
            ofMeridian.fieldNames().forEachRemaining(fields::add);
            for (String field : fields) {
                String separator = field.startsWith("[") || path.endsWith(" ") ? "" : ".";
                compare(path + separator + field, ofKafka.path(field), ofMeridian.path(field), found);
            }
        } else if (!ofKafka.equals(ofMeridian)) {
            found.add(path + ": " + textOf(ofKafka) + " | " + textOf(ofMeridian));
        }
    }

    private static String textOf(JsonNode value) {
        if (value.isMissingNode()) {
            return "absent";
        }
        return value.isValueNode() ? value.asText() : value.toString().replace("\"", "");
    }

    @Override
    public void close() {
        kafka.client.close();
        meridian.client.close();
    }
}
