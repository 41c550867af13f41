// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.parse;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.command.CommandTable;
import io.meridian.http.JsonLimits;
import io.meridian.http.RequestTarget;
import io.meridian.rest.message.RestErrors;
import io.meridian.rest.message.RestException;
import io.meridian.rest.message.RestLimits;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses the commands in a request's path, body and query. Thread-safe. */
public final class RequestParser {
    private static final int DEPTH_MAX = 8;

    private static final String TOKEN_PARAMETER = "_token=";
    private static final Pattern SOURCE = Pattern.compile("\\[Source: [^;\\]]*; ");
    private static final String JSON_WHITESPACE = " \t\r\n";
    private static final byte[] BOM = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};
    private static final byte[] TOKEN_NAME = "_token".getBytes(StandardCharsets.US_ASCII);

    private final RestLimits limits;
    private final CommandTable table;
    private final JsonFactory json;
    private final boolean isBase64;

    /**
     * Creates a parser.
     *
     * @param table identifies the start of a command in plain text
     */
    public RequestParser(RestLimits limits, CommandTable table) {
        this.limits = limits;
        this.table = table;
        JsonLimits jsonLimits = new JsonLimits(
                DEPTH_MAX,
                limits.bodyBytesMax(),
                JsonLimits.NAME_CHARS_DEFAULT,
                JsonLimits.NUMBER_CHARS_DEFAULT,
                JsonLimits.UNLIMITED);
        // Only with its table of names does Jackson parse UTF-8 directly. Commands have no field names to fill it.
        this.json = jsonLimits
                .factory()
                .enable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .build();
        this.isBase64 = false;
    }

    private RequestParser(RequestParser plain) {
        this.limits = plain.limits;
        this.table = plain.table;
        this.json = plain.json;
        this.isBase64 = true;
    }

    /** A parser for JSON bodies in which every argument is base64. It accepts no command text. */
    public RequestParser forBase64() {
        return new RequestParser(this);
    }

    /**
     * Parses a command in path form. Its arguments are the path segments, then the whole body, then the query's names
     * and values.
     *
     * @param path as in the request line, starting with a slash, without the query
     * @param query without the question mark; may be empty
     */
    public Args fromPath(String path, String query, byte[] body) throws RestException {
        List<Bytes> arguments = new ArrayList<>();
        int start = 1;
        while (true) {
            int slash = path.indexOf('/', start);
            arguments.add(Bytes.of(unescaped(path, start, slash < 0 ? path.length() : slash, false)));
            if (slash < 0) {
                break;
            }
            start = slash + 1;
        }
        if (body.length > 0) {
            arguments.add(Bytes.of(body));
        }
        forEachParameter(query, (name, value) -> {
            if (!Arrays.equals(name, TOKEN_NAME)) {
                arguments.add(Bytes.of(name));
                if (value != null) {
                    arguments.add(Bytes.of(value));
                }
            }
        });
        return checked(Args.of(arguments));
    }

    /** Receives a query's parameters in order. The value is null for a parameter without an equals sign. */
    interface ParameterVisitor {
        void parameter(byte[] name, byte @Nullable [] value);
    }

    /** Extracts a request's token. The query takes precedence over the header, and the header may omit "Bearer". */
    public static String tokenOf(HttpRequest request) {
        String authorization = request.headers().get(HttpHeaderNames.AUTHORIZATION);
        String query = RequestTarget.query(request.uri());
        if (query.contains(TOKEN_PARAMETER)) {
            Optional<byte[]> found = token(query);
            if (found.isPresent()) {
                return new String(found.get(), StandardCharsets.UTF_8);
            }
        }
        if (authorization == null) {
            return "";
        }
        return authorization.regionMatches(true, 0, "Bearer ", 0, 7)
                ? authorization.substring(7).strip()
                : authorization.strip();
    }

    /** The value of the first "_token" parameter, if any. A malformed query yields an empty token. */
    public static Optional<byte[]> token(String query) {
        try {
            return parameter(query, TOKEN_NAME);
        } catch (RestException malformed) {
            // An empty token is invalid, so the request is rejected as unauthenticated.
            return Optional.of(new byte[0]);
        }
    }

    /** The value of the first parameter with this name, if any. */
    public static Optional<byte[]> parameter(String query, byte[] wanted) throws RestException {
        byte[][] found = new byte[1][];
        forEachParameter(query, (name, value) -> {
            if (found[0] == null && value != null && Arrays.equals(name, wanted)) {
                found[0] = value;
            }
        });
        return Optional.ofNullable(found[0]);
    }

    static void forEachParameter(String query, ParameterVisitor visitor) throws RestException {
        for (int start = 0; start < query.length(); ) {
            int ampersand = query.indexOf('&', start);
            int end = ampersand < 0 ? query.length() : ampersand;
            if (end > start) {
                int equals = query.indexOf('=', start, end);
                boolean hasValue = equals >= 0;
                visitor.parameter(
                        unescaped(query, start, hasValue ? equals : end, true),
                        hasValue ? unescaped(query, equals + 1, end, true) : null);
            }
            start = end + 1;
        }
    }

    /** Decodes percent escapes. In a query, a plus sign also becomes a space. */
    public static byte[] unescaped(String text, int from, int to, boolean inQuery) throws RestException {
        // Each character stands for one byte, so unescaped input is preserved exactly.
        byte[] raw = text.substring(from, to).getBytes(StandardCharsets.ISO_8859_1);
        int length = 0;
        for (int i = 0; i < raw.length; i++) {
            byte b = raw[i];
            if (b == '%') {
                int high = i + 2 < raw.length ? Character.digit(raw[i + 1], 16) : -1;
                int low = i + 2 < raw.length ? Character.digit(raw[i + 2], 16) : -1;
                if (high < 0 || low < 0) {
                    throw RestException.badRequest("ERR invalid URL escape in the path or query");
                }
                b = (byte) (high * 16 + low);
                i += 2;
            } else if (b == '+' && inQuery) {
                b = ' ';
            }
            raw[length++] = b;
        }
        return length == raw.length ? raw : Arrays.copyOf(raw, length);
    }

    /**
     * Parses a body whose format is detected from its content: one command as a JSON array, or commands as plain text.
     */
    public List<Args> commandOrText(byte[] body) throws RestException {
        byte[] text = withoutBom(body);
        return isBase64 || isJson(text) ? List.of(command(body)) : CommandText.read(text, table, limits.commandsMax());
    }

    /** Strips the UTF-8 byte order mark, which some editors put at the start of a file. */
    private static byte[] withoutBom(byte[] body) {
        boolean hasBom = body.length > BOM.length && Arrays.equals(body, 0, BOM.length, BOM, 0, BOM.length);
        return hasBom ? Arrays.copyOfRange(body, BOM.length, body.length) : body;
    }

    /** Whether a body is meant as JSON, even if it is malformed. */
    private static boolean isJson(byte[] body) {
        int start = 0;
        while (start < body.length && JSON_WHITESPACE.indexOf(body[start]) >= 0) {
            start++;
        }
        // JSON may be UTF-16 or start with a byte order mark. No command name starts with such a byte.
        return start == body.length || body[start] == '[' || body[start] == '{' || body[start] <= 0;
    }

    /** Parses one command from a JSON array. */
    Args command(byte[] body) throws RestException {
        if (body.length == 0) {
            throw RestException.badRequest("EOF");
        }
        try (JsonParser parser = json.createParser(body)) {
            if (parser.nextToken() != JsonToken.START_ARRAY) {
                throw RestException.badRequest(RestErrors.NOT_AN_ARRAY);
            }
            JsonArguments arguments = new JsonArguments(body.length, isBase64);
            Args args = arguments.next(parser, RestErrors.EMPTY_COMMAND);
            args.moved(arguments.array());
            if (parser.nextToken() != null) {
                throw RestException.badRequest("ERR failed to parse command: unexpected content after the JSON array");
            }
            return args;
        } catch (IOException malformed) {
            throw RestException.badRequest("ERR failed to parse command: " + reason(malformed));
        }
    }

    /** Parses several commands from a JSON array of arrays. */
    public List<Args> commands(byte[] body) throws RestException {
        if (body.length == 0) {
            throw RestException.badRequest("EOF");
        }
        try (JsonParser parser = json.createParser(body)) {
            if (parser.nextToken() != JsonToken.START_ARRAY) {
                throw RestException.badRequest(RestErrors.NOT_A_PIPELINE);
            }
            JsonArguments arguments = new JsonArguments(body.length, isBase64);
            List<Args> commands = new ArrayList<>();
            for (JsonToken token = parser.nextToken(); token != JsonToken.END_ARRAY; token = parser.nextToken()) {
                if (token != JsonToken.START_ARRAY) {
                    throw RestException.badRequest(RestErrors.NOT_A_PIPELINE);
                }
                if (commands.size() == limits.commandsMax()) {
                    throw RestException.badRequest(RestErrors.tooManyCommands(limits.commandsMax()));
                }
                commands.add(arguments.next(parser, RestErrors.EMPTY_PIPELINE_COMMAND));
            }
            commands.forEach(command -> command.moved(arguments.array()));
            if (commands.isEmpty()) {
                throw RestException.badRequest(RestErrors.EMPTY_PIPELINE);
            }
            if (parser.nextToken() != null) {
                throw RestException.badRequest(
                        "ERR failed to parse pipeline request: unexpected content after the JSON array");
            }
            return commands;
        } catch (IOException malformed) {
            throw RestException.badRequest("ERR failed to parse pipeline request: " + reason(malformed));
        }
    }

    private static String reason(IOException malformed) {
        String message = String.valueOf(malformed.getMessage());
        int end = message.indexOf('\n');
        // Keep the line and column from Jackson's message, but remove its description of the source.
        return SOURCE.matcher(end < 0 ? message : message.substring(0, end)).replaceAll("[");
    }

    /** Rejects an oversized command, for the request forms that hold only one. */
    public Args checked(Args args) throws RestException {
        if (args.byteCount() > limits.requestBytesMax()) {
            throw new RestException(
                    HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                    RestErrors.requestTooLarge(limits.requestBytesMax(), args.byteCount()));
        }
        return args;
    }
}
