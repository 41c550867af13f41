// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import io.meridian.lua.runtime.Instruction.Name;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Executes instructions. Calls between Lua functions use no Java stack.
 *
 * <p>Steps are charged wherever code can repeat: a call is charged the length of the function, and a loop iteration the
 * length of the loop.
 */
final class Interpreter {
    /** Frames deeper than this are charged for their memory, because there can be many of them. */
    static final int FREE_DEPTH = 200;
    /** The maximum call depth, as in Lua. */
    private static final int DEPTH_MAX = 20_000;

    static final int FRAME_BYTES = 100;
    static final int SLOT_BYTES = 8;
    static final int CLOSURE_BYTES = 40;
    private static final int HOST_STEPS = 4;

    private final Lua lua;
    private final Operators operators;
    private final Budget budget;

    Interpreter(Lua lua) {
        this.lua = lua;
        this.operators = lua.operators();
        this.budget = lua.budget();
    }

    /**
     * Runs a function to completion, and returns its single result or {@link Results}.
     *
     * @param mayYield whether it is a coroutine's function, which may yield instead; {@link #resume} then continues
     *     from the current frame
     */
    @Nullable
    Object run(Closure closure, @Nullable Object[] arguments, boolean mayYield) {
        Frame frame = enter(closure, lua.frame, arguments, 0, arguments.length);
        frame.isEntry = true;
        return guard(frame, mayYield);
    }

    /** Continues after the call in which a coroutine yielded. */
    @Nullable
    Object resume(Frame suspended, Results results) {
        Instruction call = suspended.code[suspended.next - 1];
        suspended.receive(call.a, call.c, results);
        return guard(suspended, true);
    }

    @Nullable
    Object callHost(HostFunction function, @Nullable Object[] values, int start, int count) {
        budget.spend(HOST_STEPS);
        boolean wasInHost = budget.isInHost;
        long pinned = budget.pinned;
        budget.isInHost = true;
        try {
            Object result = function.call(new Call(lua, values, start, count));
            if (result instanceof LuaString) {
                // Charged here because not every function charges for short strings.
                budget.pinned = pinned;
                budget.allocate(Lua.STRING_BYTES, result);
            }
            return result;
        } catch (LuaError e) {
            if (!e.isFrozen()) {
                e.freeze();
            }
            throw e;
        } finally {
            budget.isInHost = wasInHost;
            budget.pinned = pinned;
        }
    }

    private @Nullable Object guard(Frame start, boolean mayYield) {
        lua.frame = start;
        boolean wasInHost = budget.isInHost;
        budget.isInHost = false;
        // A tail call replaces this frame, but the Java stack still refers to it.
        lua.hold(start);
        try {
            return execute(start, mayYield);
        } catch (LuaError e) {
            Frame frame = lua.frame;
            Instruction current = frame == null ? null : frame.current();
            if (frame != null && frame.closure != null && current != null) {
                e.recordPosition(frame.closure.prototype.chunk, current.line);
            }
            if (!e.isFrozen() && frame != null) {
                Name name =
                        current == null || e.operand() < 0 ? null : e.operand() == 0 ? current.first : current.second;
                e.freeze(frame.position(), name);
            }
            throw e;
        } finally {
            lua.release();
            budget.isInHost = wasInHost;
        }
    }

    private Frame enter(Closure closure, @Nullable Frame caller, @Nullable Object[] values, int start, int count) {
        Prototype prototype = closure.prototype;
        budget.spend(prototype.code.length);
        int depth = caller == null ? 1 : caller.depth + 1;
        if (depth > FREE_DEPTH) {
            chargeForDepth(prototype, depth);
        }
        @Nullable Object[] registers = new Object[prototype.registers];
        int parameters = Math.min(count, prototype.parameters);
        for (int at = 0; at < parameters; at++) {
            registers[at] = values[start + at];
        }
        Frame frame = new Frame(caller, closure, registers, depth, budget);
        if (prototype.isVararg) {
            keepVarargs(frame, prototype, values, start, count);
        }
        return frame;
    }

    private void chargeForDepth(Prototype prototype, int depth) {
        if (depth > DEPTH_MAX) {
            throw new LimitException(lua.position(1) + "stack overflow");
        }
        budget.allocate(FRAME_BYTES + SLOT_BYTES * prototype.registers);
    }

    private void keepVarargs(Frame frame, Prototype prototype, @Nullable Object[] values, int start, int count) {
        int first = prototype.parameters;
        if (count > first) {
            budget.allocate((long) SLOT_BYTES * (count - first));
            frame.varargs = Arrays.copyOfRange(values, start + first, start + count);
        }
        if (prototype.argRegister >= 0) {
            LuaTable table = new LuaTable(budget, frame.varargs.length, 1);
            for (int at = 0; at < frame.varargs.length; at++) {
                table.setAt(at + 1, frame.varargs[at]);
            }
            table.set("n", (double) frame.varargs.length);
            frame.registers[prototype.argRegister] = table;
        }
    }

    /** The dispatch loop. Rare cases live in other methods, which keeps this one small enough for the JIT compiler. */
    private @Nullable Object execute(Frame start, boolean mayYield) {
        Frame frame = start;
        Instruction[] code = frame.code;
        @Nullable Object[] r = frame.registers;
        int next = frame.next;
        while (true) {
            Instruction i = code[next++];
            switch (i.op) {
                case Op.MOVE -> r[i.a] = r[i.b];
                case Op.LOAD -> r[i.a] = i.constant;
                case Op.LOAD_NILS -> Arrays.fill(r, i.a, i.b + 1, null);
                case Op.SHARE -> r[i.a] = new Upvalue(r[i.a]);
                case Op.GET_SHARED -> r[i.a] = upvalue(r[i.b]).value;
                case Op.SET_SHARED -> upvalue(r[i.a]).value = r[i.b];
                case Op.GET_UPVALUE -> r[i.a] = frame.function().upvalues[i.b].value;
                case Op.SET_UPVALUE -> frame.function().upvalues[i.a].value = r[i.b];
                case Op.GET_GLOBAL -> {
                    LuaTable globals = lua.globals();
                    Object value = globals.get(i.key());
                    if (value == null && globals.metatable() != null) {
                        frame.next = next;
                        value = operators.index(globals, i.constant);
                    }
                    r[i.a] = value;
                }
                case Op.SET_GLOBAL -> {
                    frame.next = next;
                    operators.setIndex(lua.globals(), i.constant, r[i.a]);
                }
                case Op.GET -> {
                    Object key = r[i.c];
                    Object value = r[i.b] instanceof LuaTable table ? table.get(key) : null;
                    if (value == null) {
                        frame.next = next;
                        value = operators.index(r[i.b], key);
                    }
                    r[i.a] = value;
                }
                case Op.GET_FIELD -> {
                    Object value = r[i.b] instanceof LuaTable table ? table.get(i.key()) : null;
                    if (value == null) {
                        frame.next = next;
                        value = operators.index(r[i.b], i.constant);
                    }
                    r[i.a] = value;
                }
                case Op.GET_ITEM -> {
                    Object value = r[i.b] instanceof LuaTable table ? table.getAt(i.c) : null;
                    if (value == null) {
                        frame.next = next;
                        value = operators.index(r[i.b], i.constant);
                    }
                    r[i.a] = value;
                }
                case Op.SET -> {
                    frame.next = next;
                    if (r[i.a] instanceof LuaTable table && table.metatable() == null) {
                        table.set(r[i.b], r[i.c]);
                    } else {
                        operators.setIndex(r[i.a], r[i.b], r[i.c]);
                    }
                }
                case Op.SET_FIELD -> {
                    frame.next = next;
                    if (r[i.a] instanceof LuaTable table && table.metatable() == null) {
                        table.set(i.constant, r[i.c]);
                    } else {
                        operators.setIndex(r[i.a], i.constant, r[i.c]);
                    }
                }
                case Op.NEW_TABLE -> r[i.a] = new LuaTable(budget, i.b, i.c);
                case Op.SET_LIST -> setList(frame, i);
                case Op.SELF -> {
                    Object object = r[i.b];
                    frame.next = next;
                    r[i.a + 1] = object;
                    r[i.a] = operators.index(object, i.constant);
                }
                case Op.ADD -> {
                    if (r[i.b] instanceof Double left && r[i.c] instanceof Double right) {
                        r[i.a] = left + right;
                    } else {
                        frame.next = next;
                        r[i.a] = operators.arithmetic(i.op - Op.ADD, r[i.b], r[i.c]);
                    }
                }
                case Op.SUBTRACT -> {
                    if (r[i.b] instanceof Double left && r[i.c] instanceof Double right) {
                        r[i.a] = left - right;
                    } else {
                        frame.next = next;
                        r[i.a] = operators.arithmetic(i.op - Op.ADD, r[i.b], r[i.c]);
                    }
                }
                case Op.MULTIPLY -> {
                    if (r[i.b] instanceof Double left && r[i.c] instanceof Double right) {
                        r[i.a] = left * right;
                    } else {
                        frame.next = next;
                        r[i.a] = operators.arithmetic(i.op - Op.ADD, r[i.b], r[i.c]);
                    }
                }
                case Op.DIVIDE, Op.MODULO, Op.POWER -> {
                    frame.next = next;
                    r[i.a] = operators.arithmetic(i.op - Op.ADD, r[i.b], r[i.c]);
                }
                case Op.ADD_NUMBER -> {
                    if (r[i.b] instanceof Double left) {
                        r[i.a] = left + i.number;
                    } else {
                        frame.next = next;
                        r[i.a] = operators.arithmetic(i.op - Op.ADD_NUMBER, r[i.b], i.constant);
                    }
                }
                case Op.SUBTRACT_NUMBER -> {
                    if (r[i.b] instanceof Double left) {
                        r[i.a] = left - i.number;
                    } else {
                        frame.next = next;
                        r[i.a] = operators.arithmetic(i.op - Op.ADD_NUMBER, r[i.b], i.constant);
                    }
                }
                case Op.MULTIPLY_NUMBER -> {
                    if (r[i.b] instanceof Double left) {
                        r[i.a] = left * i.number;
                    } else {
                        frame.next = next;
                        r[i.a] = operators.arithmetic(i.op - Op.ADD_NUMBER, r[i.b], i.constant);
                    }
                }
                case Op.DIVIDE_NUMBER, Op.MODULO_NUMBER, Op.POWER_NUMBER -> {
                    frame.next = next;
                    r[i.a] = operators.arithmetic(i.op - Op.ADD_NUMBER, r[i.b], i.constant);
                }
                case Op.NEGATE -> {
                    frame.next = next;
                    r[i.a] = operators.negate(r[i.b]);
                }
                case Op.LENGTH -> {
                    frame.next = next;
                    r[i.a] = operators.length(r[i.b]);
                }
                case Op.CONCAT -> {
                    frame.next = next;
                    r[i.a] = operators.concat(r, i.b, i.c, names(i));
                }
                case Op.JUMP -> next = i.c;
                case Op.LOOP -> {
                    budget.spend(i.a);
                    next = i.c;
                }
                case Op.IF -> {
                    if (Lua.isTrue(r[i.a]) == i.when) {
                        next = i.c;
                    }
                }
                case Op.IF_EQUAL -> {
                    frame.next = next;
                    if (operators.isEqual(r[i.a], r[i.b]) == i.when) {
                        next = i.c;
                    }
                }
                case Op.IF_EQUAL_CONSTANT -> {
                    if (operators.isRawEqual(r[i.a], i.constant) == i.when) {
                        next = i.c;
                    }
                }
                case Op.IF_LESS -> {
                    frame.next = next;
                    if (operators.isLess(r[i.a], r[i.b]) == i.when) {
                        next = i.c;
                    }
                }
                case Op.IF_LESS_EQUAL -> {
                    frame.next = next;
                    if (operators.isLessOrEqual(r[i.a], r[i.b]) == i.when) {
                        next = i.c;
                    }
                }
                case Op.IF_LESS_NUMBER, Op.IF_LESS_EQUAL_NUMBER, Op.IF_GREATER_NUMBER, Op.IF_GREATER_EQUAL_NUMBER -> {
                    frame.next = next;
                    if (compare(i, r[i.a]) == i.when) {
                        next = i.c;
                    }
                }
                case Op.FOR_PREPARE -> {
                    frame.next = next;
                    if (!prepareNumericFor(r, i.a)) {
                        next = i.c;
                    }
                }
                case Op.FOR_LOOP -> {
                    double step = number(r[i.a + 2]);
                    double count = number(r[i.a]) + step;
                    double limit = number(r[i.a + 1]);
                    if (step > 0 ? count <= limit : limit <= count) {
                        budget.spend(i.b);
                        Double boxed = count;
                        r[i.a] = boxed;
                        r[i.a + 3] = boxed;
                        next = i.c;
                    }
                }
                case Op.NEXT -> {
                    if (r[i.a] instanceof TableIterator traversal && r[i.a + 1] instanceof LuaTable table) {
                        frame.next = next;
                        next = traversal.step(table, r, i) ? next + 2 : i.c;
                    } else {
                        System.arraycopy(r, i.a, r, i.a + 3, 3);
                    }
                }
                case Op.CHECK_NEXT -> {
                    r[i.a + 2] = r[i.a + 3];
                    if (r[i.a + 3] == null) {
                        next = i.c;
                    }
                }
                case Op.CLOSURE -> r[i.a] = newClosure(frame, Objects.requireNonNull((Prototype) i.constant));
                case Op.CALL, Op.TAIL_CALL -> {
                    frame.next = next;
                    int count = i.b < 0 ? frame.top - i.a - 1 : i.b;
                    if (!(r[i.a] instanceof LuaFunction)) {
                        r = callObject(frame, i.a, count++);
                    }
                    if (r[i.a] instanceof Closure closure) {
                        frame = i.op == Op.CALL
                                ? enter(closure, frame, r, i.a + 1, count)
                                : tailCall(closure, frame, r, i.a + 1, count);
                        lua.frame = frame;
                        code = frame.code;
                        r = frame.registers;
                        next = 0;
                    } else {
                        Object result = callHost(Objects.requireNonNull((HostFunction) r[i.a]), r, i.a + 1, count);
                        if (result instanceof Results results && results.isYield) {
                            return checkYield(results, mayYield);
                        }
                        r = frame.receive(i.a, i.c, result);
                    }
                }
                case Op.RETURN -> {
                    int count = i.b < 0 ? frame.top - i.a : i.b;
                    budget.spend(count);
                    lua.frame = frame.caller;
                    if (frame.isEntry) {
                        return count == 1 ? r[i.a] : Results.of(Arrays.copyOfRange(r, i.a, i.a + count));
                    }
                    Frame caller = Objects.requireNonNull(frame.caller);
                    code = caller.code;
                    next = caller.next;
                    Instruction call = code[next - 1];
                    if (call.c == 1) {
                        caller.registers[call.a] = count > 0 ? r[i.a] : null;
                    } else {
                        caller.receive(call.a, call.c, r, i.a, count);
                    }
                    frame = caller;
                    r = frame.registers;
                }
                case Op.VARARGS -> {
                    if (i.b < 0) {
                        budget.spend(frame.varargs.length);
                    }
                    r = frame.receive(i.a, i.b, frame.varargs, 0, frame.varargs.length);
                }
                default -> throw new IllegalStateException("unknown opcode: " + i.op);
            }
        }
    }

    private static Upvalue upvalue(@Nullable Object register) {
        return Objects.requireNonNull((Upvalue) register);
    }

    private static double number(@Nullable Object register) {
        return Objects.requireNonNull((Double) register);
    }

    private static @Nullable Name[] names(Instruction concat) {
        return Objects.requireNonNull((@Nullable Name[]) concat.constant);
    }

    private static Results checkYield(Results results, boolean mayYield) {
        if (!mayYield) {
            LuaError error = new LuaError("attempt to yield across metamethod/C-call boundary");
            error.freeze();
            throw error;
        }
        return results;
    }

    /** Replaces the caller's frame for a tail call. */
    private Frame tailCall(Closure closure, Frame frame, @Nullable Object[] values, int start, int count) {
        Frame next = enter(closure, frame.caller, values, start, count);
        next.isEntry = frame.isEntry;
        next.tailCalls = frame.tailCalls + 1;
        return next;
    }

    /** Inserts the value's {@code __call} metamethod in front of the value. */
    private @Nullable Object[] callObject(Frame frame, int at, int count) {
        LuaFunction function = operators.callable(frame.registers[at], 0);
        @Nullable Object[] registers = frame.ensureRegisters(at + count + 2);
        System.arraycopy(registers, at, registers, at + 1, count + 1);
        registers[at] = function;
        return registers;
    }

    private void setList(Frame frame, Instruction i) {
        @Nullable Object[] registers = frame.registers;
        LuaTable table = Objects.requireNonNull((LuaTable) registers[i.a]);
        int count = i.b < 0 ? frame.top - i.a - 1 : i.b;
        budget.spend(count);
        table.reserve(i.c + count);
        for (int at = 1; at <= count; at++) {
            table.setAt(i.c + at, registers[i.a + at]);
        }
    }

    private boolean compare(Instruction i, @Nullable Object value) {
        if (value instanceof Double number) {
            double exact = number;
            return switch (i.op) {
                case Op.IF_LESS_NUMBER -> exact < i.number;
                case Op.IF_LESS_EQUAL_NUMBER -> exact <= i.number;
                case Op.IF_GREATER_NUMBER -> exact > i.number;
                default -> exact >= i.number;
            };
        }
        return (i.op == Op.IF_LESS_NUMBER || i.op == Op.IF_LESS_EQUAL_NUMBER)
                ? operators.isLess(value, i.constant)
                : operators.isLess(i.constant, value);
    }

    private boolean prepareNumericFor(@Nullable Object[] registers, int at) {
        double start = forOperand(registers, at, "initial value");
        double limit = forOperand(registers, at + 1, "limit");
        double step = forOperand(registers, at + 2, "step");
        registers[at + 3] = registers[at];
        return step > 0 ? start <= limit : limit <= start;
    }

    private double forOperand(@Nullable Object[] registers, int at, String role) {
        Double number = operators.number(registers[at]);
        if (number == null) {
            throw new LuaError("'for' " + role + " must be a number");
        }
        registers[at] = number;
        return number;
    }

    private Closure newClosure(Frame frame, Prototype prototype) {
        Prototype.Capture[] captures = prototype.captures;
        budget.allocate(CLOSURE_BYTES + (long) SLOT_BYTES * captures.length);
        Upvalue[] upvalues = new Upvalue[captures.length];
        for (int at = 0; at < upvalues.length; at++) {
            int index = captures[at].index();
            upvalues[at] = captures[at].isLocal() ? upvalue(frame.registers[index]) : frame.function().upvalues[index];
        }
        return new Closure(prototype, upvalues);
    }
}
