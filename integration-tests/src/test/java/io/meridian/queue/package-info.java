// SPDX-License-Identifier: Apache-2.0
/**
 * End-to-end tests of the message queue.
 *
 * <p>Start reading at {@link io.meridian.queue.QueueFixture}.
 */
@NullMarked
package io.meridian.queue;

import org.jspecify.annotations.NullMarked;
