// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.compiler;

import io.meridian.lua.runtime.LuaString;
import java.util.ArrayList;
import java.util.List;

/** The local variables that are visible at the parser's position. */
final class Scope {
    static final LuaString ARG = LuaString.of("arg");
    private static final int LOCALS_MAX = 200;
    /** The maximum number of variable comparisons for resolving all names in a script: a few hundred milliseconds. */
    private static final int COMPARISONS_MAX = 20_000_000;

    private final Lexer lexer;
    private final List<Variable> visible = new ArrayList<>();
    private FunctionTree function = new FunctionTree(null, 0);
    private int comparisons;

    Scope(Lexer lexer) {
        this.lexer = lexer;
        function.isVararg = true;
    }

    FunctionTree function() {
        return function;
    }

    FunctionTree enterFunction(int line) {
        function = new FunctionTree(function, line);
        return function;
    }

    void leaveFunction() {
        while (!visible.isEmpty() && visible.getLast().owner == function) {
            visible.removeLast();
        }
        if (function.outer != null) {
            function = function.outer;
        }
    }

    /** Opens a block. Pass the result to {@link #leaveBlock}. */
    int enterBlock() {
        return visible.size();
    }

    void leaveBlock(int entered) {
        while (visible.size() > entered) {
            visible.removeLast();
        }
    }

    Variable declare(LuaString name) {
        Variable variable = new Variable(name, function);
        declare(variable);
        return variable;
    }

    /**
     * Brings an existing variable into scope. This is a separate step because the initializer in {@code local x = x}
     * must not see the new variable.
     */
    void declare(Variable variable) {
        int first = visible.size() - LOCALS_MAX;
        if (first >= 0 && visible.get(first).owner == function) {
            throw lexer.error(function.title() + " has more than " + LOCALS_MAX + " local variables");
        }
        visible.add(variable);
    }

    Expression find(LuaString name, int line) {
        for (int at = visible.size() - 1; at >= 0; at--) {
            Variable variable = visible.get(at);
            if (++comparisons > COMPARISONS_MAX) {
                throw lexer.error("the script has too many names of too many local variables");
            }
            if (variable.name.equals(name)) {
                variable.isCaptured |= variable.owner != function;
                return new Expression.Local(variable, line);
            }
        }
        return new Expression.Global(name, line);
    }
}
