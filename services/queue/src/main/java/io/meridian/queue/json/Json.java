// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.json;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.Bytes;
import io.meridian.engine.queue.model.ForwardedHeaders;
import io.meridian.engine.queue.model.Header;
import io.meridian.http.HttpException;
import io.meridian.http.JsonLimits;
import io.meridian.http.Response;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads and writes JSON by QStash's conventions. Malformed input causes an HttpException with status 400. */
public final class Json {
    private static final int DEPTH_MAX = 32;
    private static final int NAME_CHARS_MAX = 1_024;
    private static final int NUMBER_CHARS_MAX = 64;
    /** Limit (messages): Batch: JSON tokens | {TOKENS_MAX} | 400; nothing is stored */
    private static final int TOKENS_MAX = 250_000;

    private static final JsonLimits LIMITS =
            new JsonLimits(DEPTH_MAX, JsonLimits.UNLIMITED, NAME_CHARS_MAX, NUMBER_CHARS_MAX, TOKENS_MAX);

    private static final ObjectMapper MAPPER = JsonMapper.builder(LIMITS.factory()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private Json() {}

    // ---------------------------------------------------------------- requests

    /** Parses a body; an empty one gives a missing node. An error quotes nothing from it. */
    public static JsonNode parse(byte[] body) {
        try {
            return MAPPER.readTree(body);
        } catch (StreamConstraintsException _) {
            throw HttpException.badRequest(("the JSON body is nested too deeply, or has too many or too long tokens."
                            + " Limits: %d levels, %d tokens, names of %d characters, numbers of %d digits")
                    .formatted(DEPTH_MAX, TOKENS_MAX, NAME_CHARS_MAX, NUMBER_CHARS_MAX));
        } catch (IOException malformed) {
            JsonLocation at = malformed instanceof JsonProcessingException located ? located.getLocation() : null;
            throw HttpException.badRequest("the body is not valid JSON, or repeats a field"
                    + (at == null ? "" : " (line " + at.getLineNr() + ", column " + at.getColumnNr() + ")"));
        }
    }

    /** Parses a body that must be an object. An empty body counts as an empty object. */
    public static ObjectNode parseObject(byte[] body) {
        JsonNode value = parse(body);
        if (value instanceof ObjectNode object) {
            return object;
        }
        if (value.isMissingNode()) {
            return object();
        }
        throw HttpException.badRequest("the body must be a JSON object");
    }

    /** A string field; empty if it is missing or null. */
    public static Optional<String> text(JsonNode object, String field) {
        return field(object, field, JsonNode::isTextual, "a string").map(JsonNode::textValue);
    }

    public static Optional<Integer> integer(JsonNode object, String field) {
        return field(object, field, JsonNode::isInt, "an integer").map(JsonNode::intValue);
    }

    public static Optional<Boolean> bool(JsonNode object, String field) {
        return field(object, field, JsonNode::isBoolean, "true or false").map(JsonNode::booleanValue);
    }

    /** A field with an array of strings, or with a single one. */
    public static Optional<List<String>> texts(JsonNode object, String field) {
        return field(object, field, Json::isTexts, "a string or an array of strings")
                .map(Json::textsOf);
    }

    private static Optional<JsonNode> field(JsonNode object, String field, Predicate<JsonNode> hasType, String type) {
        JsonNode value = object.path(field);
        if (value.isMissingNode() || value.isNull()) {
            return Optional.empty();
        }
        if (!hasType.test(value)) {
            throw HttpException.badRequest("the field '" + field + "' must be " + type);
        }
        return Optional.of(value);
    }

    private static boolean isTexts(JsonNode value) {
        return value.isTextual() || (value.isArray() && value.valueStream().allMatch(JsonNode::isTextual));
    }

    private static List<String> textsOf(JsonNode value) {
        return value.isTextual()
                ? List.of(value.textValue())
                : value.valueStream().map(JsonNode::textValue).toList();
    }

    /** Reads an object of headers, each a string or an array of strings, and checks their syntax. It may be missing. */
    public static List<Header> headers(JsonNode object) {
        if (!object.isObject() && !object.isMissingNode() && !object.isNull()) {
            throw HttpException.badRequest("the headers must be a JSON object");
        }
        List<Header> headers = new ArrayList<>();
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            if (!isTexts(field.getValue())) {
                throw HttpException.badRequest("the value of a header must be a string or an array of strings");
            }
            for (String text : textsOf(field.getValue())) {
                headers.add(new Header(field.getKey(), ForwardedHeaders.trim(ForwardedHeaders.valueOf(text))));
            }
        }
        headers.forEach(ForwardedHeaders::checkSyntax);
        return headers;
    }

    // ---------------------------------------------------------------- responses

    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    public static ArrayNode array() {
        return JsonNodeFactory.instance.arrayNode();
    }

    public static Response ok(JsonNode body) {
        return response(HttpResponseStatus.OK, body);
    }

    public static Response response(HttpResponseStatus status, JsonNode body) {
        return Response.of(status, Response.JSON, bytesOf(body));
    }

    public static byte[] bytesOf(JsonNode value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException bug) {
            throw new IllegalStateException("cannot write a JSON tree", bug);
        }
    }

    /** Headers as an object of arrays. */
    public static ObjectNode of(List<Header> headers) {
        ObjectNode object = object();
        Header.grouped(headers).forEach((name, values) -> {
            ArrayNode array = object.putArray(name);
            values.forEach(value -> array.add(ForwardedHeaders.textOf(value)));
        });
        return object;
    }

    /** Adds a field unless its text is empty. */
    public static void putText(ObjectNode object, String field, String text) {
        if (!text.isEmpty()) {
            object.put(field, text);
        }
    }

    /** Adds a field unless there are no headers. */
    public static void putHeaders(ObjectNode object, String field, List<Header> headers) {
        if (!headers.isEmpty()) {
            object.set(field, of(headers));
        }
    }

    /** Adds a body that is not empty: as text if it is UTF-8, and otherwise in the field with the suffix "Base64". */
    public static void putBody(ObjectNode object, String field, Bytes body) {
        ForwardedHeaders.utf8Of(body)
                .ifPresentOrElse(
                        text -> putText(object, field, text), () -> object.put(field + "Base64", base64(body)));
    }

    public static String base64(Bytes bytes) {
        return Base64.getEncoder().encodeToString(bytes.toArray());
    }
}
