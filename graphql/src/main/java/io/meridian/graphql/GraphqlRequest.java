// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.meridian.engine.Bytes;
import io.meridian.graphql.document.DocumentLimits;
import io.meridian.graphql.document.InvalidRequestException;
import io.meridian.graphql.document.InvalidRequestException.Code;
import io.meridian.rest.message.RestLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The body of a GraphQL request.
 *
 * @param operationName empty if there is none
 * @param variables each is a String, Long, Double, Boolean, List or null, or an empty Map in place of any object
 */
record GraphqlRequest(String query, String operationName, Map<String, @Nullable Object> variables) {
    /** More than a document within its limits can define. */
    private static final int VARIABLES_MAX = 5_000;

    /** Names are not interned, because the table would be shared by all databases. The body's size is limited. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(16)
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();

    /** Throws {@link InvalidRequestException} if the body is malformed. Other members are ignored. */
    static GraphqlRequest parse(Bytes body) {
        try (JsonParser parser = JSON.createParser(body.array(), body.offset(), body.length())) {
            return new Reader(parser).request();
        } catch (JsonProcessingException malformed) {
            throw badRequest("the body is not valid JSON: " + malformed.getOriginalMessage());
        } catch (IOException malformed) {
            throw badRequest("the body is not valid JSON: " + malformed.getMessage());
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
            if (parser.nextToken() != null) {
                throw badRequest("unexpected content after the JSON object");
            }
            if (query.isEmpty()) {
                throw badRequest("the body has no \"query\"");
            }
            return new GraphqlRequest(query, operationName, variables);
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
