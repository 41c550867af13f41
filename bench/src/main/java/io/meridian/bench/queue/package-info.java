// SPDX-License-Identifier: Apache-2.0
/**
 * Benchmarks the queue beside BullMQ on Redis ({@code bench queue}). The producers and BullMQ's worker are the Node.js
 * scripts in {@code src/main/js}. Start reading at {@link io.meridian.bench.queue.QueueCommand}.
 */
@NullMarked
package io.meridian.bench.queue;

import org.jspecify.annotations.NullMarked;
