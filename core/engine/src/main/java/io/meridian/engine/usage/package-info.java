// SPDX-License-Identifier: Apache-2.0
/**
 * Meters how much each database stores over time (ADR 0083), and what its queue does. Start at
 * {@link io.meridian.engine.usage.StorageLedger}.
 */
@NullMarked
package io.meridian.engine.usage;

import org.jspecify.annotations.NullMarked;
