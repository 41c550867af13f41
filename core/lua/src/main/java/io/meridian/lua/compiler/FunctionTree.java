// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.compiler;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The syntax tree of a function. */
final class FunctionTree {
    final @Nullable FunctionTree outer;
    /** The line on which the function starts; 0 for the main chunk. */
    final int line;

    final List<Variable> parameters = new ArrayList<>();
    boolean isVararg;
    boolean usesVarargs;
    /** The Lua 5.0 table {@code arg}, which a vararg function still gets if it never uses {@code ...}. */
    @Nullable
    Variable argVariable;

    Statement.Block body = new Statement.Block(List.of());
    int lastLine;

    FunctionTree(@Nullable FunctionTree outer, int line) {
        this.outer = outer;
        this.line = line;
    }

    /** The function's description in error messages. */
    String title() {
        return line == 0 ? "main function" : "function at line " + line;
    }
}
