// SPDX-License-Identifier: Apache-2.0
/**
 * The replicated state machine of the message queue (ADR 0086), in each database's hidden keyspace.
 *
 * <pre>
 * Publisher --&gt; QUEUED -----&gt; DELAYED -----&gt; READY --&gt; ACTIVE --&gt; DELIVERED, FAILED, CANCELED
 *               FifoQueues    QueueAlarms    Lanes     Leases     Retention, DeadLetters
 *                                ^----------- retry ------'
 * </pre>
 *
 * <p>Start reading at {@link io.meridian.engine.queue.Messages} and {@link io.meridian.engine.queue.Sync}.
 */
@NullMarked
package io.meridian.engine.queue;

import org.jspecify.annotations.NullMarked;
