// SPDX-License-Identifier: Apache-2.0
/**
 * Serves the queue's endpoints: credentials, rights, limits, errors and the audit log.
 *
 * <p>Start reading at {@link io.meridian.queue.gateway.QueueGateway}.
 */
@NullMarked
package io.meridian.queue.gateway;

import org.jspecify.annotations.NullMarked;
