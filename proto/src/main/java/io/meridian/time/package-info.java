// SPDX-License-Identifier: Apache-2.0
/** The clock that every component of a node receives; start at {@code NodeClock}. Imports nothing else of Meridian. */
@NullMarked
package io.meridian.time;

import org.jspecify.annotations.NullMarked;
