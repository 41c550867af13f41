// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

/** Lua's arithmetic operators on two numbers, with bit-identical results on every machine. */
public final class Arithmetic {
    private Arithmetic() {}

    /** Applies one of the opcodes from {@link Op#ADD} to {@link Op#POWER}. */
    public static double compute(int op, double left, double right) {
        return switch (op) {
            case Op.ADD -> left + right;
            case Op.SUBTRACT -> left - right;
            case Op.MULTIPLY -> left * right;
            case Op.DIVIDE -> left / right;
            case Op.MODULO -> modulo(left, right);
            case Op.POWER -> Power.of(left, right);
            default -> throw new IllegalArgumentException("not an arithmetic opcode: " + op);
        };
    }

    /**
     * The remainder, with the divisor's sign. Uses Lua 5.1's formula, which also determines the results for infinities.
     */
    static double modulo(double left, double right) {
        return left - Math.floor(left / right) * right;
    }
}
