// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The activation record of a function call. */
final class Frame {
    private static final Instruction[] NO_CODE = {};
    private static final @Nullable Object[] NO_VALUES = {};

    /** The caller's frame; {@code null} at the bottom of the stack. */
    final @Nullable Frame caller;
    /** The running function; {@code null} in the frame of a host function. */
    final @Nullable Closure closure;

    final Instruction[] code;

    @Nullable
    Object[] registers;

    @Nullable
    Object[] varargs = NO_VALUES;
    /** The index of the next instruction. The interpreter stores it here only when other code may read it. */
    int next;
    /** The end of a list of values whose length is known only at run time. */
    int top;
    /** Whether the call returns to Java. */
    boolean isEntry;
    /** The number of frames that tail calls have replaced with this one. */
    int tailCalls;

    final int depth;
    private final Budget budget;

    Frame(@Nullable Frame caller, @Nullable Closure closure, @Nullable Object[] registers, int depth, Budget budget) {
        this.budget = budget;
        this.caller = caller;
        this.closure = closure;
        this.code = closure == null ? NO_CODE : closure.prototype.code;
        this.registers = registers;
        this.depth = depth;
    }

    /** The frame of a host function that calls back into Lua. */
    static Frame ofHost(@Nullable Frame caller, Budget budget) {
        return new Frame(caller, null, NO_VALUES, caller == null ? 0 : caller.depth, budget);
    }

    /** The bottom frame of a coroutine. A script can keep many coroutines, so all their frames are charged for. */
    static Frame ofCoroutine(@Nullable Frame caller, Budget budget) {
        return new Frame(
                null, null, NO_VALUES, Math.max(Interpreter.FREE_DEPTH, caller == null ? 0 : caller.depth), budget);
    }

    void trace(LiveMemory live) {
        live.add(Interpreter.FRAME_BYTES);
        live.markAll(registers);
        live.markAll(varargs);
        live.mark(closure);
        live.mark(caller);
    }

    /** The instruction being executed. */
    @Nullable
    Instruction current() {
        return next > 0 && next <= code.length ? code[next - 1] : null;
    }

    /** The source position of the current instruction, such as {@code user_script:1: }; empty for a host frame. */
    String position() {
        Instruction current = current();
        return closure == null || current == null ? "" : closure.prototype.chunk + ":" + current.line + ": ";
    }

    /** The running function, which must be a Lua function. */
    Closure function() {
        return Objects.requireNonNull(closure);
    }

    /** Grows the register array to at least this size, and returns it. */
    @Nullable
    Object[] ensureRegisters(int end) {
        return ensureRegisters(end, NO_VALUES);
    }

    private @Nullable Object[] ensureRegisters(int end, @Nullable Object[] inTransit) {
        if (end > registers.length) {
            budget.allocate((end + 2L) * Long.BYTES, inTransit);
            registers = Arrays.copyOf(registers, end + 2);
        }
        return registers;
    }

    /**
     * Stores the results of a call.
     *
     * @param wanted the number of registers to fill, starting at {@code at}; -1 for all results
     * @return the register array, which may have been reallocated
     */
    @Nullable
    Object[] receive(int at, int wanted, @Nullable Object result) {
        if (result instanceof Results results) {
            return receive(at, wanted, results.values, 0, results.values.length);
        }
        if (wanted == 1) {
            registers[at] = result;
            return registers;
        }
        return receive(at, wanted, new Object[] {result}, 0, 1);
    }

    @Nullable
    Object[] receive(int at, int wanted, @Nullable Object[] from, int start, int count) {
        int length = wanted < 0 ? count : wanted;
        @Nullable Object[] all = ensureRegisters(at + length, from);
        int copied = Math.min(count, length);
        System.arraycopy(from, start, all, at, copied);
        Arrays.fill(all, at + copied, at + length, null);
        if (wanted < 0) {
            top = at + length;
        }
        return all;
    }
}
