// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The x86 long double with its 64-bit significand, which Redis uses for INCRBYFLOAT.
 *
 * <p>Parsing, addition and formatting match Redis exactly (util.c, string2ld and ld2string), rounding each step to
 * nearest, ties to even. Immutable, and gives the same results on every platform.
 */
public final class LongDouble {
    public static final LongDouble ZERO = new LongDouble(BigInteger.ZERO, 0, true);

    private static final int PRECISION = 64;
    /** The exponent of the smallest subnormal number. */
    private static final int EXPONENT_MIN = -16445;
    /** Every finite number is below two to the power of this. */
    private static final int EXPONENT_END = 16384;
    /** The size of Redis' parse buffer, including the terminating NUL (MAX_LONG_DOUBLE_CHARS). */
    public static final int TEXT_END = 5 * 1024;
    /** A decimal exponent of larger magnitude is out of range for any digits. */
    private static final int DECIMAL_EXPONENT_MAX = 20_000;
    /** Numbers range from about 1e-4951 to 1e4932. */
    private static final int MAGNITUDE_MAX = 4_960;

    private static final int DECIMALS = 17;
    private static final BigInteger DECIMALS_FACTOR = BigInteger.TEN.pow(DECIMALS);
    private static final LongDouble INFINITE = new LongDouble(BigInteger.ONE, 0, false);

    /** The largest finite number. */
    public static final LongDouble MAX = new LongDouble(
            BigInteger.ONE.shiftLeft(PRECISION).subtract(BigInteger.ONE), EXPONENT_END - PRECISION, true);

    // The value is mantissa times two to the power of exponent.
    private final BigInteger mantissa;
    private final int exponent;
    private final boolean finite;
    // The length of the parsed text; 0 for a computed value.
    private final int textLength;

    private LongDouble(BigInteger mantissa, int exponent, boolean finite) {
        this(mantissa, exponent, finite, 0);
    }

    private LongDouble(BigInteger mantissa, int exponent, boolean finite, int textLength) {
        this.mantissa = mantissa;
        this.exponent = exponent;
        this.finite = finite;
        this.textLength = textLength;
    }

    /**
     * Parses a decimal, a hexadecimal ({@code 0x1.8p3}) or an infinity. Empty for anything else, including NaN,
     * overflow and underflow to zero.
     */
    public static Optional<LongDouble> parse(Bytes bytes) {
        if (bytes.isEmpty() || bytes.length() >= TEXT_END) {
            return Optional.empty();
        }
        String text =
                Casing.lower(new String(bytes.array(), bytes.offset(), bytes.length(), StandardCharsets.ISO_8859_1));
        boolean negative = text.startsWith("-");
        String digits = negative || text.startsWith("+") ? text.substring(1) : text;
        if (digits.equals("inf") || digits.equals("infinity")) {
            return Optional.of(negative ? INFINITE.negated() : INFINITE);
        }
        Optional<LongDouble> magnitude =
                digits.startsWith("0x") ? parse(digits.substring(2), 16, 'p') : parse(digits, 10, 'e');
        return magnitude.map(number -> new LongDouble(
                negative ? number.mantissa.negate() : number.mantissa, number.exponent, number.finite, bytes.length()));
    }

    /** The work units that parsing this number took. */
    public long workUnits() {
        return workUnits(Math.max(textLength, Math.abs(exponent) * 3 / 10));
    }

    /** The work units for parsing or formatting this many digits; 0 below 48 digits. */
    public static long workUnits(int digits) {
        // Quadratic: 5,000 digits take half a millisecond.
        long words = digits / 16;
        return words * words / 8;
    }

    /** Whether the number is finite; also false for an undefined result. */
    public boolean isFinite() {
        return finite;
    }

    /** The rounded sum; not finite on overflow or if an operand is not finite. */
    public LongDouble plus(LongDouble that) {
        if (!finite || !that.finite) {
            return INFINITE;
        }
        int common = Math.min(exponent, that.exponent);
        BigInteger sum = mantissa.shiftLeft(exponent - common).add(that.mantissa.shiftLeft(that.exponent - common));
        return rounded(sum, common, false);
    }

    public LongDouble negated() {
        return new LongDouble(mantissa.negate(), exponent, finite);
    }

    /** Whether this number is greater than the other; infinities compare by their sign. */
    public boolean isAbove(LongDouble that) {
        if (!finite || !that.finite) {
            return (finite ? 0 : mantissa.signum()) > (that.finite ? 0 : that.mantissa.signum());
        }
        int common = Math.min(exponent, that.exponent);
        return mantissa.shiftLeft(exponent - common).compareTo(that.mantissa.shiftLeft(that.exponent - common)) > 0;
    }

    /** The exact value of a finite number. */
    public BigDecimal exact() {
        return exponent >= 0
                ? new BigDecimal(mantissa.shiftLeft(exponent))
                : new BigDecimal(mantissa.multiply(BigInteger.valueOf(5).pow(-exponent)), -exponent);
    }

    /** Formats a finite number with up to 17 decimals, without trailing zeros and never with an exponent. */
    public Bytes format() {
        if (!finite) {
            throw new IllegalStateException("cannot format a non-finite number");
        }
        String text;
        if (exponent >= 0) {
            text = mantissa.shiftLeft(exponent).toString();
        } else {
            BigInteger scaled = shiftedRight(mantissa.abs().multiply(DECIMALS_FACTOR), -exponent, false);
            BigInteger signed = mantissa.signum() < 0 ? scaled.negate() : scaled;
            text = new BigDecimal(signed, DECIMALS).stripTrailingZeros().toPlainString();
        }
        return Bytes.of(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    @Override
    public String toString() {
        return finite ? format().toString() : "infinite";
    }

    /** Parses digits with at most one point and an optional exponent; empty for anything else. */
    private static Optional<LongDouble> parse(String text, int radix, char exponentLetter) {
        int end = text.indexOf(exponentLetter);
        String digits = end < 0 ? text : text.substring(0, end);
        int point = digits.indexOf('.');
        String whole = point < 0 ? digits : digits.substring(0, point);
        String fraction = point < 0 ? "" : digits.substring(point + 1);
        String all = whole + fraction;
        if (all.isEmpty() || !areDigits(all, radix)) {
            return Optional.empty();
        }
        Optional<Long> power = end < 0 ? Optional.of(0L) : exponentOf(text.substring(end + 1));
        BigInteger unscaled = new BigInteger(all, radix);
        if (power.isEmpty() || unscaled.signum() == 0) {
            return power.map(_ -> ZERO);
        }
        LongDouble number = radix == 10
                ? ofDecimal(unscaled, power.get() - fraction.length())
                : ofBinary(unscaled, power.get() - 4L * fraction.length());
        return number.finite && number.mantissa.signum() != 0 ? Optional.of(number) : Optional.empty();
    }

    private static boolean areDigits(String text, int radix) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            // Character.digit also accepts non-ASCII digits, which Redis does not.
            if (c >= 128 || Character.digit(c, radix) < 0) {
                return false;
            }
        }
        return true;
    }

    /** Parses an exponent, clamped to far beyond the representable range. */
    private static Optional<Long> exponentOf(String text) {
        boolean signed = text.startsWith("-") || text.startsWith("+");
        String digits = signed ? text.substring(1) : text;
        if (digits.isEmpty() || !areDigits(digits, 10)) {
            return Optional.empty();
        }
        long limit = 10L * TEXT_END * DECIMAL_EXPONENT_MAX;
        long power = new BigInteger(digits).min(BigInteger.valueOf(limit)).longValue();
        return Optional.of(text.startsWith("-") ? -power : power);
    }

    private static LongDouble ofDecimal(BigInteger unscaled, long power) {
        // The number of digits before the point, accurate to within one.
        long magnitude = power + (long) (unscaled.bitLength() * 0.30103);
        if (magnitude > MAGNITUDE_MAX) {
            return INFINITE;
        }
        if (magnitude < -MAGNITUDE_MAX) {
            return ZERO;
        }
        if (power >= 0) {
            return rounded(unscaled.multiply(BigInteger.TEN.pow((int) power)), 0, false);
        }
        BigInteger divisor = BigInteger.TEN.pow((int) -power);
        // Shift until the quotient has more bits than are kept, so that the remainder only breaks ties.
        int shift = Math.max(0, PRECISION + 2 + divisor.bitLength() - unscaled.bitLength());
        BigInteger[] quotient = unscaled.shiftLeft(shift).divideAndRemainder(divisor);
        return rounded(quotient[0], -shift, quotient[1].signum() != 0);
    }

    private static LongDouble ofBinary(BigInteger unscaled, long power) {
        long magnitude = power + unscaled.bitLength();
        if (magnitude > EXPONENT_END) {
            return INFINITE;
        }
        if (magnitude < EXPONENT_MIN) {
            return ZERO;
        }
        return rounded(unscaled, (int) power, false);
    }

    /**
     * Rounds to the nearest number. If {@code inexact} is set, the true magnitude is slightly larger than the given
     * one.
     */
    private static LongDouble rounded(BigInteger value, int exponent, boolean inexact) {
        BigInteger magnitude = value.abs();
        int drop = Math.max(magnitude.bitLength() - PRECISION, EXPONENT_MIN - exponent);
        int lastBit = exponent;
        if (drop > 0) {
            magnitude = shiftedRight(magnitude, drop, inexact);
            lastBit += drop;
        }
        if (magnitude.bitLength() + (long) lastBit > EXPONENT_END) {
            return INFINITE;
        }
        if (magnitude.signum() == 0) {
            return ZERO;
        }
        return new LongDouble(value.signum() < 0 ? magnitude.negate() : magnitude, lastBit, true);
    }

    /** Drops low bits, rounding to nearest with ties to even; an inexact value is never a tie. */
    private static BigInteger shiftedRight(BigInteger magnitude, int bits, boolean inexact) {
        BigInteger kept = magnitude.shiftRight(bits);
        if (magnitude.signum() == 0 || !magnitude.testBit(bits - 1)) {
            return kept;
        }
        boolean isTie = !inexact && magnitude.getLowestSetBit() == bits - 1;
        return isTie && !kept.testBit(0) ? kept : kept.add(BigInteger.ONE);
    }
}
