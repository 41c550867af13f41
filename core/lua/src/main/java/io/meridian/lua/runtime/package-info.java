// SPDX-License-Identifier: Apache-2.0
/**
 * Lua values, the instruction set, the interpreter, and the instruction and memory budget of a run.
 *
 * <p>Start with {@link io.meridian.lua.runtime.Lua}. Values are plain objects: {@code null} for nil, {@code Boolean},
 * {@code Double}, {@code LuaString}, {@code LuaTable}, {@code LuaFunction}, {@code LuaUserdata} and {@code Coroutine}.
 * No other class is a Lua value.
 */
@NullMarked
package io.meridian.lua.runtime;

import org.jspecify.annotations.NullMarked;
