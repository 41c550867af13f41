// SPDX-License-Identifier: Apache-2.0
/**
 * The operations that configure a queue: its FIFO queues, flow-control keys and URL groups, and its pause.
 *
 * <p>Start reading at {@link io.meridian.engine.queue.manage.FifoQueueOperations}.
 */
@NullMarked
package io.meridian.engine.queue.manage;

import org.jspecify.annotations.NullMarked;
