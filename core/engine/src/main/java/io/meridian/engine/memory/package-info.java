// SPDX-License-Identifier: Apache-2.0
/**
 * Memory accounting for {@code maxmemory}: how much a group's data takes, and how much each log entry may add.
 *
 * <p>Start reading at {@link io.meridian.engine.memory.EntryBudget}.
 */
@NullMarked
package io.meridian.engine.memory;

import org.jspecify.annotations.NullMarked;
