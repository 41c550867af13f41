// SPDX-License-Identifier: Apache-2.0

/** Tests of billing and statistics. */
@NullMarked
package io.meridian.control.usage;

import org.jspecify.annotations.NullMarked;
