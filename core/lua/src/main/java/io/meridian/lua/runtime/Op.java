// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

/**
 * The opcodes. {@code R[x]} is a register and {@code k} is the instruction's constant. A count of -1 means all values
 * up to the frame's {@code top}.
 */
public final class Op {
    /** R[a] = R[b] */
    public static final int MOVE = 0;
    /** R[a] = k */
    public static final int LOAD = 1;
    /** R[a] to R[b] = nil */
    public static final int LOAD_NILS = 2;
    /** R[a] = new upvalue holding R[a] */
    public static final int SHARE = 3;
    /** R[a] = value of the upvalue in R[b] */
    public static final int GET_SHARED = 4;
    /** value of the upvalue in R[a] = R[b] */
    public static final int SET_SHARED = 5;
    /** R[a] = the closure's upvalue b */
    public static final int GET_UPVALUE = 6;
    /** the closure's upvalue a = R[b] */
    public static final int SET_UPVALUE = 7;
    /** R[a] = global k */
    public static final int GET_GLOBAL = 8;
    /** global k = R[a] */
    public static final int SET_GLOBAL = 9;
    /** R[a] = R[b][R[c]] */
    public static final int GET = 10;
    /** R[a] = R[b][k], k a string */
    public static final int GET_FIELD = 11;
    /** R[a] = R[b][c], c a number */
    public static final int GET_ITEM = 12;
    /** R[a][R[b]] = R[c] */
    public static final int SET = 13;
    /** R[a][k] = R[c], k a string */
    public static final int SET_FIELD = 14;
    /** R[a] = new table with array capacity b and hash capacity c */
    public static final int NEW_TABLE = 15;
    /** R[a][c + 1], R[a][c + 2] and so on = the b values starting at R[a + 1] */
    public static final int SET_LIST = 16;
    /** R[a + 1] = R[b]; R[a] = R[b][k] */
    public static final int SELF = 17;

    /** R[a] = R[b] + R[c], and so on */
    public static final int ADD = 18;

    static final int SUBTRACT = 19;
    static final int MULTIPLY = 20;
    static final int DIVIDE = 21;
    static final int MODULO = 22;
    static final int POWER = 23;
    /** R[a] = R[b] + k, and so on */
    public static final int ADD_NUMBER = 24;

    static final int SUBTRACT_NUMBER = 25;
    static final int MULTIPLY_NUMBER = 26;
    static final int DIVIDE_NUMBER = 27;
    static final int MODULO_NUMBER = 28;
    static final int POWER_NUMBER = 29;
    /** R[a] = -R[b] */
    public static final int NEGATE = 30;
    /** R[a] = #R[b] */
    public static final int LENGTH = 31;
    /** R[a] = R[b] .. R[b + 1] and so on, up to R[c] */
    public static final int CONCAT = 32;

    /** jump to c */
    public static final int JUMP = 33;
    /** jump back to c; each iteration costs a steps */
    public static final int LOOP = 34;
    /** jump to c if the truthiness of R[a] equals {@code when} */
    public static final int IF = 35;
    /** jump to c if (R[a] == R[b]) equals {@code when}; and so on */
    public static final int IF_EQUAL = 36;

    public static final int IF_EQUAL_CONSTANT = 37;
    public static final int IF_LESS = 38;
    public static final int IF_LESS_EQUAL = 39;
    /** jump to c if (R[a] < k) equals {@code when}; and so on */
    public static final int IF_LESS_NUMBER = 40;

    public static final int IF_LESS_EQUAL_NUMBER = 41;
    public static final int IF_GREATER_NUMBER = 42;
    public static final int IF_GREATER_EQUAL_NUMBER = 43;

    /**
     * starts a numeric for loop: checks start R[a], limit R[a + 1] and step R[a + 2]; jumps to the exit c if there is
     * no iteration
     */
    public static final int FOR_PREPARE = 44;
    /** advances a numeric for loop and jumps back to c; each iteration costs b steps */
    public static final int FOR_LOOP = 45;
    /**
     * The b variables starting at R[a + 3] = R[a](R[a + 1], R[a + 2]). Built-in iterators run inline and jump to c when
     * exhausted; for other iterators a call and {@link #CHECK_NEXT} follow.
     */
    public static final int NEXT = 46;

    /** R[a] = new closure of the prototype k */
    public static final int CLOSURE = 47;
    /** c results starting at R[a] = R[a](the b values after it) */
    public static final int CALL = 48;
    /** return R[a](the b values after it), replacing this frame */
    public static final int TAIL_CALL = 49;
    /** return the b values starting at R[a] */
    public static final int RETURN = 50;
    /** b values starting at R[a] = the function's {@code ...} */
    public static final int VARARGS = 51;

    /** R[a + 2] = R[a + 3]; jump to c if that is nil */
    public static final int CHECK_NEXT = 52;

    private Op() {}
}
