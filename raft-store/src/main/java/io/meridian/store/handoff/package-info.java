// SPDX-License-Identifier: Apache-2.0
/**
 * Replaces JRaft's queues between threads with ones that the publishing thread may drain itself, which saves a wake-up
 * (ADR 0093); start at {@code CallerRunsQueue}.
 */
@NullMarked
package io.meridian.store.handoff;

import org.jspecify.annotations.NullMarked;
