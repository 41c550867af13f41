// SPDX-License-Identifier: Apache-2.0
/**
 * The operations that list, cancel and retry messages, dead letters and the log's events.
 *
 * <p>A search only reads, a bounded slice at a time. A bulk change passes the ids that a search has found to a write,
 * so a filter that matches little adds little to the Raft log. Start reading at
 * {@link io.meridian.engine.queue.inspect.Filter}.
 */
@NullMarked
package io.meridian.engine.queue.inspect;

import org.jspecify.annotations.NullMarked;
