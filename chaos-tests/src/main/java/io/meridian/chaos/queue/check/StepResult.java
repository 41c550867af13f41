// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import java.util.List;

/**
 * A value of a workflow's step, as the workflow's function saw it. Each execution of a step returns a new value.
 *
 * @param isExecution whether the step's code has just produced the value; otherwise the SDK has replayed it
 */
public record StepResult(String run, String step, String value, boolean isExecution, long millis) {
    /** The steps of every run that have a result. */
    public static final List<String> STEPS = List.of("first", "left", "right", "last");
}
