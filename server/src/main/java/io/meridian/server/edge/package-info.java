// SPDX-License-Identifier: Apache-2.0
/**
 * Runs an edge node: its configuration, certificates, metrics and admin port.
 *
 * <p>Start at {@link io.meridian.server.edge.EdgeServer}.
 */
@NullMarked
package io.meridian.server.edge;

import org.jspecify.annotations.NullMarked;
