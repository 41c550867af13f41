// SPDX-License-Identifier: Apache-2.0
/** The message queue. Start reading at {@link io.meridian.queue.QueueFixture}. */
@NullMarked
package io.meridian.queue;

import org.jspecify.annotations.NullMarked;
