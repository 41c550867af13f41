// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.rest;

import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.meridian.engine.topic.model.Topic;
import io.meridian.http.HttpException;
import io.meridian.http.JsonLimits;
import io.meridian.kafka.instance.PartitionOffset;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** A value in a request's body. Its methods throw status 400 if it has the wrong type; no error quotes the body. */
record JsonInput(JsonNode node) {
    /**
     * Limit (topics-rest): Request's JSON | {ITEMS_MAX} elements in an array; {TOKENS_MAX} tokens; {DEPTH_MAX} levels |
     * 413
     */
    static final int ITEMS_MAX = 10_000;

    private static final int TOKENS_MAX = 250_000;
    private static final int DEPTH_MAX = 16;
    private static final JsonLimits LIMITS = new JsonLimits(
            DEPTH_MAX,
            JsonLimits.UNLIMITED,
            JsonLimits.NAME_CHARS_DEFAULT,
            JsonLimits.NUMBER_CHARS_DEFAULT,
            TOKENS_MAX);

    /** Upstash's own examples have a trailing comma. */
    private static final JsonMapper JSON = JsonMapper.builder(LIMITS.factory()
                    .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    /** An empty body is an absent value. */
    static JsonInput parse(byte[] body) {
        try {
            return new JsonInput(JSON.readTree(body));
        } catch (StreamConstraintsException _) {
            throw new HttpException(
                    HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                    ("the body is nested too deeply, or has too many or too long JSON tokens."
                                    + " Limits: %d levels, %d tokens, names of %d characters, numbers of %d digits")
                            .formatted(
                                    DEPTH_MAX,
                                    TOKENS_MAX,
                                    StreamReadConstraints.DEFAULT_MAX_NAME_LEN,
                                    StreamReadConstraints.DEFAULT_MAX_NUM_LEN));
        } catch (IOException _) {
            throw HttpException.badRequest("the body is not valid JSON");
        }
    }

    boolean isAbsent() {
        return node.isMissingNode() || node.isNull();
    }

    /** Whether an object has a field, even if that is null. */
    boolean has(String field) {
        return node.has(field);
    }

    JsonInput get(String field) {
        if (!node.isObject() && !isAbsent()) {
            throw HttpException.badRequest("expected a JSON object with '" + field + "'");
        }
        return new JsonInput(node.path(field));
    }

    /** The elements of an array. Any other value is the only element, unless it is absent. */
    List<JsonInput> items() {
        if (!node.isArray()) {
            return isAbsent() ? List.of() : List.of(this);
        }
        if (node.size() > ITEMS_MAX) {
            throw new HttpException(
                    HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, "an array may have " + ITEMS_MAX + " elements");
        }
        return node.valueStream().map(JsonInput::new).toList();
    }

    String asText(String what) {
        if (node.isMissingNode()) {
            throw HttpException.badRequest("'" + what + "' is required");
        }
        if (!node.isTextual()) {
            throw HttpException.badRequest("'" + what + "' must be a string");
        }
        return node.textValue();
    }

    String text(String field) {
        return get(field).asText(field);
    }

    Optional<String> optionalText(String field) {
        return get(field).isAbsent() ? Optional.empty() : Optional.of(text(field));
    }

    /** A whole number from 0 to a maximum. */
    long number(String field, long max) {
        JsonNode value = get(field).node;
        return parseNumber(field, value.isIntegralNumber() || value.isTextual() ? value.asText() : "", max);
    }

    Optional<Long> optionalNumber(String field, long max) {
        return get(field).isAbsent() ? Optional.empty() : Optional.of(number(field, max));
    }

    static long parseNumber(String what, String text, long max) {
        return parseNumber(what, text, 0, max);
    }

    static long parseNumber(String what, String text, long min, long max) {
        try {
            long number = Long.parseLong(text.strip());
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException _) {
            // The same error as for a number out of range.
        }
        throw HttpException.badRequest("'" + what + "' must be a whole number from " + min + " to " + max);
    }

    TopicPartition partition() {
        return new TopicPartition(text("topic"), (int) number("partition", Integer.MAX_VALUE));
    }

    PartitionOffset partitionOffset() {
        TopicPartition partition = partition();
        return new PartitionOffset(
                Topic.Ref.of(partition.topic()), partition.partition(), number("offset", Long.MAX_VALUE));
    }
}
