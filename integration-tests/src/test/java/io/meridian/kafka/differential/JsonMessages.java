// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.differential;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Iterator;
import java.util.Locale;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.requests.FetchResponse;

/** Converts between Kafka's messages and JSON whose names are those of their fields. */
final class JsonMessages {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES, JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
            .addModule(new SimpleModule().addDeserializer(BaseRecords.class, new JsonDeserializer<BaseRecords>() {
                @Override
                public BaseRecords deserialize(JsonParser parser, DeserializationContext context) throws IOException {
                    return JsonBatches.recordsOf(context.readTree(parser));
                }
            }))
            .build();

    private JsonMessages() {}

    /** Fields that the JSON lacks have their defaults. Those that the version lacks are left out. */
    static ApiMessage requestOf(ApiKeys api, int version, String json) {
        Class<? extends ApiMessage> type = api.messageType.newRequest().getClass();
        try {
            JsonNode fields = MAPPER.readTree(json);
            // This fails on a misspelled name, which would otherwise be left out too.
            var _ = MAPPER.treeToValue(fields, type);
            retain(fields, api.messageType.requestSchemas()[version]);
            return MAPPER.treeToValue(fields, type);
        } catch (IOException malformed) {
            throw new IllegalArgumentException(json, malformed);
        }
    }

    private static void retain(JsonNode value, Type type) {
        if (type instanceof Schema schema && value instanceof ObjectNode struct) {
            struct.properties().removeIf(property -> {
                BoundField field =
                        schema.get(property.getKey().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT));
                if (field != null) {
                    retain(property.getValue(), field.def.type);
                }
                return field == null;
            });
        }
        type.arrayElementType().ifPresent(element -> value.forEach(each -> retain(each, element)));
    }

    /** All fields that the version has, by the converter that Kafka generates for each message. */
    static JsonNode jsonOf(ApiMessage response, int version) {
        try {
            JsonNode json = (JsonNode) Class.forName(response.getClass().getName() + "JsonConverter")
                    .getMethod("write", response.getClass(), short.class)
                    .invoke(null, response, (short) version);
            if (response instanceof FetchResponseData fetched) {
                addRecords(fetched, json);
            }
            return json;
        } catch (ReflectiveOperationException failed) {
            throw new IllegalStateException(failed);
        }
    }

    /** The converter writes no bytes for records. */
    private static void addRecords(FetchResponseData response, JsonNode json) {
        Iterator<JsonNode> targets = json.findParents("records").iterator();
        response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .forEach(partition -> ((ObjectNode) targets.next())
                        .set("records", JsonBatches.describe(FetchResponse.recordsOrFail(partition))));
    }
}
