// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the threads of all simulated processes on one real thread, in virtual time.
 *
 * <p>Start reading at {@link io.meridian.simulation.runtime.Scheduler}.
 */
@NullMarked
package io.meridian.simulation.runtime;

import org.jspecify.annotations.NullMarked;
