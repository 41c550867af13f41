// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.geo;

import java.math.BigDecimal;
import java.math.MathContext;

/**
 * Sine, cosine and arcsine, correctly rounded in all but one of several thousand cases.
 *
 * <p>The C library that Redis uses is equally accurate, and stored distances expose every digit. The JDK's functions
 * are off by one ulp more often, or depend on the machine. An angle is split into the nearest table entry and a small
 * remainder (Gal 1991).
 */
final class Trigonometry {
    /** Table entries per radian. */
    private static final int PER_RADIAN = 64;

    private static final double ANGLE_MAX = 3.15;
    private static final int ANGLES = (int) (ANGLE_MAX * PER_RADIAN) + 1;
    /** Below this cosine the arcsine is not corrected: its error changes the sine too little to be measured. */
    private static final double COSINE_MIN = 1e-3;

    private static final MathContext DIGITS = new MathContext(50);

    // Each value is stored in two parts: the nearest double, and the residual.
    private static final double[] SINES = new double[ANGLES];
    private static final double[] SINE_RESIDUALS = new double[ANGLES];
    private static final double[] COSINES = new double[ANGLES];
    private static final double[] COSINE_RESIDUALS = new double[ANGLES];

    static {
        BigDecimal step = new BigDecimal(1.0 / PER_RADIAN);
        BigDecimal stepSine = series(step, step, 1);
        BigDecimal stepCosine = series(step, BigDecimal.ONE, 0);
        BigDecimal sine = BigDecimal.ZERO;
        BigDecimal cosine = BigDecimal.ONE;
        for (int i = 0; i < ANGLES; i++) {
            SINES[i] = sine.doubleValue();
            SINE_RESIDUALS[i] = sine.subtract(new BigDecimal(SINES[i])).doubleValue();
            COSINES[i] = cosine.doubleValue();
            COSINE_RESIDUALS[i] = cosine.subtract(new BigDecimal(COSINES[i])).doubleValue();
            BigDecimal next = sine.multiply(stepCosine).add(cosine.multiply(stepSine), DIGITS);
            cosine = cosine.multiply(stepCosine).subtract(sine.multiply(stepSine), DIGITS);
            sine = next;
        }
    }

    private Trigonometry() {}

    /** The Taylor series for the sine or cosine of a small angle, given its first term and that term's power. */
    private static BigDecimal series(BigDecimal angle, BigDecimal first, int power) {
        BigDecimal term = first;
        BigDecimal sum = first;
        for (int n = power + 1; n < 20; n += 2) {
            term = term.multiply(angle).multiply(angle).divide(BigDecimal.valueOf(-(long) n * (n + 1)), DIGITS);
            sum = sum.add(term, DIGITS);
        }
        return sum;
    }

    /** The sine of an angle in radians, from -3.15 to 3.15. */
    static double sin(double angle) {
        double size = Math.abs(angle);
        int at = nearest(size);
        double sine = rotated(SINES[at], SINE_RESIDUALS[at], COSINES[at], COSINE_RESIDUALS[at], size - angleAt(at));
        return angle < 0 ? -sine : sine;
    }

    /** The cosine of an angle in radians, from -3.15 to 3.15. */
    static double cos(double angle) {
        double size = Math.abs(angle);
        int at = nearest(size);
        return rotated(COSINES[at], COSINE_RESIDUALS[at], -SINES[at], -SINE_RESIDUALS[at], size - angleAt(at));
    }

    /** The arcsine of a value from 0 to 1. */
    static double asin(double sine) {
        double angle = StrictMath.asin(sine);
        double cosine = Math.sqrt(1 - sine * sine);
        if (cosine < COSINE_MIN) {
            return angle;
        }
        // One Newton step corrects the angle, which is off by at most one ulp.
        int at = nearest(angle);
        double by = angle - angleAt(at);
        double missing = sine
                - SINES[at]
                - COSINES[at] * by
                - residual(SINES[at], SINE_RESIDUALS[at], COSINES[at], COSINE_RESIDUALS[at], by);
        return angle + missing / cosine;
    }

    private static int nearest(double angle) {
        return (int) (angle * PER_RADIAN + 0.5);
    }

    private static double angleAt(int index) {
        return (double) index / PER_RADIAN;
    }

    /** The sine or cosine after a small rotation, given its value (height) and derivative (speed) at a table entry. */
    private static double rotated(double height, double heightRest, double speed, double speedRest, double by) {
        double moved = speed * by;
        double sum = height + moved;
        double added = sum - height;
        double lost = (height - (sum - added)) + (moved - added);
        return sum + (lost + residual(height, heightRest, speed, speedRest, by));
    }

    /**
     * The correction that {@link #rotated} adds to the linear approximation: the product's rounding error and all
     * higher-order terms.
     */
    private static double residual(double height, double heightRest, double speed, double speedRest, double by) {
        double square = by * by;
        double cosineLessOne = square * (-1.0 / 2 + square * (1.0 / 24 - square / 720));
        double sineLessAngle = by * square * (-1.0 / 6 + square * (1.0 / 120 - square / 5040));
        return Math.fma(speed, by, -(speed * by))
                + heightRest
                + speedRest * by
                + speed * sineLessAngle
                + height * cosineLessOne;
    }
}
