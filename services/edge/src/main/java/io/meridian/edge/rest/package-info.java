// SPDX-License-Identifier: Apache-2.0
/**
 * The edge's REST port. It serves cacheable reads from the cache, and proxies every other request through a tunnel to
 * an origin's REST server.
 *
 * <p>Start reading at {@link io.meridian.edge.rest.ClientConnection}, then {@link io.meridian.edge.rest.Dispatcher}.
 */
@NullMarked
package io.meridian.edge.rest;

import org.jspecify.annotations.NullMarked;
