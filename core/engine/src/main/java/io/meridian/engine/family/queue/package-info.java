// SPDX-License-Identifier: Apache-2.0
/**
 * The queue's commands for clients, the internal ones that carry its operations, and the list of those operations.
 *
 * <p>Start reading at {@link io.meridian.engine.family.queue.QueueCommands}.
 */
@NullMarked
package io.meridian.engine.family.queue;

import org.jspecify.annotations.NullMarked;
