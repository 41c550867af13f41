// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.compiler;

import io.meridian.lua.runtime.LuaString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An expression in the syntax tree. Its line is the one reported in errors. */
sealed interface Expression {
    record Constant(@Nullable Object value) implements Expression {}

    record Varargs(int line) implements Expression {}

    record Function(FunctionTree function) implements Expression {}

    /** A local variable of this function or of an enclosing one. */
    record Local(Variable variable, int line) implements Expression {}

    record Global(LuaString name, int line) implements Expression {}

    record Index(Expression container, Expression key, int line) implements Expression {}

    record Call(Expression function, List<Expression> arguments, int line) implements Expression {}

    record MethodCall(Expression object, LuaString name, List<Expression> arguments, int line) implements Expression {}

    /** A parenthesized expression, which truncates a call's results to one value. */
    record Parenthesized(Expression inner) implements Expression {}

    /** A binary {@code + - * / %} or {@code ^}. */
    record Arithmetic(Token operator, Expression left, Expression right, int line) implements Expression {}

    /** {@code a .. b .. c}, which is right-associative. */
    record Concat(List<Expression> parts, int line) implements Expression {}

    record Comparison(Token operator, Expression left, Expression right, int line) implements Expression {}

    /** A chain {@code a and b and c}, or the same with {@code or}. */
    record Logic(boolean isAnd, List<Expression> parts) implements Expression {}

    record Not(Expression operand) implements Expression {}

    record Minus(Expression operand, int line) implements Expression {}

    record Length(Expression operand, int line) implements Expression {}

    record Table(List<Field> fields, int line) implements Expression {}

    /**
     * A field of a table constructor.
     *
     * @param key {@code null} for a positional field
     */
    record Field(@Nullable Expression key, Expression value) {}

    /** Whether the expression can yield any number of values. */
    default boolean isMultiple() {
        return this instanceof Call || this instanceof MethodCall || this instanceof Varargs;
    }
}
