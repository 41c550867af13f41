// SPDX-License-Identifier: Apache-2.0
/**
 * The edge node: a client of a cluster that serves reads from a cache, and passes everything else through.
 *
 * <p>Start at {@link io.meridian.edge.EdgeNode}.
 */
@NullMarked
package io.meridian.edge;

import org.jspecify.annotations.NullMarked;
