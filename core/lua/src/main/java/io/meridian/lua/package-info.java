// SPDX-License-Identifier: Apache-2.0
/**
 * A deterministic Lua 5.1 for replicated scripts: every replica runs the same instructions, gets the same results, and
 * hits a limit at the same point.
 *
 * <p>Each package imports only those before it: {@code text} (C's number formats), {@code runtime} (values and the
 * interpreter), {@code compiler}, {@code library}. Start with {@link io.meridian.lua.runtime.Lua}.
 */
@NullMarked
package io.meridian.lua;

import org.jspecify.annotations.NullMarked;
