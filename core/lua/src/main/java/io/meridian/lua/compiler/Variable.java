// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.compiler;

import io.meridian.lua.runtime.LuaString;

/** A local variable or parameter. */
final class Variable {
    final LuaString name;
    final FunctionTree owner;
    /** Whether a nested function captures this variable, which then becomes an upvalue. */
    boolean isCaptured;
    /** The register that holds the variable while it is in scope. */
    int register;

    Variable(LuaString name, FunctionTree owner) {
        this.name = name;
        this.owner = owner;
    }
}
