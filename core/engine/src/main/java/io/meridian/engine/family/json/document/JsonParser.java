// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.document;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.SipHash;
import java.nio.charset.StandardCharsets;

/**
 * Parses JSON text (RFC 8259) directly into a value. Errors have the same message, line and column as those of
 * RedisJSON's parser, serde_json.
 *
 * <p>No library is used, because it would allocate objects for data that takes a few bytes here, and would word its
 * errors differently.
 */
public final class JsonParser {
    // A tenth of the largest unsigned 64-bit integer.
    private static final long TENTH = Long.divideUnsigned(-1, 10);
    private static final int NONE = -1;

    private final byte[] text;
    private final int start;
    private final int end;
    private final JsonBuilder builder;
    private final ByteWriter out;
    // The buffer for unescaping strings.
    private final ByteWriter unescaped = new ByteWriter(64);
    private int at;
    private int depth;
    private int deepest;
    private int count;

    /**
     * A parsed value.
     *
     * @param depth the maximum nesting of arrays and objects, including the value itself
     * @param count the number of values in it, including itself
     */
    public record Parsed(Json value, int depth, int count) {}

    private JsonParser(Bytes text, JsonBuilder builder) {
        this.text = text.array();
        this.start = text.offset();
        this.end = text.offset() + text.length();
        this.at = start;
        this.builder = builder;
        this.out = builder.out();
    }

    /** Parses JSON text, which must be valid UTF-8. */
    public static Parsed parse(Bytes text, SipHash hash) {
        JsonParser parser = new JsonParser(text, new JsonBuilder(hash));
        parser.whole();
        return new Parsed(parser.builder.finish(), parser.deepest, parser.count);
    }

    /** Like {@link #parse}, but appends the value to a builder that has this many containers open. */
    static void parseInto(Bytes text, JsonBuilder builder, int depth) {
        JsonParser parser = new JsonParser(text, builder);
        parser.depth = depth;
        parser.whole();
    }

    private void whole() {
        value();
        if (peek() != NONE) {
            throw errorAtNext("trailing characters");
        }
    }

    private void value() {
        count++;
        int next = peek();
        switch (next) {
            case NONE -> throw errorAtNext("EOF while parsing a value");
            case 'n' -> literal("null", PackedJson.NULL_TAG);
            case 't' -> literal("true", PackedJson.TRUE_TAG);
            case 'f' -> literal("false", PackedJson.FALSE_TAG);
            case '"' -> PackedJson.write(out, string());
            case '[' -> array();
            case '{' -> object();
            default -> {
                if (next != '-' && !isDigit(next)) {
                    throw errorAtNext("expected value");
                }
                number();
            }
        }
    }

    private void literal(String literal, int tag) {
        at++;
        for (int i = 1; i < literal.length(); i++) {
            if (at == end) {
                throw errorAtLast("EOF while parsing a value");
            }
            if (text[at++] != literal.charAt(i)) {
                throw errorAtLast("expected ident");
            }
        }
        out.u8(tag);
    }

    private void array() {
        enter();
        JsonBuilder.Container array = builder.beginArray();
        for (int next = peek(); next != ']'; next = peek()) {
            if (next == NONE) {
                throw errorAtNext("EOF while parsing a list");
            }
            if (array.count() > 0) {
                if (next != ',') {
                    throw errorAtNext("expected `,` or `]`");
                }
                at++;
                if (peek() == ']') {
                    throw errorAtNext("trailing comma");
                }
            }
            value();
            builder.endChild(array);
        }
        leave();
        builder.end(array);
    }

    private void object() {
        enter();
        JsonBuilder.Container object = builder.beginObject();
        for (int next = peek(); next != '}'; next = peek()) {
            if (next == NONE) {
                throw errorAtNext("EOF while parsing an object");
            }
            if (object.count() > 0) {
                if (next != ',') {
                    throw errorAtNext("expected `,` or `}`");
                }
                at++;
            }
            name();
            value();
            builder.endChild(object);
        }
        leave();
        builder.end(object);
    }

    private void name() {
        int next = peek();
        if (next != '"') {
            throw errorAtNext(
                    next == NONE
                            ? "EOF while parsing a value"
                            : next == '}' ? "trailing comma" : "key must be a string");
        }
        builder.name(string());
        next = peek();
        if (next != ':') {
            throw errorAtNext(next == NONE ? "EOF while parsing an object" : "expected `:`");
        }
        at++;
    }

    private void enter() {
        if (++depth > Json.DEPTH_MAX) {
            throw errorAtNext("recursion limit exceeded");
        }
        deepest = Math.max(deepest, depth);
        at++;
    }

    private void leave() {
        depth--;
        at++;
    }

    private void number() {
        int numberStart = at;
        boolean isNegative = text[at] == '-';
        if (isNegative) {
            at++;
        }
        if (at == end) {
            throw errorAtLast("EOF while parsing a value");
        }
        if (!isDigit(text[at++])) {
            throw errorAtLast("invalid number");
        }
        if (text[at - 1] == '0' && at < end && isDigit(text[at])) {
            throw errorAtNext("invalid number");
        }
        digits();
        int integerEnd = at;
        if (at < end && text[at] == '.') {
            at++;
            if (at == end || !isDigit(text[at])) {
                throw errorAtNext(at == end ? "EOF while parsing a value" : "invalid number");
            }
            digits();
        }
        if (at < end && (text[at] | 0x20) == 'e') {
            at++;
            if (at < end && (text[at] == '+' || text[at] == '-')) {
                at++;
            }
            if (at == end) {
                throw errorAtLast("EOF while parsing a value");
            }
            if (!isDigit(text[at++])) {
                throw errorAtLast("invalid number");
            }
            digits();
        }
        if (at > integerEnd || !integer(numberStart, isNegative)) {
            decimal(numberStart);
        }
    }

    private void digits() {
        while (at < end && isDigit(text[at])) {
            at++;
        }
    }

    /** Writes the integer that ends here, if it fits in 64 bits, signed or unsigned. */
    private boolean integer(int numberStart, boolean isNegative) {
        long value = 0;
        for (int i = isNegative ? numberStart + 1 : numberStart; i < at; i++) {
            int digit = text[i] - '0';
            if (value < 0 || value > TENTH || Long.compareUnsigned(value * 10 + digit, value * 10) < 0) {
                return false;
            }
            value = value * 10 + digit;
        }
        if (isNegative) {
            // An integer cannot represent -0, so that is parsed as a double.
            if (value == 0 || (value < 0 && value != Long.MIN_VALUE)) {
                return false;
            }
            PackedJson.write(out, -value);
        } else if (value < 0) {
            PackedJson.writeUnsigned(out, value);
        } else {
            PackedJson.write(out, value);
        }
        return true;
    }

    private void decimal(int numberStart) {
        double number =
                Double.parseDouble(new String(text, numberStart, at - numberStart, StandardCharsets.ISO_8859_1));
        if (Double.isInfinite(number)) {
            throw errorAtLast("number out of range");
        }
        PackedJson.write(out, number);
    }

    /** Parses the string that starts here. The result is valid until the next call. */
    private Bytes string() {
        int from = ++at;
        unescaped.clear();
        while (true) {
            if (at == end) {
                throw errorAtLast("EOF while parsing a string");
            }
            int next = text[at];
            if (next == '"') {
                int to = at++;
                if (unescaped.length() == 0) {
                    return Bytes.of(text, from, to - from);
                }
                unescaped.raw(text, from, to - from);
                return unescaped.toBytes();
            }
            if (next == '\\') {
                unescaped.raw(text, from, at - from);
                at++;
                escape();
                from = at;
            } else if (next >= 0 && next < ' ') {
                at++;
                throw errorAtLast("control character (\\u0000-\\u001F) found while parsing a string");
            } else {
                at++;
            }
        }
    }

    private void escape() {
        if (at == end) {
            throw errorAtLast("EOF while parsing a string");
        }
        switch (text[at++]) {
            case '"' -> unescaped.u8('"');
            case '\\' -> unescaped.u8('\\');
            case '/' -> unescaped.u8('/');
            case 'b' -> unescaped.u8('\b');
            case 'f' -> unescaped.u8('\f');
            case 'n' -> unescaped.u8('\n');
            case 'r' -> unescaped.u8('\r');
            case 't' -> unescaped.u8('\t');
            case 'u' -> unicode();
            default -> throw errorAtLast("invalid escape");
        }
    }

    private void unicode() {
        int first = hexadecimal();
        int codePoint = first;
        if (Character.isLowSurrogate((char) first)) {
            throw errorAtLast("lone leading surrogate in hex escape");
        }
        if (Character.isHighSurrogate((char) first)) {
            for (int expected : new int[] {'\\', 'u'}) {
                if (at == end) {
                    throw errorAtLast("EOF while parsing a string");
                }
                if (text[at++] != expected) {
                    throw errorAtLast("unexpected end of hex escape");
                }
            }
            int second = hexadecimal();
            if (!Character.isLowSurrogate((char) second)) {
                throw errorAtLast("lone leading surrogate in hex escape");
            }
            codePoint = Character.toCodePoint((char) first, (char) second);
        }
        byte[] utf8 = Character.toString(codePoint).getBytes(StandardCharsets.UTF_8);
        unescaped.raw(utf8, 0, utf8.length);
    }

    private int hexadecimal() {
        if (end - at < 4) {
            at = end;
            throw errorAtLast("EOF while parsing a string");
        }
        int value = 0;
        for (int i = 0; i < 4; i++) {
            int digit = Character.digit(text[at++], 16);
            if (digit < 0) {
                throw errorAtLast("invalid escape");
            }
            value = (value << 4) | digit;
        }
        return value;
    }

    private static boolean isDigit(int b) {
        return b >= '0' && b <= '9';
    }

    /** Skips whitespace and returns the next byte without consuming it; NONE at the end. */
    private int peek() {
        while (at < end) {
            int next = text[at];
            if (next != ' ' && next != '\n' && next != '\t' && next != '\r') {
                return next & 0xFF;
            }
            at++;
        }
        return NONE;
    }

    /** Creates a parse error located at the next byte. */
    private CommandException errorAtNext(String message) {
        return error(message, Math.min(end, at + 1));
    }

    /** Creates a parse error located at the last byte read. */
    private CommandException errorAtLast(String message) {
        return error(message, at);
    }

    private CommandException error(String message, int to) {
        int line = 1;
        int lineStart = start;
        for (int i = start; i < to; i++) {
            if (text[i] == '\n') {
                line++;
                lineStart = i + 1;
            }
        }
        return new CommandException(message + " at line " + line + " column " + (to - lineStart));
    }
}
