// SPDX-License-Identifier: Apache-2.0

/**
 * The clients, the receiver and the operator of a run that tests a database's message queue.
 *
 * <p>Start with {@link io.meridian.chaos.queue.QueueWorkload}. The checks are in {@code queue.check}.
 */
@NullMarked
package io.meridian.chaos.queue;

import org.jspecify.annotations.NullMarked;
