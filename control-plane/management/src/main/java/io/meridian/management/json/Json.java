// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.meridian.http.JsonLimits;
import java.io.IOException;
import java.lang.reflect.RecordComponent;

/** Reads and writes the records of requests and results. The first use loads Jackson, which takes a while. */
public final class Json {
    private static final int DEPTH_MAX = 16;
    private static final int STRING_CHARS_MAX = 1_024;
    private static final int NUMBER_CHARS_MAX = 32;

    private static final PropertyNamingStrategies.SnakeCaseStrategy NAMES =
            new PropertyNamingStrategies.SnakeCaseStrategy();

    private static final ObjectMapper MAPPER = mapperFor(STRING_CHARS_MAX);
    private static final ObjectMapper LONG_STRINGS = mapperFor(JsonLimits.UNLIMITED);

    private Json() {}

    private static ObjectMapper mapperFor(int stringCharsMax) {
        JsonLimits limits =
                new JsonLimits(DEPTH_MAX, stringCharsMax, STRING_CHARS_MAX, NUMBER_CHARS_MAX, JsonLimits.UNLIMITED);
        return JsonMapper.builder(limits.factory()
                        .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                        .build())
                .propertyNamingStrategy(NAMES)
                .defaultPropertyInclusion(
                        JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .build();
    }

    static String nameOf(RecordComponent component) {
        JsonProperty explicit = component.getAccessor().getAnnotation(JsonProperty.class);
        return explicit == null || explicit.value().isEmpty() ? NAMES.translate(component.getName()) : explicit.value();
    }

    /**
     * Parses a request body. An empty body and {@code null} count as {@code {}}.
     *
     * @throws IllegalArgumentException if it is malformed; the message quotes nothing from it
     */
    public static JsonNode parse(byte[] body) {
        return parse(MAPPER, body);
    }

    /** Like {@link #parse(byte[])}, but only the body's size limits its strings. */
    public static JsonNode parseLarge(byte[] body) {
        return parse(LONG_STRINGS, body);
    }

    private static JsonNode parse(ObjectMapper mapper, byte[] body) {
        try {
            JsonNode value = mapper.readTree(body);
            return value.isMissingNode() || value.isNull() ? MAPPER.createObjectNode() : value;
        } catch (StreamConstraintsException _) {
            throw new IllegalArgumentException("the body exceeds a limit: %d levels, strings of %d characters, "
                            .formatted(DEPTH_MAX, STRING_CHARS_MAX)
                    + "numbers of " + NUMBER_CHARS_MAX + " digits");
        } catch (IOException _) {
            throw new IllegalArgumentException("the body is not valid JSON, or has a field twice");
        }
    }

    /** Converts a value that has passed {@link Shape#check} for this type. */
    public static <T> T convert(JsonNode value, Class<T> type) {
        try {
            return MAPPER.treeToValue(value, type);
        } catch (JsonProcessingException bug) {
            throw new IllegalStateException("cannot read " + type.getName(), bug);
        }
    }

    /** Serializes a value; fields that are null are left out. */
    public static byte[] write(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException bug) {
            throw new IllegalStateException("cannot write " + value.getClass().getName(), bug);
        }
    }
}
