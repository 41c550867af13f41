// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.compiler;

import io.meridian.lua.runtime.Instruction;
import io.meridian.lua.runtime.Instruction.Name;
import io.meridian.lua.runtime.LuaError;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.Prototype;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the instructions, registers and upvalues of the function being compiled. */
final class FunctionBuilder {
    private static final int REGISTERS_MAX = 250;
    private static final int CAPTURES_MAX = 60;
    private static final LuaString UNNAMED = LuaString.of("?");

    final FunctionTree tree;
    final String chunk;
    private final @Nullable FunctionBuilder outer;
    private final List<Instruction> code = new ArrayList<>();
    private final List<Variable> captured = new ArrayList<>();
    private final List<Prototype.Capture> captures = new ArrayList<>();
    private int free;
    private int registers;

    FunctionBuilder(FunctionTree tree, String chunk, @Nullable FunctionBuilder outer) {
        this.tree = tree;
        this.chunk = chunk;
        this.outer = outer;
    }

    /** The index of the next instruction. */
    int here() {
        return code.size();
    }

    Instruction emit(int op, int a, int b, int c, int line) {
        Instruction instruction = new Instruction(op, a, b, c, line);
        code.add(instruction);
        return instruction;
    }

    Instruction emit(int op, int a, int b, int c, int line, @Nullable Object constant) {
        Instruction instruction = emit(op, a, b, c, line);
        instruction.constant = constant;
        if (constant instanceof Double number) {
            instruction.number = number;
        }
        return instruction;
    }

    /** Patches pending jumps to target the next instruction. */
    void patchToHere(List<Instruction> jumps) {
        jumps.forEach(jump -> jump.c = here());
    }

    /** The first unused register. */
    int free() {
        return free;
    }

    /** Reserves registers and returns the first of them. */
    int reserve(int count) {
        int first = free;
        free += count;
        if (free > REGISTERS_MAX) {
            throw error(tree.line, "function or expression too complex");
        }
        registers = Math.max(registers, free);
        return first;
    }

    /** Frees all registers starting at this one. */
    void release(int first) {
        free = first;
    }

    /** The upvalue index for a variable of an enclosing function. */
    int capture(Variable variable) {
        int known = captured.indexOf(variable);
        if (known >= 0) {
            return known;
        }
        if (captured.size() == CAPTURES_MAX) {
            throw error(tree.line, tree.title() + " has more than " + CAPTURES_MAX + " upvalues");
        }
        if (outer == null) {
            throw new IllegalStateException("no enclosing function declares " + variable.name);
        }
        boolean isLocal = variable.owner == outer.tree;
        captures.add(new Prototype.Capture(isLocal, isLocal ? variable.register : outer.capture(variable)));
        captured.add(variable);
        return captured.size() - 1;
    }

    /** The name that error messages use for the value of an expression; null if it has none. */
    @Nullable
    Name nameOf(Expression expression) {
        return switch (expression) {
            case Expression.Local(Variable variable, int _) ->
                new Name(variable.owner == tree ? "local" : "upvalue", variable.name);
            case Expression.Global(LuaString name, int _) -> new Name("global", name);
            case Expression.Index(Expression _, Expression.Constant(LuaString key), int _) -> new Name("field", key);
            case Expression.Index _ -> new Name("field", UNNAMED);
            case Expression.Parenthesized(Expression inner) -> nameOf(inner);
            default -> null;
        };
    }

    LuaError error(int line, String message) {
        return new LuaError(chunk + ":" + Math.max(line, 1) + ": " + message);
    }

    Prototype finish() {
        int argRegister = tree.argVariable == null || tree.usesVarargs ? -1 : tree.argVariable.register;
        Prototype.Signature signature = new Prototype.Signature(tree.parameters.size(), tree.isVararg, argRegister);
        // A call through __call needs an extra register for the object, in front of the arguments.
        return new Prototype(
                chunk,
                signature,
                code.toArray(Instruction[]::new),
                registers + 2,
                captures.toArray(Prototype.Capture[]::new));
    }
}
