// SPDX-License-Identifier: Apache-2.0
/**
 * The read-only view of the cluster for operators. Start at {@link io.meridian.management.cluster.ClusterEndpoints};
 * each other class is the result of one route.
 */
@NullMarked
package io.meridian.management.cluster;

import org.jspecify.annotations.NullMarked;
