// SPDX-License-Identifier: Apache-2.0
/**
 * The endpoints for messages, dead letters and the log, and the parsing of their filters.
 *
 * <p>Start reading at {@link io.meridian.queue.inspect.MessageEndpoints}.
 */
@NullMarked
package io.meridian.queue.inspect;

import org.jspecify.annotations.NullMarked;
