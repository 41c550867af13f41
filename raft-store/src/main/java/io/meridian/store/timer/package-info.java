// SPDX-License-Identifier: Apache-2.0
/**
 * One coarse timer for all timeouts of tens of milliseconds or more in the process, and thread pools that cost nothing
 * while idle; start at {@code CoarseTimer}.
 */
@NullMarked
package io.meridian.store.timer;

import org.jspecify.annotations.NullMarked;
