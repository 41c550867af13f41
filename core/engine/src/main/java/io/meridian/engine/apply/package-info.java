// SPDX-License-Identifier: Apache-2.0
/**
 * The state machine: applies log entries to a group's data, and saves and loads snapshots.
 *
 * <p>No other package changes a keyspace. Start reading at {@link io.meridian.engine.apply.GroupState}.
 */
@NullMarked
package io.meridian.engine.apply;

import org.jspecify.annotations.NullMarked;
