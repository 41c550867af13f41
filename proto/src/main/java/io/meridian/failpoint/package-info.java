// SPDX-License-Identifier: Apache-2.0
/** Named places at which a test can inject a fault into one node; start at {@code Failpoints}. */
@NullMarked
package io.meridian.failpoint;

import org.jspecify.annotations.NullMarked;
