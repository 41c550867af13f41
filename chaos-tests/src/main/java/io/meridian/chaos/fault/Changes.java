// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import io.meridian.chaos.check.Verdict;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** An operator who gives one order after the other, whatever faults strike meanwhile. */
public interface Changes {
    /** The name of the verdict of {@link #finish}. */
    String name();

    /** The roles that faults go by. */
    Roles roles();

    /** The faults that may strike meanwhile: those of the usual ones that fit, and any of its own. */
    List<Fault> faults(List<Fault> usual);

    /** Begins, on a thread of its own. */
    void start(Consumer<String> log);

    /** Waits until the last order has ended, and tells whether all have ended as they should; all is healed. */
    Verdict finish();

    /** The checks that need a cluster to which nobody writes any more, by their names. */
    default Map<String, Verdict> checkAtRest() {
        return Map.of();
    }
}
