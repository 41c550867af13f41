// SPDX-License-Identifier: Apache-2.0
/**
 * The message queue's service (ADR 0086): QStash's HTTP API, and the dispatcher that delivers messages.
 *
 * <p>The state machine is in the engine. Start reading at {@link io.meridian.queue.QueueApi}.
 */
@NullMarked
package io.meridian.queue;

import org.jspecify.annotations.NullMarked;
