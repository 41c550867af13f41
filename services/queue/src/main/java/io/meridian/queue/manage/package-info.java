// SPDX-License-Identifier: Apache-2.0
/**
 * The endpoints that configure a queue: FIFO queues, flow control, URL groups, and its pause.
 *
 * <p>Start reading at {@link io.meridian.queue.manage.ManageEndpoints}.
 */
@NullMarked
package io.meridian.queue.manage;

import org.jspecify.annotations.NullMarked;
