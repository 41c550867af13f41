// SPDX-License-Identifier: Apache-2.0
/**
 * Eviction policies, and the per-replica LRU and LFU statistics that they use.
 *
 * <p>The leader picks victims in {@code keyspace.EvictionSample} and writes them to the log, so nothing here is
 * replicated. Start reading at {@link io.meridian.engine.eviction.EvictionPolicy}.
 */
@NullMarked
package io.meridian.engine.eviction;

import org.jspecify.annotations.NullMarked;
