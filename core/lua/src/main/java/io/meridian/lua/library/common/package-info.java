// SPDX-License-Identifier: Apache-2.0
/**
 * Code shared by the libraries: registering functions, C's numeric casts, and a byte buffer charged to the script's
 * budget.
 */
@NullMarked
package io.meridian.lua.library.common;

import org.jspecify.annotations.NullMarked;
