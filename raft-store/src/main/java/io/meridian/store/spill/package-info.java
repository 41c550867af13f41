// SPDX-License-Identifier: Apache-2.0
/**
 * Decides when the values of a running node go cold, and caches those that clients read (ADR 0100).
 *
 * <p>Start reading at {@link io.meridian.store.spill.SpillScheduler}.
 */
@NullMarked
package io.meridian.store.spill;

import org.jspecify.annotations.NullMarked;
