// SPDX-License-Identifier: Apache-2.0
/** Sorted sets: the value type and the commands. */
@NullMarked
package io.meridian.engine.family.zset;

import org.jspecify.annotations.NullMarked;
