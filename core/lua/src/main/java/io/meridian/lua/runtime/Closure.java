// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

/** A function written in Lua, together with its upvalues. */
public final class Closure extends LuaFunction {
    final Prototype prototype;
    final Upvalue[] upvalues;

    Closure(Prototype prototype, Upvalue[] upvalues) {
        this.prototype = prototype;
        this.upvalues = upvalues;
    }
}
