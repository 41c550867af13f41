// SPDX-License-Identifier: Apache-2.0
/**
 * Short strings packed together with their keys, and the slabs that store them without an object per key (ADR 0091).
 *
 * <p>Start reading at {@link io.meridian.engine.packed.PackedString}.
 */
@NullMarked
package io.meridian.engine.packed;

import org.jspecify.annotations.NullMarked;
