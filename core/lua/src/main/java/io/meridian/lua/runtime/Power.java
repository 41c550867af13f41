// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

/**
 * Lua's {@code ^} operator, with the same result on every machine.
 *
 * <p>{@link StrictMath#pow} is often off by one ulp, as for 10^-5, while the Linux C library almost never is. So the
 * common case, a small integer exponent, is multiplied out in double-double arithmetic (T. J. Dekker, "A floating-point
 * technique for extending the available precision", 1971).
 */
public final class Power {
    private static final int INTEGER_EXPONENT_MAX = 64;
    /** Outside these bounds, an intermediate result may overflow or lose precision. */
    private static final double RESULT_MIN = 0x1p-900;

    private static final double RESULT_MAX = 0x1p900;

    private Power() {}

    public static double of(double base, double exponent) {
        if (exponent == 2) {
            return base * base;
        }
        if (base == 1 || (base == -1 && Double.isInfinite(exponent))) {
            // C returns 1 here, where Java returns NaN.
            return 1;
        }
        int integer = (int) exponent;
        if (integer == exponent && Math.abs(integer) <= INTEGER_EXPONENT_MAX) {
            double power = multiplied(base, integer);
            if (Math.abs(power) > RESULT_MIN && Math.abs(power) < RESULT_MAX) {
                return power;
            }
        }
        return StrictMath.pow(base, exponent);
    }

    private static double multiplied(double base, int exponent) {
        double high = 1;
        double low = 0;
        for (int bit = Integer.highestOneBit(Math.abs(exponent)); bit > 0; bit >>= 1) {
            double square = high * high;
            low = Math.fma(high, high, -square) + 2 * high * low;
            high = square + low;
            low += square - high;
            if ((Math.abs(exponent) & bit) != 0) {
                double product = high * base;
                low = Math.fma(high, base, -product) + low * base;
                high = product + low;
                low += product - high;
            }
        }
        if (exponent >= 0) {
            return high;
        }
        double inverse = 1 / high;
        return inverse + inverse * (Math.fma(-inverse, high, 1) - inverse * low);
    }
}
