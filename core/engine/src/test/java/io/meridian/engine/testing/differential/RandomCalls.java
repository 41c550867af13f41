// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import java.util.Random;
import java.util.function.Supplier;

/** Random calls of Lua library functions, as arguments for {@code pcall}: {@code string.rep,'ab',3}. */
final class RandomCalls {
    private static final String[] PATTERN_ITEMS = {
        "a", "b", "c", ".", "%a", "%d", "%s", "%w", "%W", "%D", "%u", "%l", "%p", "%c", "%x", "%z", "[abc]", "[^a]",
        "[a-c]", "[%d_]", "[^%s]", "[]a]", "[a-]", "%.", "%%", "$", "^", "x", "1", " ", "-", "A"
    };
    private static final String[] PATTERN_SPECIALS = {
        "()", "(", ")", "%1", "%2", "%b()", "%bab", "%f[%a]", "%f[%d]", "%", "[", "[^", "%f", "%b", "%0"
    };
    private static final String[] SUBJECT_PARTS = {
        "a", "b", "c", "a", "b", "1", "2", " ", "(", ")", "A", "_", "\0", ".", "%", "\u00e9", "x", "-", "]", "\t"
    };
    private static final String[] JSON_NUMBERS = {
        "1",
        "0",
        "-0",
        "12.5",
        "1e5",
        "1E-3",
        "0x1F",
        "01",
        "1.",
        "1e",
        "-",
        "1e400",
        "0x1p3",
        "0x.8",
        "123456789012345678",
        "0.1",
        "5e-324",
        "2.2250738585072011e-308",
        "99999999999999999999999999"
    };
    private static final String[] JSON_WORDS = {"true", "false", "null", "nul", "inf", "-inf", "+1", "Infinity", "-nan"
    };
    private static final String[] JSON_TEXTS = {
        "a", "\\n", "\\u00e9", "\\ud83d\\ude00", "\\/", "\\\"", "\\x", "\\ud83d", "\u00e9", "\0", "\n", "\\u0000"
    };
    private static final String[] STRUCT_LETTERS = {
        "b", "B", "h", "H", "i", "I", "l", "L", "T", "f", "d", "x", "c", "c0", "c2", "s", " ", "<", ">", "!", "!4",
        "!2", "i3", "I8", "i9", "i13", "i16", "I5", "i1", "i0", "!8", "z", "i40", "!3"
    };
    private static final String[] BITS = {
        "tobit", "tohex", "bnot", "band", "bor", "bxor", "lshift", "rshift", "arshift", "rol", "ror", "bswap"
    };

    private final Random random;

    RandomCalls(Random random) {
        this.random = random;
    }

    String next() {
        return switch (random.nextInt(20)) {
            case 0, 1 -> "string." + pick("find", "match") + "," + subject() + "," + pattern() + "," + small();
            case 2 -> "string.find," + subject() + "," + subject() + "," + small() + "," + pick("true", "false");
            case 3, 4 -> "string.gsub," + subject() + "," + pattern() + "," + replacement();
            case 5, 6, 7 -> "string.format," + format() + "," + value(0) + "," + value(0) + "," + value(0);
            case 8 -> "string." + pick("byte", "sub") + "," + subject() + "," + small() + "," + small();
            case 9 -> "string." + pick("rep", "reverse", "len", "upper", "lower") + "," + subject() + "," + small();
            case 10 -> "table.concat," + table(0) + "," + subject() + "," + small() + "," + small();
            case 11 -> "math." + pick("abs", "ceil", "floor", "frexp", "modf", "sqrt", "deg", "rad") + "," + number();
            case 12 -> "math." + pick("fmod", "max", "min") + "," + number() + "," + number();
            case 13, 14 -> "cjson.decode," + quoted(json(3));
            case 15 -> "cjson.encode," + value(3);
            case 16 -> "cmsgpack.pack," + value(3) + "," + value(1);
            case 17 -> "cmsgpack.unpack_limit," + quoted(bytes(12)) + "," + small() + "," + small();
            case 18 ->
                random.nextBoolean()
                        ? "struct.unpack," + quoted(join(5, STRUCT_LETTERS)) + "," + quoted(bytes(40))
                        : "struct.pack," + quoted(join(3, STRUCT_LETTERS)) + "," + value(0) + "," + value(0) + ","
                                + value(0);
            default -> "bit." + pick(BITS) + "," + number() + "," + number();
        };
    }

    private String pick(String... some) {
        return some[random.nextInt(some.length)];
    }

    private String some(int max, Supplier<String> part) {
        StringBuilder text = new StringBuilder();
        for (int left = random.nextInt(max + 1); left > 0; left--) {
            text.append(part.get());
        }
        return text.toString();
    }

    private String join(int max, String... parts) {
        return some(max, () -> pick(parts));
    }

    private String bytes(int max) {
        return some(max, () -> String.valueOf((char) random.nextInt(256)));
    }

    /** A Lua string literal, in ASCII. */
    private static String quoted(String text) {
        StringBuilder quoted = new StringBuilder("'");
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            boolean plain = each >= ' ' && each < 0x7F && each != '\'' && each != '\\';
            quoted.append(plain ? String.valueOf(each) : String.format("\\%03d", (int) each));
        }
        return quoted.append('\'').toString();
    }

    private String subject() {
        return quoted(join(12, SUBJECT_PARTS));
    }

    private String pattern() {
        return quoted(pick("", "", "", "^") + some(5, this::patternPart) + pick("", "", "", "$"));
    }

    private String patternPart() {
        return switch (random.nextInt(12)) {
            case 0 -> "(" + some(2, () -> pick(PATTERN_ITEMS) + pick("", "*", "+", "-", "?")) + ")";
            case 1 -> pick(PATTERN_SPECIALS);
            default -> pick(PATTERN_ITEMS) + pick("", "", "*", "+", "-", "?");
        };
    }

    private String replacement() {
        return random.nextInt(3) == 0
                ? "{a='<',b=12.5,c=false,['1']=true}"
                : quoted(join(4, "%0", "%1", "%2", "x", "%%", "%", "y", "%a"));
    }

    private String format() {
        return quoted(some(
                3,
                () -> pick("", "x", "%%", "\0") + "%" + join(2, "-", "+", " ", "#", "0")
                        + pick("", "", "5", "12", "99", "100") + pick("", "", ".", ".0", ".3", ".10", ".20", ".99")
                        + pick(
                                "d", "i", "u", "o", "x", "X", "c", "e", "E", "f", "g", "G", "g", "s", "q", "s", "d",
                                "a", "5", "")));
    }

    private String small() {
        return random.nextInt(5) == 0 ? "nil" : String.valueOf(random.nextInt(24) - 10);
    }

    /** Never a negative zero, because Lua 5.1 confuses it with a positive zero in the same script. */
    private String number() {
        return switch (random.nextInt(8)) {
            case 0 -> pick("math.huge", "-math.huge", "2^53", "-2^31", "2^63", "2^64", "0.5", "1e300", "1e-310");
            case 1 -> String.valueOf(random.nextDouble());
            case 2 -> String.valueOf(random.nextLong());
            case 3 -> String.valueOf(random.nextInt(100_000) / 100.0);
            case 4 -> String.valueOf(random.nextGaussian() * 1e15);
            default -> String.valueOf(random.nextInt(40) - 10);
        };
    }

    /** @param depth the maximum nesting of tables */
    private String value(int depth) {
        return switch (random.nextInt(depth > 0 ? 10 : 7)) {
            case 0 -> pick("true", "false", "nil", "cjson.null", "' 0x10 '", "'12'");
            case 1, 2, 3 -> number();
            case 4, 5, 6 -> subject();
            default -> table(depth - 1);
        };
    }

    /** A list without holes, or a single key; the order of several keys differs from Redis'. */
    private String table(int depth) {
        if (random.nextInt(3) == 0) {
            return "{[" + pick(subject(), number()) + "]=" + value(depth) + "}";
        }
        return "{" + some(5, () -> pick(value(depth), "1").replaceAll("^nil$", "0") + ",") + "}";
    }

    private String json(int depth) {
        return switch (random.nextInt(depth > 0 ? 10 : 6)) {
            case 0 -> pick(JSON_WORDS);
            case 1, 2 -> pick(JSON_NUMBERS);
            case 3, 4, 5 -> "\"" + join(5, JSON_TEXTS) + pick("\"", "\"", "\"", "\"", "\"", "\"", "\"", "");
            case 6, 7 ->
                "[" + some(3, () -> json(depth - 1) + pick(",", ",", ",", " , ", "")) + json(depth - 1)
                        + pick("]", "]", "]", "]", "}", ",]", "");
            default ->
                "{" + some(3, () -> key() + json(depth - 1) + pick(",", ",", ",", ",\t", "")) + key() + json(depth - 1)
                        + pick("}", "}", "}", "}", "]", ",}", "");
        };
    }

    private String key() {
        return pick("\"a\"", "\"b\"", "\"c\"", "\"\"", "\"a\"", "1") + pick(":", ":", ":", ":", " : ", "");
    }
}
