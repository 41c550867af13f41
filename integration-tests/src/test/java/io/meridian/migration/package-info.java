// SPDX-License-Identifier: Apache-2.0
/** Import from Redis, and export to it. */
@NullMarked
package io.meridian.migration;

import org.jspecify.annotations.NullMarked;
