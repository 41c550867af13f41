// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.parse;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.meridian.engine.Args;
import io.meridian.rest.message.RestErrors;
import io.meridian.rest.message.RestException;
import io.meridian.rest.message.RestLimits;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;

/** Collects the arguments of all commands in a JSON body into one array, and enforces the limit on their number. */
final class JsonArguments {
    private static final char REPLACEMENT = '\ufffd';

    private final boolean isBase64;
    private byte[] array;
    private int length;
    private int count;

    /** @param bodyBytes the size of the JSON text; if it is UTF-8, as usual, the arguments need no more than that */
    JsonArguments(int bodyBytes, boolean isBase64) {
        this.isBase64 = isBase64;
        array = new byte[bodyBytes];
    }

    /**
     * The array that holds the arguments. It may be replaced while parsing, so call {@link Args#moved} on each command
     * at the end.
     */
    byte[] array() {
        return array;
    }

    /** Reads one command, up to the end of the current JSON array. */
    Args next(JsonParser parser, String emptyError) throws IOException, RestException {
        Args args = new Args();
        args.begin(array);
        while (true) {
            JsonToken token = parser.nextToken();
            int start = length;
            switch (token) {
                case END_ARRAY -> {
                    if (args.count() == 0) {
                        throw RestException.badRequest(emptyError);
                    }
                    return args;
                }
                case VALUE_STRING, VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT, VALUE_TRUE, VALUE_FALSE ->
                    append(parser.getTextCharacters(), parser.getTextOffset(), parser.getTextLength());
                case VALUE_NULL -> throw RestException.badRequest(RestErrors.NULL_ARGUMENT);
                case START_ARRAY -> throw RestException.badRequest(RestErrors.nestedArgument('['));
                case START_OBJECT -> throw RestException.badRequest(RestErrors.nestedArgument('{'));
                case null, default -> throw RestException.badRequest(RestErrors.NOT_AN_ARRAY);
            }
            if (isBase64) {
                decode(token, start);
            }
            if (count == RestLimits.ARGS_MAX) {
                throw new RestException(
                        HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, RestErrors.tooManyArguments(RestLimits.ARGS_MAX));
            }
            count++;
            args.add(start, length);
        }
    }

    /** Replaces the last argument by the bytes that it encodes. */
    private void decode(JsonToken token, int start) throws RestException {
        if (token != JsonToken.VALUE_STRING) {
            throw RestException.badRequest(RestErrors.NOT_BASE64);
        }
        try {
            ByteBuffer decoded = Base64.getDecoder().decode(ByteBuffer.wrap(array, start, length - start));
            length = start + decoded.remaining();
            decoded.get(array, start, decoded.remaining());
        } catch (IllegalArgumentException _) {
            throw RestException.badRequest(RestErrors.NOT_BASE64);
        }
    }

    /** Appends text as UTF-8. An unpaired surrogate becomes U+FFFD, as in Go's decoder, which Upstash uses. */
    private void append(char[] text, int offset, int chars) {
        int end = offset + chars;
        reserve(chars);
        for (int i = offset; i < end; i++) {
            char c = text[i];
            if (c < 0x80) {
                array[length++] = (byte) c;
            } else {
                boolean isPair = Character.isHighSurrogate(c) && i + 1 < end && Character.isLowSurrogate(text[i + 1]);
                int point = isPair ? Character.toCodePoint(c, text[++i]) : Character.isSurrogate(c) ? REPLACEMENT : c;
                // At most four bytes for this character, and at least one for each remaining character.
                reserve(4 + end - i);
                encode(point);
            }
        }
    }

    private void encode(int point) {
        if (point < 0x800) {
            array[length++] = (byte) (0xC0 | (point >> 6));
        } else {
            if (point < 0x10000) {
                array[length++] = (byte) (0xE0 | (point >> 12));
            } else {
                array[length++] = (byte) (0xF0 | (point >> 18));
                array[length++] = (byte) (0x80 | ((point >> 12) & 0x3F));
            }
            array[length++] = (byte) (0x80 | ((point >> 6) & 0x3F));
        }
        array[length++] = (byte) (0x80 | (point & 0x3F));
    }

    private void reserve(int more) {
        if (array.length - length < more) {
            array = Arrays.copyOf(array, Math.max(Math.addExact(length, more), array.length + (array.length >> 1)));
        }
    }
}
