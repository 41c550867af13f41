// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.paging;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.meridian.engine.CommandException;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.http.Request;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The parameters of a list or a bulk operation, from the query and from a JSON body.
 *
 * <p>A request without parameters selects everything, so ignoring one could delete what its sender meant to keep.
 * Whatever is not understood is therefore refused, with {@link QueueError#INVALID}.
 */
public final class Parameters {
    /** The most items in a page, and the most ids in a request. */
    public static final int COUNT_MAX = 1_000;

    /**
     * Limit (messages): Filter | {VALUES_MAX} values per parameter, {COUNT_MAX} ids, and a body of {BODY_BYTES_MAX} |
     * 400
     *
     * <p>A search compares each row with each of a filter's values.
     */
    private static final int VALUES_MAX = 100;

    private static final int BODY_BYTES_MAX = 256 << 10;
    private static final int QUOTED_CHARS_MAX = 40;
    private static final int DIGITS_MAX = 18;
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private final Map<String, List<String>> byName = new LinkedHashMap<>();

    private Parameters() {}

    /** Reads the parameters, which must all have names that the endpoint knows. */
    public static Parameters of(Request request, Set<String> known) {
        Parameters parameters = new Parameters();
        parameters.readQuery(request.rawQuery());
        parameters.readBody(request.body());
        if (request.method().equals(HttpMethod.GET)) {
            // A loop over pages often starts with an empty cursor.
            parameters.byName.remove("cursor", List.of(""));
        }
        parameters.byName.forEach((name, values) -> {
            if (!known.contains(name)) {
                throw QueueError.INVALID.because("unknown parameter " + quoted(name) + "; this endpoint takes "
                        + (known.isEmpty() ? "none" : known.stream().sorted().collect(Collectors.joining(", "))));
            }
            values.forEach(value -> requireNotBlank(name, value));
        });
        return parameters;
    }

    /** Netty's decoder is not used for the whole query, because it silently drops what follows a # or many names. */
    private void readQuery(String query) {
        for (String pair : query.split("&", -1)) {
            if (!pair.isEmpty()) {
                String[] parts = pair.split("=", 2);
                valuesFor(decoded(parts[0])).add(parts.length == 2 ? decoded(parts[1]) : "");
            }
        }
    }

    private static String decoded(String component) {
        try {
            return QueryStringDecoder.decodeComponent(component);
        } catch (IllegalArgumentException _) {
            throw QueueError.INVALID.because("the query has a malformed percent escape");
        }
    }

    private void readBody(byte[] body) {
        if (body.length == 0) {
            return;
        }
        if (body.length > BODY_BYTES_MAX) {
            throw QueueError.INVALID.because("the body is longer than " + BODY_BYTES_MAX + " bytes");
        }
        try (JsonParser parser = JSON.createParser(body)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw malformedBody();
            }
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                readField(parser.currentName(), parser);
            }
            if (parser.nextToken() != null) {
                throw malformedBody();
            }
        } catch (IOException _) {
            throw malformedBody();
        }
    }

    private static CommandException malformedBody() {
        return QueueError.INVALID.because("the body must be empty, or one JSON object without repeated fields");
    }

    private void readField(String name, JsonParser parser) throws IOException {
        if (has(name)) {
            throw invalid(name, "is both in the query and in the body");
        }
        List<String> values = valuesFor(name);
        if (parser.nextToken() != JsonToken.START_ARRAY) {
            values.add(scalarOf(name, parser));
            return;
        }
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            values.add(scalarOf(name, parser));
        }
    }

    private static String scalarOf(String name, JsonParser parser) throws IOException {
        JsonToken token = parser.currentToken();
        if (token != JsonToken.VALUE_STRING && token != JsonToken.VALUE_NUMBER_INT && !token.isBoolean()) {
            throw invalid(name, "must be a string, an integer or a boolean, or an array of them");
        }
        return parser.getText();
    }

    private List<String> valuesFor(String name) {
        return byName.computeIfAbsent(name, _ -> new ArrayList<>());
    }

    public boolean has(String name) {
        return byName.containsKey(name);
    }

    /** The values of a parameter that may be repeated, and whose values may contain commas. Empty if it is absent. */
    public List<String> unsplit(String name) {
        return bounded(name, byName.getOrDefault(name, List.of()));
    }

    /** The values of a parameter that may be repeated or separated by commas. Empty if it is absent. */
    public List<String> list(String name) {
        return bounded(name, split(name));
    }

    /** The distinct ids in a parameter, if it is given. An empty JSON array selects nothing. */
    public Optional<List<String>> ids(String name) {
        List<String> ids = split(name);
        if (ids.size() > COUNT_MAX) {
            throw invalid(name, "has more than " + COUNT_MAX + " ids");
        }
        return has(name) ? Optional.of(ids) : Optional.empty();
    }

    private List<String> split(String name) {
        return byName.getOrDefault(name, List.of()).stream()
                .flatMap(value -> Arrays.stream(value.split(",", -1)))
                .map(value -> requireNotBlank(name, value).strip())
                .distinct()
                .toList();
    }

    public List<String> bounded(String name, List<String> values) {
        if (has(name) && (values.isEmpty() || values.size() > VALUES_MAX)) {
            throw invalid(name, "must have between 1 and " + VALUES_MAX + " values");
        }
        return values;
    }

    public Optional<String> one(String name) {
        List<String> values = unsplit(name);
        if (values.size() > 1) {
            throw invalid(name, "must have one value");
        }
        return values.stream().findFirst();
    }

    /** False if it is absent. */
    public boolean flag(String name) {
        String value = one(name).orElse("false");
        if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            throw invalid(name, "must be true or false");
        }
        return value.equalsIgnoreCase("true");
    }

    /** An integer that is not negative. */
    public Optional<Long> number(String name) {
        return one(name).map(value -> numberOf(name, value));
    }

    /** The length to which QStash's parameter cuts bodies. Its value -1 excludes them, and gives 0. */
    public Optional<Long> trimmedLength(String name) {
        return one(name).map(value -> value.equals("-1") ? 0 : numberOf(name, value));
    }

    public static long numberOf(String name, String value) {
        if (!isNumber(value)) {
            throw invalid(name, "must be an integer that is not negative, but is " + quoted(value));
        }
        return Long.parseLong(value);
    }

    public static boolean isNumber(String value) {
        return !value.isEmpty() && value.length() <= DIGITS_MAX && value.chars().allMatch(c -> c >= '0' && c <= '9');
    }

    /** The size of a page. A larger one than {@link #COUNT_MAX} is reduced, since the cursor leads to the rest. */
    public int count(int ifAbsent) {
        long count = number("count").orElse((long) ifAbsent);
        if (count == 0) {
            throw invalid("count", "must be at least 1");
        }
        return (int) Math.min(count, COUNT_MAX);
    }

    /** How many items a bulk operation may change: its {@link #count}, or else all. */
    public long limit() {
        return has("count") ? count(COUNT_MAX) : Long.MAX_VALUE;
    }

    public boolean isEarliestFirst(boolean ifAbsent) {
        return one("order")
                .map(order -> switch (order) {
                    case "earliestFirst" -> true;
                    case "latestFirst" -> false;
                    default -> throw invalid("order", "must be earliestFirst or latestFirst");
                })
                .orElse(ifAbsent);
    }

    /** The position that {@link Cursors#encode} has encoded. */
    public <T> Optional<T> cursor(Class<T> type) {
        return one("cursor").map(cursor -> Cursors.decode(cursor, type));
    }

    private static String requireNotBlank(String name, String value) {
        if (value.isBlank()) {
            throw invalid(name, "has an empty value");
        }
        return value;
    }

    public static CommandException invalid(String name, String reason) {
        return QueueError.INVALID.because("the parameter " + quoted(name) + " " + reason);
    }

    private static String quoted(String text) {
        return "'" + (text.length() > QUOTED_CHARS_MAX ? text.substring(0, QUOTED_CHARS_MAX) + "..." : text) + "'";
    }
}
