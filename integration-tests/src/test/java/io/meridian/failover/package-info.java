// SPDX-License-Identifier: Apache-2.0
/** The loss of a region: failovers, and the replay of lost writes. */
@NullMarked
package io.meridian.failover;

import org.jspecify.annotations.NullMarked;
