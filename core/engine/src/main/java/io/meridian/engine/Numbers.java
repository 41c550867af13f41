// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats numbers exactly as Redis does (util.c). */
public final class Numbers {
    private static final Pattern INFINITY = Pattern.compile("[+-]?inf(inity)?", Pattern.CASE_INSENSITIVE);
    // Possessive quantifiers prevent quadratic backtracking on a long run of digits that is not a number.
    private static final Pattern DECIMAL =
            Pattern.compile("[+-]?(?:[0-9]++(?:\\.[0-9]*+)?|\\.[0-9]++)(?:[eE][+-]?[0-9]++)?");
    private static final Pattern HEXADECIMAL =
            Pattern.compile("[+-]?0[xX](?:[0-9a-fA-F]++(?:\\.[0-9a-fA-F]*+)?|\\.[0-9a-fA-F]++)([pP][+-]?[0-9]++)?");
    /** Finds a non-zero digit before any exponent. */
    private static final Pattern NOT_ZERO = Pattern.compile("[+-]?(?:0[xX][0.]*[1-9a-fA-F]|[0.]*[1-9])");

    /** Whole numbers up to this magnitude are formatted as integers (util.c, double2ll). */
    private static final double WHOLE_MAX = 0x1p62;

    /** Below this value doubles are so sparse that one digit may identify one. */
    private static final double SHORT_MAX = 1e-321;

    /** The maximum length of a decimal on the fast path, including the point. */
    private static final int SHORT_DIGITS_MAX = 16;

    private static final double[] POWERS = {
        1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15
    };

    private Numbers() {}

    /** Parses a signed 64-bit decimal integer; throws the given error unless the bytes are exactly one. */
    public static long parseLong(byte[] array, int start, int length, Reply.Failure otherwise) {
        if (length == 0 || length > 20) {
            throw new CommandException(otherwise);
        }
        int at = start;
        int end = start + length;
        boolean negative = array[at] == '-';
        if (negative) {
            at++;
        }
        // No plus sign, leading zero or space: "+1", "01", "-0" and " 1" are invalid.
        if (at == end || array[at] < '0' || array[at] > '9' || (array[at] == '0' && length > 1)) {
            throw new CommandException(otherwise);
        }
        long value = 0;
        // Accumulate negatively, because Long.MIN_VALUE has no positive counterpart.
        for (; at < end; at++) {
            int digit = array[at] - '0';
            if (digit < 0 || digit > 9 || value < Long.MIN_VALUE / 10 || value * 10 < Long.MIN_VALUE + digit) {
                throw new CommandException(otherwise);
            }
            value = value * 10 - digit;
        }
        if (negative) {
            return value;
        }
        if (value == Long.MIN_VALUE) {
            throw new CommandException(otherwise);
        }
        return -value;
    }

    /** Parses a signed 64-bit integer; throws Redis' standard error otherwise. */
    public static long parseLong(Bytes bytes) {
        return parseLong(bytes.array(), bytes.offset(), bytes.length(), Errors.NOT_AN_INTEGER);
    }

    /** Parses a signed 64-bit integer; empty instead of an exception if the bytes are not one. */
    public static OptionalLong asLong(Bytes bytes) {
        // Most non-numbers fail on the first byte, which avoids the cost of an exception.
        if (bytes.isEmpty() || bytes.length() > 20 || (bytes.at(0) & 0xFF) > '9') {
            return OptionalLong.empty();
        }
        try {
            return OptionalLong.of(parseLong(bytes.array(), bytes.offset(), bytes.length(), Errors.NOT_AN_INTEGER));
        } catch (CommandException notANumber) {
            return OptionalLong.empty();
        }
    }

    /** Parses a double as Redis parses scores (util.c, string2d); empty if it is invalid or out of range. */
    public static OptionalDouble asDouble(Bytes bytes) {
        double common = shortDecimal(bytes);
        if (!Double.isNaN(common)) {
            return OptionalDouble.of(common);
        }
        String text = latin(bytes);
        Matcher hexadecimal = HEXADECIMAL.matcher(text);
        // Java's parser needs an exponent.
        OptionalDouble number = hexadecimal.matches()
                ? OptionalDouble.of(Double.parseDouble(hexadecimal.group(1) == null ? text + "p0" : text))
                : asSaturatedDouble(bytes);
        boolean isOutOfRange = number.isPresent()
                && (Double.isInfinite(number.getAsDouble())
                        ? !INFINITY.matcher(text).matches()
                        : number.getAsDouble() == 0 && NOT_ZERO.matcher(text).lookingAt());
        return isOutOfRange ? OptionalDouble.empty() : number;
    }

    /**
     * The fast path for typical scores; returns NaN for any other input.
     *
     * <p>With so few digits, both the digits and the power of ten are exact doubles, so their quotient is correctly
     * rounded.
     */
    private static double shortDecimal(Bytes bytes) {
        byte[] array = bytes.array();
        int at = bytes.offset();
        int end = at + bytes.length();
        boolean isNegative = at < end && array[at] == '-';
        at += isNegative ? 1 : 0;
        if (at == end || end - at > SHORT_DIGITS_MAX || array[end - 1] == '.' || array[at] == '.') {
            return Double.NaN;
        }
        long digits = 0;
        int point = end - 1;
        for (int i = at; i < end; i++) {
            int digit = array[i] - '0';
            if (digit >= 0 && digit <= 9) {
                digits = digits * 10 + digit;
            } else if (array[i] == '.' && point == end - 1) {
                point = i;
            } else {
                return Double.NaN;
            }
        }
        double value = digits / POWERS[end - 1 - point];
        return isNegative ? -value : value;
    }

    /** Parses a decimal double; overflow gives an infinity, and underflow gives 0. */
    public static OptionalDouble asSaturatedDouble(Bytes bytes) {
        double common = shortDecimal(bytes);
        if (!Double.isNaN(common)) {
            return OptionalDouble.of(common);
        }
        String text = latin(bytes);
        if (INFINITY.matcher(text).matches()) {
            return OptionalDouble.of(text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY);
        }
        return DECIMAL.matcher(text).matches() ? OptionalDouble.of(Double.parseDouble(text)) : OptionalDouble.empty();
    }

    private static String latin(Bytes bytes) {
        return new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
    }

    public static Bytes format(long number) {
        return Bytes.of(Long.toString(number).getBytes(StandardCharsets.ISO_8859_1));
    }

    /**
     * The shortest text that round-trips to this double, in Redis' format (util.c, d2string; fpconv_dtoa.c,
     * emit_digits).
     */
    public static String format(double number) {
        if (Double.isNaN(number)) {
            return "nan";
        }
        if (Double.isInfinite(number)) {
            return number > 0 ? "inf" : "-inf";
        }
        String sign = 1 / number < 0 || number < 0 ? "-" : "";
        if (number == 0) {
            return sign + "0";
        }
        if (Math.abs(number) <= WHOLE_MAX && number == Math.rint(number)) {
            return Long.toString((long) number);
        }
        BigDecimal exact = new BigDecimal(shortest(Math.abs(number))).stripTrailingZeros();
        String digits = exact.unscaledValue().toString();
        int zeros = -exact.scale();
        int exponent = digits.length() + zeros - 1;
        boolean isPlain = zeros >= 0 ? exponent < digits.length() + 7 : zeros > -7 || Math.abs(exponent) < 4;
        if (isPlain) {
            return sign + exact.toPlainString();
        }
        String fraction = digits.length() > 1 ? "." + digits.substring(1) : "";
        return sign + digits.charAt(0) + fraction + "e" + (exponent < 0 ? "-" : "+") + Math.abs(exponent);
    }

    /**
     * The shortest text of a positive double, for a BigDecimal. Java always prints two digits, even where one is
     * enough.
     */
    public static String shortest(double number) {
        String text = Double.toString(number);
        if (number < SHORT_MAX) {
            String single = new BigDecimal(text).round(new MathContext(1)).toString();
            return Double.parseDouble(single) == number ? single : text;
        }
        return text;
    }

    /** Formats with 17 significant digits, like C's {@code %.17g}: "0.10000000000000001". */
    public static String formatLong(double number) {
        return number == 0 || !Double.isFinite(number) ? format(number) : formatLong(new BigDecimal(number));
    }

    /** The same for an exact number. */
    public static String formatLong(BigDecimal number) {
        BigDecimal rounded =
                number.round(new MathContext(17, RoundingMode.HALF_EVEN)).stripTrailingZeros();
        int exponent = rounded.precision() - rounded.scale() - 1;
        if (exponent >= -4 && exponent < 17) {
            return rounded.toPlainString();
        }
        String digits = rounded.unscaledValue().abs().toString();
        String fraction = digits.length() > 1 ? "." + digits.substring(1) : "";
        String shown = Math.abs(exponent) < 10 ? "0" + Math.abs(exponent) : Integer.toString(Math.abs(exponent));
        return (number.signum() < 0 ? "-" : "") + digits.charAt(0) + fraction + "e" + (exponent < 0 ? "-" : "+")
                + shown;
    }
}
