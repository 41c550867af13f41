// SPDX-License-Identifier: Apache-2.0
/**
 * Turns the destination, headers and body of a request into a publication, for every endpoint that takes a message.
 *
 * <p>Start reading at {@link io.meridian.queue.options.PublishRequest}.
 */
@NullMarked
package io.meridian.queue.options;

import org.jspecify.annotations.NullMarked;
