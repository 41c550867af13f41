// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the headers that a message carries to its destination.
 *
 * <p>A header's value has one character per byte, so it arrives exactly as it was published.
 */
public final class ForwardedHeaders {
    /** Limit (messages): Message: headers, and those of each callback | {COUNT_MAX}, of {BYTES_MAX} in all | 400 */
    public static final int COUNT_MAX = 100;

    public static final int BYTES_MAX = 32 << 10;

    private static final int NAME_LENGTH_MAX = 256;

    /** What a name may contain besides letters and digits: RFC 9110 §5.6.2. */
    private static final String NAME_SYMBOLS = "!#$%&'*+-.^_`|~";

    private static final Set<String> TRANSPORT = Set.of(
            "connection",
            "content-length",
            "expect",
            "host",
            "http2-settings",
            "keep-alive",
            "proxy-authorization",
            "proxy-connection",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade");

    private ForwardedHeaders() {}

    /** Whether a header describes one connection or its framing, so that only the sender may set it. */
    public static boolean isTransport(String name) {
        return TRANSPORT.contains(Casing.lower(name));
    }

    public static boolean isValidName(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c >= 0x80 || !(Character.isLetterOrDigit(c) || NAME_SYMBOLS.indexOf(c) >= 0)) {
                return false;
            }
        }
        return !name.isEmpty() && name.length() <= NAME_LENGTH_MAX;
    }

    /** Returns the headers, or throws {@link QueueError#INVALID}. The error quotes no value. */
    public static List<Header> check(List<Header> headers) {
        if (headers.size() > COUNT_MAX) {
            throw QueueError.INVALID.because("a message can have at most " + COUNT_MAX + " headers");
        }
        long bytes = 0;
        for (Header header : headers) {
            bytes += header.name().length() + header.value().length();
        }
        if (bytes > BYTES_MAX) {
            throw QueueError.INVALID.because(
                    "the headers of a message can take at most " + BYTES_MAX + " bytes in total");
        }
        headers.forEach(ForwardedHeaders::checkSyntax);
        return headers;
    }

    /** Throws {@link QueueError#INVALID} if HTTP cannot carry a header. */
    public static void checkSyntax(Header header) {
        if (!isValidName(header.name())) {
            throw QueueError.INVALID.because(
                    "invalid header name: it must have 1 to 256 letters, digits or characters from !#$%&'*+-.^_`|~");
        }
        if (!header.value().chars().allMatch(c -> c == '\t' || (c >= ' ' && c != 0x7F && c <= 0xFF))) {
            throw QueueError.INVALID.because(
                    "invalid value of the header " + header.name() + ": it contains a line break or control character");
        }
    }

    /** The value for a text. Latin-1 stays as it is, as in JavaScript's fetch; any other text is sent as UTF-8. */
    public static String valueOf(String text) {
        return text.chars().allMatch(c -> c <= 0xFF)
                ? text
                : new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /** The text of a value: its bytes as UTF-8 if they are valid, and otherwise as Latin-1. */
    public static String textOf(String value) {
        if (value.chars().allMatch(c -> c < 0x80) || value.chars().anyMatch(c -> c > 0xFF)) {
            return value;
        }
        return utf8Of(Bytes.of(value.getBytes(StandardCharsets.ISO_8859_1))).orElse(value);
    }

    /** Decodes bytes; empty if they are not valid UTF-8. */
    public static Optional<String> utf8Of(Bytes bytes) {
        try {
            ByteBuffer encoded = ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length());
            return Optional.of(
                    StandardCharsets.UTF_8.newDecoder().decode(encoded).toString());
        } catch (CharacterCodingException _) {
            return Optional.empty();
        }
    }

    /** Removes the spaces and tabs around a value, which HTTP does not count as part of it. */
    public static String trim(String value) {
        int start = 0;
        int end = value.length();
        while (start < end && isBlank(value.charAt(start))) {
            start++;
        }
        while (start < end && isBlank(value.charAt(end - 1))) {
            end--;
        }
        return value.substring(start, end);
    }

    private static boolean isBlank(char c) {
        return c == ' ' || c == '\t';
    }
}
