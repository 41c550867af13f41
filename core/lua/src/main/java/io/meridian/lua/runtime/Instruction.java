// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One instruction of a {@link Prototype}. Its {@link Op} defines the meaning of the fields. Only the compiler writes
 * them; they never change once the function is compiled.
 */
public final class Instruction {
    /** The heap size of an instruction, including its slot in the function's array. */
    private static final int BYTES = 60;

    private static final int NUMBER_BYTES = 16;
    private static final int ARRAY_BYTES = 16;

    final int op;
    public int a;
    public int b;
    public int c;
    /** The outcome of the condition for which the jump is taken. */
    public boolean when;

    public @Nullable Object constant;
    /** {@link #constant} unboxed, if it is a number. */
    public double number;

    final int line;
    /** The source name of the first operand or of the called function, for error messages. */
    public @Nullable Name first;

    public @Nullable Name second;

    public Instruction(int op, int a, int b, int c, int line) {
        this.op = op;
        this.a = a;
        this.b = b;
        this.c = c;
        this.line = line;
    }

    /** The heap size of this instruction, excluding shared strings. */
    long memoryBytes() {
        int names = (first == null ? 0 : Name.BYTES) + (second == null ? 0 : Name.BYTES);
        return BYTES
                + names
                + switch (constant) {
                    case Double _ -> NUMBER_BYTES;
                    case Prototype inner -> inner.memoryBytes;
                    case Name[] parts -> ARRAY_BYTES + (long) parts.length * (Name.BYTES + 4);
                    case null, default -> 0;
                };
    }

    LuaString key() {
        return (LuaString) Objects.requireNonNull(constant);
    }

    /** A name and its kind, as error messages show them: {@code local 'x'}, {@code field 'x'}. */
    public record Name(String kind, LuaString identifier) {
        static final int BYTES = 16;

        String name() {
            return identifier.toString();
        }
    }
}
