// SPDX-License-Identifier: Apache-2.0
/** Number formatting and parsing that match the Linux C library digit for digit. */
@NullMarked
package io.meridian.lua.text;

import org.jspecify.annotations.NullMarked;
