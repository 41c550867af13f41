// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow.model;

/**
 * A step that waits for an event.
 *
 * @param number orders the waiters of an event
 */
public record Waiter(long number, long run, Step step, Task.Wait awaited) {}
