// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

/** A compiled function, shared by its {@link Closure}s. Thread-safe. */
public final class Prototype {
    /** The heap size of a prototype, including the headers of its instruction and capture arrays. */
    private static final int BYTES = 96;

    /** The chunk name that prefixes error messages. */
    final String chunk;

    final Instruction[] code;
    /** The number of registers that a call needs. */
    final int registers;

    final int parameters;
    final boolean isVararg;
    /** The register of the table {@code arg}; -1 if there is none. */
    final int argRegister;
    /** The function's upvalues, in the order of {@link Closure#upvalues}. */
    final Capture[] captures;
    /**
     * The approximate heap size of this function and its nested functions. Strings are counted once for the whole
     * program.
     */
    public final long memoryBytes;

    public Prototype(String chunk, Signature signature, Instruction[] code, int registers, Capture[] captures) {
        this.chunk = chunk;
        this.code = code;
        this.registers = registers;
        this.parameters = signature.parameters();
        this.isVararg = signature.isVararg();
        this.argRegister = signature.argRegister();
        this.captures = captures;
        long bytes = BYTES + (long) captures.length * Capture.BYTES;
        for (Instruction instruction : code) {
            bytes += instruction.memoryBytes();
        }
        this.memoryBytes = bytes;
    }

    /**
     * How a function receives its arguments.
     *
     * @param argRegister the register of the Lua 5.0 table {@code arg}; -1 if there is none
     */
    public record Signature(int parameters, boolean isVararg, int argRegister) {}

    /**
     * Where a new closure finds an upvalue.
     *
     * @param isLocal true for a register of the enclosing function, false for one of its upvalues
     */
    public record Capture(boolean isLocal, int index) {
        static final int BYTES = 20;
    }
}
