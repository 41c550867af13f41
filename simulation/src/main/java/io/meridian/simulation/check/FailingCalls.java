// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.control.common.ControlException;
import java.util.function.BooleanSupplier;

/** Fails writes of the control plane at random, which reaches the error path of each step of an operation. */
public final class FailingCalls {
    private BooleanSupplier fails = () -> false;
    private int failures;

    /** Asks this before and after each write. */
    public void failWhen(BooleanSupplier condition) {
        fails = condition;
    }

    public int failures() {
        return failures;
    }

    void mayFail(ControlException.Kind kind) {
        if (fails.getAsBoolean()) {
            failures++;
            throw kind.error("the simulator fails this call");
        }
    }
}
