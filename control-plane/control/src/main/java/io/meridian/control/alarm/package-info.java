// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the databases that have time-driven work in the groups that this node leads, without polling idle ones.
 *
 * <p>Start reading at {@link io.meridian.control.alarm.AlarmWatch}.
 */
@NullMarked
package io.meridian.control.alarm;

import org.jspecify.annotations.NullMarked;
