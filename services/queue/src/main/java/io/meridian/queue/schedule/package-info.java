// SPDX-License-Identifier: Apache-2.0
/**
 * The endpoints of schedules, cron expressions, and the dispatcher's part in firing a schedule's tick.
 *
 * <p>Start reading at {@link io.meridian.queue.schedule.Cron}.
 */
@NullMarked
package io.meridian.queue.schedule;

import org.jspecify.annotations.NullMarked;
