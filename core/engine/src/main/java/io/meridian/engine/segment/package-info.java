// SPDX-License-Identifier: Apache-2.0
/**
 * The files that hold the records of topics, as the engine knows them. The replicated state names each file and its
 * length; the store writes the bytes (ADR 0087).
 *
 * <p>Start reading at {@link io.meridian.engine.segment.Segment}.
 */
@NullMarked
package io.meridian.engine.segment;

import org.jspecify.annotations.NullMarked;
