// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.docs;

import java.util.Locale;

/** Formats the figures of a table. */
public final class Numbers {
    private Numbers() {}

    /** A whole number as it is, and any other with about three digits. */
    public static String format(double value) {
        double size = Math.abs(value);
        String text = String.format(Locale.ROOT, size >= 100 ? "%,.0f" : size >= 10 ? "%.1f" : "%.2f", value);
        return text.contains(".") ? text.replaceFirst("\\.?0+$", "") : text;
    }
}
