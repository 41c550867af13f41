// SPDX-License-Identifier: Apache-2.0
/**
 * A compact binary encoding that is derived from the declarations of Java records.
 *
 * <p>Start reading at {@link io.meridian.engine.codec.Codec}.
 */
@NullMarked
package io.meridian.engine.codec;

import org.jspecify.annotations.NullMarked;
