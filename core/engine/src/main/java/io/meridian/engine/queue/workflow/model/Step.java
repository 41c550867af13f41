// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow.model;

/**
 * A step as the SDK names it.
 *
 * @param id from 1, in the order in which the workflow's function reaches its steps; 0 for the payload
 * @param concurrent how many steps run in parallel with it, itself included
 */
public record Step(int id, String name, String type, int concurrent) {
    public static final Step INITIAL = new Step(0, "init", "Initial", 1);
}
