// SPDX-License-Identifier: Apache-2.0
/** Sparse arrays, as in Redis 8.8: strings at unsigned 64-bit indexes. Start with {@code ArrayValue}. */
@NullMarked
package io.meridian.engine.family.array;

import org.jspecify.annotations.NullMarked;
