// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.compiler;

import io.meridian.lua.runtime.Instruction;
import io.meridian.lua.runtime.Instruction.Name;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.Op;
import io.meridian.lua.runtime.Prototype;
import java.util.ArrayList;
import java.util.List;

/** Generates instructions for statements. */
final class StatementGenerator {
    /** The name of a loop's iterator, which Lua shows only in bad-argument errors. */
    private static final Name GENERATOR = new Name("", LuaString.of("(for generator)"));

    private static final int LOOP_REGISTERS = 3;

    private final FunctionBuilder code;
    private final ExpressionGenerator expressions;
    /** The pending jumps out of the innermost loop. */
    private List<Instruction> breaks = new ArrayList<>();

    private StatementGenerator(FunctionBuilder code, int depth) {
        this.code = code;
        this.expressions = new ExpressionGenerator(code, depth);
    }

    /** Compiles a whole script. */
    static Prototype compile(FunctionTree main, String chunk) {
        return new StatementGenerator(new FunctionBuilder(main, chunk, null), 0).function();
    }

    /** @param depth the expression nesting depth at which the function is defined */
    static Prototype compile(FunctionTree tree, FunctionBuilder outer, int depth) {
        return new StatementGenerator(new FunctionBuilder(tree, outer.chunk, outer), depth).function();
    }

    private Prototype function() {
        FunctionTree tree = code.tree;
        tree.parameters.forEach(parameter -> declare(parameter, code.reserve(1)));
        if (tree.argVariable != null) {
            declare(tree.argVariable, code.reserve(1));
        }
        block(tree.body);
        code.emit(Op.RETURN, 0, 0, 0, tree.lastLine);
        return code.finish();
    }

    private void declare(Variable variable, int register) {
        variable.register = register;
        if (variable.isCaptured) {
            code.emit(Op.SHARE, register, 0, 0, 0);
        }
    }

    private void block(Statement.Block block) {
        int free = code.free();
        block.statements().forEach(this::statement);
        code.release(free);
    }

    private void statement(Statement statement) {
        int free = code.free();
        switch (statement) {
            case Statement.Local(List<Variable> variables, List<Expression> values) -> {
                expressions.pushExactly(values, variables.size());
                for (int at = 0; at < variables.size(); at++) {
                    declare(variables.get(at), free + at);
                }
                return;
            }
            case Statement.LocalFunction(Variable variable, FunctionTree function) -> {
                int register = code.reserve(1);
                if (variable.isCaptured) {
                    code.emit(Op.LOAD_NILS, register, register, 0, 0);
                }
                declare(variable, register);
                set(new Expression.Local(variable, function.line), new Expression.Function(function), function.line);
                return;
            }
            case Statement.Assignment assignment -> assign(assignment);
            case Statement.Call(Expression call) -> expressions.call(call, 0, Op.CALL);
            case Statement.Do(Statement.Block block) -> block(block);
            case Statement.While(Expression condition, Statement.Block block) -> {
                int start = code.here();
                List<Instruction> exits = new ArrayList<>();
                expressions.jumps(condition, false, exits);
                loop(start, exits, () -> block(block));
            }
            case Statement.Repeat(Statement.Block block, Expression condition) ->
                loop(code.here(), new ArrayList<>(), () -> {
                    // Not compiled as a block, because the condition uses its variables.
                    block.statements().forEach(this::statement);
                    expressions.jumps(condition, true, breaks);
                });
            case Statement.If(List<Statement.Clause> clauses, Statement.Block otherwise) -> {
                List<Instruction> ends = new ArrayList<>();
                for (int at = 0; at < clauses.size(); at++) {
                    Statement.Clause clause = clauses.get(at);
                    List<Instruction> others = new ArrayList<>();
                    expressions.jumps(clause.condition(), false, others);
                    block(clause.block());
                    if (otherwise != null || at < clauses.size() - 1) {
                        ends.add(code.emit(Op.JUMP, 0, 0, 0, 0));
                    }
                    code.patchToHere(others);
                }
                if (otherwise != null) {
                    block(otherwise);
                }
                code.patchToHere(ends);
            }
            case Statement.NumericFor count -> numericFor(count);
            case Statement.ForEach each -> forEach(each);
            case Statement.Return(List<Expression> values, int line) -> returnValues(values, line);
            case Statement.Break _ -> breaks.add(code.emit(Op.JUMP, 0, 0, 0, 0));
        }
        code.release(free);
    }

    /** Compiles a loop body, the jump back to its start, and its exits. */
    private void loop(int start, List<Instruction> exits, Runnable body) {
        List<Instruction> outer = breaks;
        breaks = exits;
        body.run();
        code.emit(Op.LOOP, code.here() - start + 1, 0, start, 0);
        code.patchToHere(exits);
        breaks = outer;
    }

    private void numericFor(Statement.NumericFor count) {
        int line = count.line();
        int base = expressions.push(count.start());
        expressions.push(count.limit());
        expressions.push(count.step() == null ? new Expression.Constant(1.0) : count.step());
        Instruction begin = code.emit(Op.FOR_PREPARE, base, 0, 0, line);
        int start = code.here();
        List<Instruction> outer = breaks;
        breaks = new ArrayList<>(List.of(begin));
        declare(count.variable(), code.reserve(1));
        block(count.block());
        code.emit(Op.FOR_LOOP, base, code.here() - start + 1, start, line);
        code.patchToHere(breaks);
        breaks = outer;
    }

    private void forEach(Statement.ForEach each) {
        int line = each.line();
        int base = code.free();
        expressions.pushExactly(each.iterator(), LOOP_REGISTERS);
        int variables = each.variables().size();
        // The iterator is called in the loop variables' registers, with two arguments.
        int first = code.reserve(Math.max(variables, LOOP_REGISTERS));
        int start = code.here();
        Instruction next = code.emit(Op.NEXT, base, variables, 0, line);
        next.first = GENERATOR;
        code.emit(Op.CALL, first, 2, variables, line).first = GENERATOR;
        Instruction check = code.emit(Op.CHECK_NEXT, base, 0, 0, line);
        code.release(first + variables);
        loop(start, new ArrayList<>(List.of(next, check)), () -> {
            for (int at = 0; at < variables; at++) {
                declare(each.variables().get(at), first + at);
            }
            block(each.block());
        });
    }

    private void returnValues(List<Expression> values, int line) {
        if (values.size() == 1) {
            Expression value = values.getFirst();
            if (value instanceof Expression.Call || value instanceof Expression.MethodCall) {
                int base = expressions.call(value, -1, Op.TAIL_CALL);
                // A host function does not replace the frame, and returns here.
                code.emit(Op.RETURN, base, -1, 0, line);
                return;
            }
            if (!value.isMultiple()) {
                code.emit(Op.RETURN, expressions.toAnyRegister(value), 1, 0, line);
                return;
            }
        }
        int first = code.free();
        int count = expressions.pushAll(values);
        code.emit(Op.RETURN, first, count, 0, line);
    }

    private void assign(Statement.Assignment assignment) {
        List<Expression> targets = assignment.targets();
        List<Expression> values = assignment.values();
        int line = assignment.line();
        if (targets.size() == 1 && values.size() == 1) {
            set(targets.getFirst(), values.getFirst(), line);
            return;
        }
        // Evaluate all containers and keys before assigning to any target.
        int[] targetRegisters = new int[targets.size()];
        for (int at = 0; at < targetRegisters.length; at++) {
            if (targets.get(at) instanceof Expression.Index(Expression container, Expression key, int _)) {
                targetRegisters[at] = expressions.push(container);
                if (!(key instanceof Expression.Constant(LuaString _))) {
                    expressions.push(key);
                }
            }
        }
        int first = code.free();
        expressions.pushExactly(values, targetRegisters.length);
        for (int at = targetRegisters.length - 1; at >= 0; at--) {
            int value = first + at;
            if (targets.get(at) instanceof Expression.Index(Expression container, Expression key, int _)) {
                Instruction set = key instanceof Expression.Constant(LuaString name)
                        ? code.emit(Op.SET_FIELD, targetRegisters[at], 0, value, line, name)
                        : code.emit(Op.SET, targetRegisters[at], targetRegisters[at] + 1, value, line);
                set.first = code.nameOf(container);
            } else {
                setVariable(targets.get(at), value, line);
            }
        }
    }

    private void set(Expression target, Expression value, int line) {
        switch (target) {
            case Expression.Local(Variable variable, int _)
            when variable.owner == code.tree && !variable.isCaptured -> expressions.assign(value, variable.register);
            case Expression.Index(Expression container, Expression key, int _) ->
                expressions.store(container, key, value, line);
            default -> setVariable(target, expressions.toAnyRegister(value), line);
        }
    }

    private void setVariable(Expression target, int value, int line) {
        switch (target) {
            case Expression.Global(LuaString name, int _) -> code.emit(Op.SET_GLOBAL, value, 0, 0, line, name);
            case Expression.Local(Variable variable, int _)
            when variable.owner != code.tree -> code.emit(Op.SET_UPVALUE, code.capture(variable), value, 0, line);
            case Expression.Local(Variable variable, int _) ->
                code.emit(variable.isCaptured ? Op.SET_SHARED : Op.MOVE, variable.register, value, 0, line);
            default -> throw new IllegalArgumentException("not a variable: " + target);
        }
    }
}
