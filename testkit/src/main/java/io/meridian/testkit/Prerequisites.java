// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

import java.util.Optional;
import org.junit.jupiter.api.Assumptions;

/**
 * Decides whether a test that lacks a prerequisite is skipped or fails.
 *
 * <p>With {@code CI=true}, whatever can be installed or built must be present, so that no test drops out unnoticed.
 * Only a missing privilege or kernel feature skips a test there. This class needs JUnit.
 */
public final class Prerequisites {
    private Prerequisites() {}

    /** Reports something that can be installed or built: skips the test, or fails it with {@code CI=true}. */
    public static void missing(String what) {
        leaveOut(what, isSet("CI") || isSet("FAIL_IF_UNSUPPORTED"));
    }

    /** Returns the value, or reports it as {@link #missing}. */
    public static <T> T found(Optional<T> value, String what) {
        if (value.isEmpty()) {
            missing(what);
        }
        return value.orElseThrow();
    }

    /** Reports a missing privilege or kernel feature: skips the test, unless {@code FAIL_IF_UNSUPPORTED=true}. */
    public static void unsupported(String what) {
        leaveOut(what, isSet("FAIL_IF_UNSUPPORTED"));
    }

    private static boolean isSet(String variable) {
        return "true".equals(System.getenv(variable));
    }

    private static void leaveOut(String what, boolean isRequired) {
        String text = "LEFT OUT: " + what;
        if (isRequired) {
            throw new AssertionError(text);
        }
        System.err.println(text);
        Assumptions.abort(text);
    }
}
