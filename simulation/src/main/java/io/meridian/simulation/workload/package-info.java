// SPDX-License-Identifier: Apache-2.0
/**
 * The clients that write unique values to keys, topics and the queue, and read them back.
 *
 * <p>Start reading at {@link io.meridian.simulation.workload.Workload}.
 */
@NullMarked
package io.meridian.simulation.workload;

import org.jspecify.annotations.NullMarked;
