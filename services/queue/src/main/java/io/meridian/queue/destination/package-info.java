// SPDX-License-Identifier: Apache-2.0
/**
 * Decides which addresses a database's queue may connect to, and resolves host names.
 *
 * <p>Start reading at {@link io.meridian.queue.destination.DestinationRules}.
 */
@NullMarked
package io.meridian.queue.destination;

import org.jspecify.annotations.NullMarked;
