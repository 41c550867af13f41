// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.fuzz;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The methods that Jazzer calls, in the process that {@link JazzerTest} starts. */
public final class JazzerEntry {
    private static @Nullable Target target;

    private JazzerEntry() {}

    /** Opens the target that the first argument names. */
    public static void fuzzerInitialize(String[] arguments) {
        target = Target.named(arguments[0]);
    }

    public static void fuzzerTestOneInput(byte[] input) {
        var _ = Objects.requireNonNull(target).run(input);
    }
}
