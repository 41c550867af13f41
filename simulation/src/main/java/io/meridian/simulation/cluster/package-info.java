// SPDX-License-Identifier: Apache-2.0
/**
 * The machines of a scenario, each running an unchanged node, and the timeline of what happens on them.
 *
 * <p>Start reading at {@link io.meridian.simulation.cluster.Cluster}.
 */
@NullMarked
package io.meridian.simulation.cluster;

import org.jspecify.annotations.NullMarked;
