// SPDX-License-Identifier: Apache-2.0
/**
 * The HTTP client that delivers messages: it signs a request, sends it to an allowed address, and judges the response.
 *
 * <p>Start reading at {@link io.meridian.queue.send.Sender}, and then {@link io.meridian.queue.send.Exchange}.
 */
@NullMarked
package io.meridian.queue.send;

import org.jspecify.annotations.NullMarked;
