// SPDX-License-Identifier: Apache-2.0
/**
 * Connections from an edge to its origins: dialing, TLS, health probes and failover.
 *
 * <p>Start at {@link io.meridian.edge.origin.Origins}.
 */
@NullMarked
package io.meridian.edge.origin;

import org.jspecify.annotations.NullMarked;
