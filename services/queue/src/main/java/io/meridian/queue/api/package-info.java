// SPDX-License-Identifier: Apache-2.0
/**
 * What all endpoints of the queue share: their declaration, and the call that they handle.
 *
 * <p>Start reading at {@link io.meridian.queue.api.QueueEndpoint}.
 */
@NullMarked
package io.meridian.queue.api;

import org.jspecify.annotations.NullMarked;
