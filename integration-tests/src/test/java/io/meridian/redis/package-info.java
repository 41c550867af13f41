// SPDX-License-Identifier: Apache-2.0
/** Third-party Redis clients and tools. */
@NullMarked
package io.meridian.redis;

import org.jspecify.annotations.NullMarked;
