// SPDX-License-Identifier: Apache-2.0
/**
 * A session's read guarantees: its consistency level, its minimum index per group, its read indexes, WAIT and
 * MERIDIAN SYNC.
 *
 * <p>Start at {@link io.meridian.router.consistency.ReadConsistency}.
 */
@NullMarked
package io.meridian.router.consistency;

import org.jspecify.annotations.NullMarked;
