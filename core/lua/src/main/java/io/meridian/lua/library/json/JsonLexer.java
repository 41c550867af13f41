// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library.json;

import io.meridian.lua.library.common.ByteOutput;
import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.LuaError;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.text.Ascii;
import io.meridian.lua.text.NumberPrefix;

/** Splits JSON text into tokens. A zero byte ends the text, as in C. */
final class JsonLexer {
    private static final int ESCAPE_LENGTH = 6;
    private static final int HEX_DIGITS = 4;
    private static final int HEX_DIGIT_BITS = 4;

    private final Call call;
    private final byte[] text;
    /** Whether to accept nan, inf, hexadecimal numbers and leading zeros. */
    private final boolean isLenient;

    private int at;
    private JsonToken token = JsonToken.END;
    private int start;
    private Object value = LuaString.EMPTY;
    private String problem = "";

    JsonLexer(Call call, byte[] text, boolean isLenient) {
        this.call = call;
        this.text = text;
        this.isLenient = isLenient;
    }

    /** The value of the last token: a string, a number or a boolean. */
    Object value() {
        return value;
    }

    /** The number of bytes consumed. */
    int position() {
        return at;
    }

    /** Creates the error for an unexpected last token. */
    LuaError unexpected(String expected) {
        String found = token == JsonToken.INVALID ? problem : token.text;
        return call.error("Expected " + expected + " but found " + found + " at character " + (start + 1));
    }

    JsonToken next() {
        int from = at;
        while (code(at) == ' ' || code(at) == '\t' || code(at) == '\n' || code(at) == '\r') {
            at++;
        }
        start = at;
        token = read();
        call.spend(1 + (at - from) / Long.BYTES);
        return token;
    }

    private JsonToken read() {
        return switch (code(at)) {
            case '{' -> single(JsonToken.OBJECT_BEGIN);
            case '}' -> single(JsonToken.OBJECT_END);
            case '[' -> single(JsonToken.LIST_BEGIN);
            case ']' -> single(JsonToken.LIST_END);
            case ',' -> single(JsonToken.COMMA);
            case ':' -> single(JsonToken.COLON);
            case 0 -> JsonToken.END;
            case '"' -> string();
            case '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' ->
                isLenient || !isInvalidNumber() ? number() : invalid("invalid number");
            default -> literal();
        };
    }

    private JsonToken single(JsonToken which) {
        at++;
        return which;
    }

    private JsonToken literal() {
        if (acceptLiteral("true")) {
            value = true;
            return JsonToken.BOOLEAN;
        }
        if (acceptLiteral("false")) {
            value = false;
            return JsonToken.BOOLEAN;
        }
        if (acceptLiteral("null")) {
            return JsonToken.NULL;
        }
        return isLenient && isInvalidNumber() ? number() : invalid("invalid token");
    }

    /** Consumes the literal if it comes next. */
    private boolean acceptLiteral(String word) {
        for (int i = 0; i < word.length(); i++) {
            if (code(at + i) != word.charAt(i)) {
                return false;
            }
        }
        at += word.length();
        return true;
    }

    /** Whether the next token is a number that C accepts but JSON does not. */
    private boolean isInvalidNumber() {
        int first = code(at) == '-' ? at + 1 : at;
        if (code(first) == '0') {
            return Ascii.lower(code(first + 1)) == 'x' || Ascii.isDigit(code(first + 1));
        }
        return code(at) == '+' || NumberPrefix.isWord(text, first, "inf") || NumberPrefix.isWord(text, first, "nan");
    }

    private JsonToken number() {
        NumberPrefix number = NumberPrefix.read(text, at);
        if (number.end() == at) {
            return invalid("invalid number");
        }
        call.lua().budget().spendParsing(number.end() - at);
        at = number.end();
        value = number.value();
        return JsonToken.NUMBER;
    }

    private JsonToken invalid(String what) {
        start = at;
        problem = what;
        return JsonToken.INVALID;
    }

    private JsonToken string() {
        int first = at + 1;
        int end = first;
        while (code(end) != '"' && code(end) != '\\' && code(end) != 0) {
            end++;
        }
        if (code(end) == '"') {
            at = end + 1;
            value = call.newString(text, first, end - first);
            return JsonToken.STRING;
        }
        ByteOutput output = new ByteOutput(call, 2L * (end - first) + HEX_DIGITS);
        output.add(text, first, end - first);
        at = end;
        return escapedString(output);
    }

    private JsonToken escapedString(ByteOutput output) {
        for (int each = code(at); each != '"'; each = code(at)) {
            if (each == 0) {
                return invalid("unexpected end of string");
            }
            if (each != '\\') {
                output.add(each);
                at++;
                continue;
            }
            int letter = code(at + 1);
            if (letter == 'u') {
                if (!addUnicode(output)) {
                    return invalid("invalid unicode escape code");
                }
                continue;
            }
            int escaped = escaped(letter);
            if (escaped == 0) {
                return invalid("invalid escape code");
            }
            output.add(escaped);
            at += 2;
        }
        at++;
        value = output.toLua();
        return JsonToken.STRING;
    }

    private static int escaped(int letter) {
        return switch (letter) {
            case '"', '\\', '/' -> letter;
            case 'b' -> '\b';
            case 't' -> '\t';
            case 'n' -> '\n';
            case 'f' -> '\f';
            case 'r' -> '\r';
            default -> 0;
        };
    }

    /** Appends the UTF-8 encoding of a Unicode escape, or of a surrogate pair of them. */
    private boolean addUnicode(ByteOutput output) {
        int unit = hexadecimal(at + 2);
        if (unit < 0 || Character.isLowSurrogate((char) unit)) {
            return false;
        }
        int point = unit;
        int length = ESCAPE_LENGTH;
        if (Character.isHighSurrogate((char) unit)) {
            int second = at + ESCAPE_LENGTH;
            int low = code(second) == '\\' && code(second + 1) == 'u' ? hexadecimal(second + 2) : -1;
            if (low < 0 || !Character.isLowSurrogate((char) low)) {
                return false;
            }
            point = Character.toCodePoint((char) unit, (char) low);
            length += ESCAPE_LENGTH;
        }
        LuaString character = LuaString.of(Character.toString(point));
        output.add(character);
        at += length;
        return true;
    }

    /** The value of four hexadecimal digits, or -1. */
    private int hexadecimal(int from) {
        int number = 0;
        for (int i = 0; i < HEX_DIGITS; i++) {
            int each = code(from + i);
            if (!Ascii.isHexDigit(each)) {
                return -1;
            }
            number = (number << HEX_DIGIT_BITS) | Character.digit(each, 1 << HEX_DIGIT_BITS);
        }
        return number;
    }

    private int code(int index) {
        return index < text.length ? text[index] & 0xFF : 0;
    }
}
