// SPDX-License-Identifier: Apache-2.0
/**
 * The stubs of values that are on disk, and the engine's interface to that disk (ADR 0100).
 *
 * <p>Start reading at {@link io.meridian.engine.cold.ColdStorage}.
 */
@NullMarked
package io.meridian.engine.cold;

import org.jspecify.annotations.NullMarked;
