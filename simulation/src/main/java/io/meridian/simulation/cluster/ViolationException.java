// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.cluster;

import java.io.PrintWriter;
import java.io.StringWriter;

/** Ends a scenario that has violated an invariant. */
public final class ViolationException extends RuntimeException {
    private final Invariant invariant;

    ViolationException(Invariant invariant, String evidence) {
        super(evidence, null, false, false);
        this.invariant = invariant;
    }

    public Invariant invariant() {
        return invariant;
    }

    public static String stackTraceOf(Throwable thrown) {
        StringWriter text = new StringWriter();
        thrown.printStackTrace(new PrintWriter(text));
        return text.toString();
    }
}
