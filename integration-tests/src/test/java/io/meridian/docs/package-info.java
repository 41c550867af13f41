// SPDX-License-Identifier: Apache-2.0

/** Tests of a mover's decisions. */
@NullMarked
package io.meridian.control.move;

import org.jspecify.annotations.NullMarked;
