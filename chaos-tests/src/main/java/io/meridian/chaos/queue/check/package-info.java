// SPDX-License-Identifier: Apache-2.0

/**
 * The history of a run with a message queue, and its checks, which are pure functions.
 *
 * <p>Start with {@link io.meridian.chaos.queue.check.QueueChecks}.
 */
@NullMarked
package io.meridian.chaos.queue.check;

import org.jspecify.annotations.NullMarked;
