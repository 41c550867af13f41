// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

/** A callable value: a {@link Closure} written in Lua, or a {@link HostFunction} written in Java. */
public abstract sealed class LuaFunction permits Closure, HostFunction {}
