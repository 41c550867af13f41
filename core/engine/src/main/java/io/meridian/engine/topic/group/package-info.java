// SPDX-License-Identifier: Apache-2.0
/**
 * The stored state of consumer groups: their committed offsets, and the records from which the leader builds its group
 * coordinator. Membership itself needs clocks and random ids, so it is decided outside the engine.
 *
 * <p>Start reading at {@link io.meridian.engine.topic.group.CoordinatorOperations}.
 */
@NullMarked
package io.meridian.engine.topic.group;

import org.jspecify.annotations.NullMarked;
