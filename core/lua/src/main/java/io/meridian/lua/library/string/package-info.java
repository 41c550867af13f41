// SPDX-License-Identifier: Apache-2.0
/** The {@code string} library, with Lua 5.1 patterns. */
@NullMarked
package io.meridian.lua.library.string;

import org.jspecify.annotations.NullMarked;
