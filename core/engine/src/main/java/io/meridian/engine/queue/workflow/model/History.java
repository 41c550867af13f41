// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow.model;

/**
 * Owns a run's entries, steps and kept events. A resumed run continues the history of the failed one, so resuming
 * copies nothing. The failed run still shows the entries that it had at its end.
 *
 * @param run the latest run that uses it
 * @param users how many runs use it
 * @param stepBytes the size of its {@link StepRecord}s
 */
public record History(long run, int users, long stepBytes) {}
