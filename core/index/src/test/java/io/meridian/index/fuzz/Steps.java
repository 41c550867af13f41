// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.fuzz;

/** The count to which the code that {@link StepAgent} has changed adds. It is on the boot class path, for the JDK. */
public final class Steps {
    private static long count;
    private static long max = Long.MAX_VALUE;

    private Steps() {}

    public static void step() {
        if (++count > max) {
            max = Long.MAX_VALUE;
            throw new AssertionError("too many steps");
        }
    }

    /** The steps of an action, during which no other thread may work. Throws as soon as they exceed a limit. */
    public static long during(long limit, Runnable action) {
        count = 0;
        max = limit;
        try {
            action.run();
            return count;
        } finally {
            max = Long.MAX_VALUE;
        }
    }
}
