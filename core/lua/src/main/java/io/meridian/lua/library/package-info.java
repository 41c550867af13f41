// SPDX-License-Identifier: Apache-2.0
/**
 * The Lua standard libraries and Redis' additions. Start with {@link io.meridian.lua.library.Libraries} and
 * {@link io.meridian.lua.library.BasicLibrary}.
 */
@NullMarked
package io.meridian.lua.library;

import org.jspecify.annotations.NullMarked;
