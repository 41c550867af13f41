// SPDX-License-Identifier: Apache-2.0
/**
 * Schedules: messages that are published again and again, exactly once for each tick.
 *
 * <p>The engine has no time zone data, so it stores only the time of the next tick. When that is due, the dispatcher
 * gets a {@link io.meridian.engine.queue.model.DueTick}, computes the tick after it, and sends
 * {@link io.meridian.engine.queue.schedule.FireTicks}. Start reading there.
 */
@NullMarked
package io.meridian.engine.queue.schedule;

import org.jspecify.annotations.NullMarked;
