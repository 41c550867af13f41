// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import java.util.function.BooleanSupplier;

/** Fails writes of the control plane at random, which reaches the error path of each step of an operation. */
public final class FailingCalls {
    private BooleanSupplier fails = () -> false;

    /** Asks this before and after each write, on the writer's thread, which it may hold up. */
    public void failWhen(BooleanSupplier condition) {
        fails = condition;
    }

    /** Throws the error now and then, although it may be a checked one. */
    @SuppressWarnings("unchecked")
    <E extends Exception> void mayThrow(Exception error) throws E {
        if (fails.getAsBoolean()) {
            throw (E) error;
        }
    }
}
