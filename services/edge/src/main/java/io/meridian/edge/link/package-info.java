// SPDX-License-Identifier: Apache-2.0
/**
 * Cache links: for each credential, a connection to an origin that carries reads, invalidations and progress.
 *
 * <p>Start at {@link io.meridian.edge.link.Link}.
 */
@NullMarked
package io.meridian.edge.link;

import org.jspecify.annotations.NullMarked;
