// SPDX-License-Identifier: Apache-2.0
/**
 * Replaces JRaft's queues between threads with ones that the publishing thread may drain itself, which saves a wake-up
 * (ADR 0093); start at {@code CallerRunsQueue}.
 *
 * <p>On a follower, {@code InlineSyncs} decides whether a request may be synced on its loop, {@code DedicatedLoops}
 * carries that decision through JRaft, and {@code WakingLog} then drains the log's queue on that loop.
 */
@NullMarked
package io.meridian.store.handoff;

import org.jspecify.annotations.NullMarked;
