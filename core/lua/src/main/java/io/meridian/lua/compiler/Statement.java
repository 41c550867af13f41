// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.compiler;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement in the syntax tree. */
sealed interface Statement {
    record Block(List<Statement> statements) {}

    record Local(List<Variable> variables, List<Expression> values) implements Statement {}

    record LocalFunction(Variable variable, FunctionTree function) implements Statement {}

    record Assignment(List<Expression> targets, List<Expression> values, int line) implements Statement {}

    record Call(Expression call) implements Statement {}

    record Do(Block block) implements Statement {}

    record While(Expression condition, Block block) implements Statement {}

    /** A repeat loop; its condition can see the block's variables. */
    record Repeat(Block block, Expression condition) implements Statement {}

    record If(List<Clause> clauses, @Nullable Block otherwise) implements Statement {}

    record Clause(Expression condition, Block block) {}

    record NumericFor(
            Variable variable,
            Expression start,
            Expression limit,
            @Nullable Expression step,
            Block block,
            int line) implements Statement {}

    record ForEach(List<Variable> variables, List<Expression> iterator, Block block, int line) implements Statement {}

    record Return(List<Expression> values, int line) implements Statement {}

    record Break() implements Statement {}
}
