// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.meridian.engine.Bytes;
import io.meridian.graphql.document.DocumentLimits;
import io.meridian.graphql.document.InvalidRequestException;
import io.meridian.graphql.document.InvalidRequestException.Code;
import io.meridian.http.JsonLimits;
import io.meridian.rest.message.RestLimits;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a GraphQL request.
 *
 * @param operationName empty if there is none
 * @param variables each is a String, Long, Double, Boolean, List or null, or an empty Map in place of any object
 */
record GraphqlRequest(String query, String operationName, Map<String, @Nullable Object> variables, boolean isGet) {
    /**
     * Limit (graphql): Variables | {VARIABLES_MAX}, with {RestLimits.ARGS_MAX} values in all | 400; nothing runs
     *
     * <p>More than a document within its limits can define.
     */
    private static final int VARIABLES_MAX = 5_000;

    private static final int DEPTH_MAX = 16;
    private static final int NAME_CHARS_MAX = 50_000;
    private static final int NUMBER_CHARS_MAX = 1_000;
    private static final Set<String> PARAMETERS = Set.of("query", "operationName", "variables");

    private static final JsonLimits LIMITS =
            new JsonLimits(DEPTH_MAX, JsonLimits.UNLIMITED, NAME_CHARS_MAX, NUMBER_CHARS_MAX, JsonLimits.UNLIMITED);
    private static final JsonFactory JSON = LIMITS.factory().build();

    /** Throws {@link InvalidRequestException} if the body is malformed. Other members are ignored. */
    static GraphqlRequest parse(Bytes body) {
        return read("the body", body, Reader::request);
    }

    /** Reads the query string of a GET, which has one character per byte. Other parameters are ignored. */
    static GraphqlRequest parseParameters(String queryString) {
        Map<String, Bytes> given = new HashMap<>();
        for (String parameter : queryString.split("&", -1)) {
            String[] parts = parameter.split("=", 2);
            if (parts.length == 2 && PARAMETERS.contains(parts[0]) && given.put(parts[0], decode(parts[1])) != null) {
                throw badRequest("the parameter \"" + parts[0] + "\" is given twice");
            }
        }
        String query = given.getOrDefault("query", Bytes.EMPTY).toString();
        if (query.isEmpty()) {
            throw badRequest("the URL has no parameter \"query\"");
        }
        Bytes variables = given.getOrDefault("variables", Bytes.EMPTY);
        return new GraphqlRequest(
                query,
                given.getOrDefault("operationName", Bytes.EMPTY).toString(),
                variables.isEmpty() ? Map.of() : read("\"variables\"", variables, Reader::onlyVariables),
                true);
    }

    private static Bytes decode(String value) {
        try {
            return Bytes.of(
                    URLDecoder.decode(value, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.ISO_8859_1));
        } catch (IllegalArgumentException _) {
            throw badRequest("the URL has an invalid percent-encoding");
        }
    }

    private interface Reading<T> {
        T from(Reader reader) throws IOException;
    }

    private static <T> T read(String what, Bytes json, Reading<T> reading) {
        try (JsonParser parser = JSON.createParser(json.array(), json.offset(), json.length())) {
            T value = reading.from(new Reader(parser));
            if (parser.nextToken() != null) {
                throw badRequest("unexpected content after the JSON object");
            }
            return value;
        } catch (StreamConstraintsException _) {
            throw new InvalidRequestException(
                    Code.LIMIT_EXCEEDED,
                    "%s exceeds a limit: %d levels, names of %d characters, numbers of %d digits"
                            .formatted(what, DEPTH_MAX, NAME_CHARS_MAX, NUMBER_CHARS_MAX));
        } catch (IOException malformed) {
            JsonLocation at = malformed instanceof JsonProcessingException located ? located.getLocation() : null;
            throw badRequest(what + " is not valid JSON"
                    + (at == null ? "" : " (line " + at.getLineNr() + ", column " + at.getColumnNr() + ")"));
        }
    }

    private static InvalidRequestException badRequest(String message) {
        return new InvalidRequestException(Code.BAD_REQUEST, message);
    }

    private static final class Reader {
        private final JsonParser parser;
        private final Map<String, @Nullable Object> variables = new HashMap<>();
        private int values;

        Reader(JsonParser parser) {
            this.parser = parser;
        }

        GraphqlRequest request() throws IOException {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw badRequest("the body must be a JSON object, such as {\"query\": \"{ redisPing }\"}");
            }
            String query = "";
            String operationName = "";
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                if (parser.nextToken() == JsonToken.VALUE_NULL) {
                    continue;
                }
                switch (name) {
                    case "query" -> query = string(name);
                    case "operationName" -> operationName = string(name);
                    case "variables" -> readVariables();
                    default -> parser.skipChildren();
                }
            }
            if (query.isEmpty()) {
                throw badRequest("the body has no \"query\"");
            }
            return new GraphqlRequest(query, operationName, variables, false);
        }

        Map<String, @Nullable Object> onlyVariables() throws IOException {
            if (parser.nextToken() != JsonToken.VALUE_NULL) {
                readVariables();
            }
            return variables;
        }

        private String string(String name) throws IOException {
            if (parser.currentToken() != JsonToken.VALUE_STRING) {
                throw badRequest("\"" + name + "\" must be a string");
            }
            if (parser.getTextLength() > DocumentLimits.CHARS_MAX) {
                throw InvalidRequestException.tooMany("characters in \"" + name + "\"", DocumentLimits.CHARS_MAX);
            }
            return parser.getText();
        }

        private void readVariables() throws IOException {
            if (parser.currentToken() != JsonToken.START_OBJECT) {
                throw badRequest("\"variables\" must be an object");
            }
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                if (variables.size() == VARIABLES_MAX) {
                    throw InvalidRequestException.tooMany("variables", VARIABLES_MAX);
                }
                variables.put(name, value(parser.nextToken()));
            }
        }

        private @Nullable Object value(JsonToken token) throws IOException {
            if (++values > RestLimits.ARGS_MAX) {
                throw InvalidRequestException.tooMany("values in the variables", RestLimits.ARGS_MAX);
            }
            return switch (token) {
                case VALUE_STRING -> parser.getText();
                case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(token);
                case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
                case START_ARRAY -> {
                    List<@Nullable Object> elements = new ArrayList<>();
                    for (JsonToken next = parser.nextToken(); next != JsonToken.END_ARRAY; next = parser.nextToken()) {
                        elements.add(value(next));
                    }
                    yield elements;
                }
                case START_OBJECT -> {
                    parser.skipChildren();
                    yield Map.of();
                }
                default -> null;
            };
        }

        private Object number(JsonToken token) throws IOException {
            if (token == JsonToken.VALUE_NUMBER_INT && parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
                return parser.getLongValue();
            }
            return parser.getDoubleValue();
        }
    }
}
