// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Removes from one broker's responses what no two brokers have in common: ids, addresses, times and order. */
final class Normalizer {
    /** Generated ids are numbered in the order of their appearance, so equal ones remain equal. */
    private static final Set<String> GENERATED_IDS = Set.of("topicId", "producerId", "memberId", "leader");

    /** Of these fields, only whether they are set is compared. */
    private static final Set<String> LOCAL = Set.of(
            "clusterId",
            "controllerId",
            "nodeId",
            "brokerId",
            "leaderId",
            "replicaNodes",
            "isrNodes",
            "host",
            "port",
            "logDir",
            "transactionStartTimeMs",
            "lastTimestamp",
            "logAppendTimeMs");

    private static final Set<String> UNSET = Set.of("", "-1", "null", Uuid.ZERO_UUID.toString());

    /** The fields that identify an element of an array, whose order then means nothing. */
    private static final List<String> KEYS = List.of(
            "name",
            "topic",
            "topicName",
            "resourceName",
            "groupId",
            "key",
            "apiKey",
            "index",
            "partitionIndex",
            "partition",
            "memberId",
            "topicId",
            "firstOffset");

    private final Map<String, String> ids = new HashMap<>();

    /** The elements of arrays become fields with names like {@code [orders]} and {@code [0]}. */
    JsonNode normalize(JsonNode response) {
        return normalize("", response);
    }

    private JsonNode normalize(String field, JsonNode value) {
        if (value.isValueNode()) {
            return new TextNode(textOf(field, value));
        }
        if (value.has("abortedTransactions")) {
            removeLaterAborts(value);
        }
        ObjectNode normal = JsonNodeFactory.instance.objectNode();
        value.properties().forEach(each -> normal.set(each.getKey(), normalize(each.getKey(), each.getValue())));
        if (value.has("baseOffset") && value.path("errorCode").asInt() != 0 && normal.has("logStartOffset")) {
            normal.set("logStartOffsetWithError", normal.remove("logStartOffset"));
        }
        List<JsonNode> elements = sortedElementsOf(value);
        for (int i = 0; i < elements.size(); i++) {
            JsonNode element = normalize(field, elements.get(i));
            String key = KEYS.stream()
                    .filter(name ->
                            element.has(name) && !element.get(name).asText().equals("null"))
                    .map(name -> element.get(name).asText())
                    .findFirst()
                    .orElse(element.isValueNode() ? element.asText() : String.valueOf(i));
            while (normal.has("[" + key + "]")) {
                key += " again";
            }
            normal.set("[" + key + "]", element);
        }
        return normal;
    }

    /** Kafka may list aborted transactions that start after the fetched batches. Consumers ignore those. */
    private static void removeLaterAborts(JsonNode partition) {
        long lastOffset = partition.path("records").findValues("lastOffset").stream()
                .mapToLong(JsonNode::asLong)
                .max()
                .orElse(-1);
        for (var each = partition.path("abortedTransactions").iterator(); each.hasNext(); ) {
            if (each.next().path("firstOffset").asLong() > lastOffset) {
                each.remove();
            }
        }
    }

    /** Sorts by name, so that the numbers of topic ids do not depend on the order in which a broker lists topics. */
    private static List<JsonNode> sortedElementsOf(JsonNode value) {
        List<JsonNode> elements = new ArrayList<>();
        if (value.isArray()) {
            value.forEach(elements::add);
        }
        elements.sort(Comparator.comparing(element -> element.path("name").asText()));
        return elements;
    }

    private String textOf(String field, JsonNode value) {
        String text = value.asText();
        if (field.equals("errorCode") || field.equals("partitionErrorCode")) {
            return Errors.forCode(value.shortValue()).name();
        }
        if (UNSET.contains(text)) {
            return text;
        }
        if (GENERATED_IDS.contains(field)) {
            return ids.computeIfAbsent(text, _ -> "id-" + ids.size());
        }
        boolean isBrokerId = field.equals("resourceName") && text.matches("\\d+");
        return isBrokerId || LOCAL.contains(field) ? "set" : text;
    }
}
