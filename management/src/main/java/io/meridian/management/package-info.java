// SPDX-License-Identifier: Apache-2.0
/** The management API, which is compatible with Upstash's. */
@NullMarked
package io.meridian.management;

import org.jspecify.annotations.NullMarked;
