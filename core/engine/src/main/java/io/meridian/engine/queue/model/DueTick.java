// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

/**
 * A schedule's tick that is due. The dispatcher computes the one after it.
 *
 * @param handedMillis when it was handed out. If that is before it is due, the clock has been set back, and the
 *     dispatcher computes the first tick from then on instead
 */
public record DueTick(String schedule, long revision, String cron, long dueMillis, long handedMillis) {}
