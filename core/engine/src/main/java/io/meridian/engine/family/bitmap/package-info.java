// SPDX-License-Identifier: Apache-2.0
/** Bitmaps: commands that treat a string as a bit array. Bit 0 is the most significant bit of the first byte. */
@NullMarked
package io.meridian.engine.family.bitmap;

import org.jspecify.annotations.NullMarked;
