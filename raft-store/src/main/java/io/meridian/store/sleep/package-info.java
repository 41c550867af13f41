// SPDX-License-Identifier: Apache-2.0
/**
 * Scale to zero: idle databases leave memory for files on each replica, and wake at their next command (ADR 0078).
 *
 * <p>Start at {@code ReplicaSleep}. {@code SleepScheduler} has what the replicas of a node share.
 */
@NullMarked
package io.meridian.store.sleep;

import org.jspecify.annotations.NullMarked;
