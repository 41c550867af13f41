// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Measures the memory that a script can still reach, like the mark phase of a garbage collector. The JVM frees the
 * rest.
 *
 * <p>Object sizes are constants and the work is charged as steps, so the result is the same on every replica.
 */
public final class LiveMemory {
    /** The cost of looking up an object in the marked set. */
    private static final int MARK_STEPS = 12;

    private static final int CELL_BYTES = 16;

    private final Budget budget;
    private final Set<Object> marked = Collections.newSetFromMap(new IdentityHashMap<>());
    // An explicit stack: a linked list of tables may be a million deep.
    private final ArrayDeque<Object> pending = new ArrayDeque<>();
    private long bytes;

    LiveMemory(Budget budget) {
        this.budget = budget;
    }

    /** Marks a value, a frame or an array of values as reachable. */
    public void mark(@Nullable Object object) {
        budget.spend(1);
        if (object == null || object instanceof Double || object instanceof Boolean) {
            return;
        }
        budget.spend(MARK_STEPS);
        if (!marked.add(object)) {
            return;
        }
        if (object instanceof LuaString string) {
            bytes += Lua.STRING_BYTES + string.length();
        } else {
            pending.push(object);
        }
    }

    /** Adds bytes of the object being traced. */
    void add(long more) {
        bytes += more;
    }

    /** Traces everything reachable from the marked objects, and returns the total size. */
    long trace() {
        for (Object next = pending.poll(); next != null; next = pending.poll()) {
            switch (next) {
                case LuaTable table -> table.trace(this);
                case Frame frame -> frame.trace(this);
                case Coroutine coroutine -> coroutine.trace(this);
                case HostFunction function -> function.trace(this);
                case Closure closure -> {
                    bytes += Interpreter.CLOSURE_BYTES;
                    markAll(closure.upvalues);
                }
                case Upvalue cell -> {
                    bytes += CELL_BYTES;
                    mark(cell.value);
                }
                case Object[] values -> markAll(values);
                default -> {}
            }
        }
        return bytes;
    }

    /** Counts an array that has a single owner, and marks its values. */
    void markAll(@Nullable Object[] values) {
        bytes += (long) Interpreter.SLOT_BYTES * values.length;
        for (Object value : values) {
            mark(value);
        }
    }

    boolean isMarked(Object object) {
        return marked.contains(object);
    }
}
