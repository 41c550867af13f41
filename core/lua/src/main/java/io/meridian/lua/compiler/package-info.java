// SPDX-License-Identifier: Apache-2.0
/**
 * The Lua 5.1 compiler: lexer, parser, syntax tree, and code generation for the register-based interpreter.
 *
 * <p>Start with {@link io.meridian.lua.compiler.LuaCompiler}.
 */
@NullMarked
package io.meridian.lua.compiler;

import org.jspecify.annotations.NullMarked;
