// SPDX-License-Identifier: Apache-2.0
/** The choices of operators that the rebalancer must not undo. Start at {@link io.meridian.metadata.pin.Pins}. */
@NullMarked
package io.meridian.metadata.pin;

import org.jspecify.annotations.NullMarked;
