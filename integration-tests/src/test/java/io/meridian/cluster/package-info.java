// SPDX-License-Identifier: Apache-2.0
/** Fixtures: clusters of real nodes in this process, and small clients for them. */
@NullMarked
package io.meridian.cluster;

import org.jspecify.annotations.NullMarked;
