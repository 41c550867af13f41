// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.docs;

/** How a figure must relate to its limit. */
public enum Relation {
    BELOW("<"),
    AT_MOST("≤"),
    AT_LEAST("≥");

    private final String sign;

    Relation(String sign) {
        this.sign = sign;
    }

    public String sign() {
        return sign;
    }

    public boolean holds(double value, double limit) {
        return switch (this) {
            case BELOW -> value < limit;
            case AT_MOST -> value <= limit;
            case AT_LEAST -> value >= limit;
        };
    }
}
