// SPDX-License-Identifier: Apache-2.0
/**
 * Real files whose writes yield to other threads, whose syncs are simulated, and whose unsynced bytes a power loss
 * undoes.
 *
 * <p>Start reading at {@link io.meridian.simulation.disk.Disk}.
 */
@NullMarked
package io.meridian.simulation.disk;

import org.jspecify.annotations.NullMarked;
