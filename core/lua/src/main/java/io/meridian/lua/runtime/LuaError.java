// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import io.meridian.lua.runtime.Instruction.Name;
import org.jspecify.annotations.Nullable;

/** A Lua error, which {@code pcall} can catch. */
public final class LuaError extends RuntimeException {
    private static final long serialVersionUID = 1;

    private transient @Nullable Object value;
    /**
     * The operation that was attempted on a value of the wrong type. The message is built later, once the value's
     * source name is known.
     */
    private final @Nullable String attempt;
    /** The index of the operand that had the wrong type; -1 for none. */
    private final int operand;

    private boolean isFrozen;
    /** The chunk in which the error occurred; empty until the error has propagated out of a Lua function. */
    private String chunk = "";

    private int line;

    private LuaError(@Nullable Object value, @Nullable String attempt, int operand) {
        super(null, null, false, false);
        this.value = value;
        this.attempt = attempt;
        this.operand = operand;
    }

    /** @param value the value that {@code pcall} returns, usually a string prefixed with the source position */
    public LuaError(@Nullable Object value) {
        this(value, null, -1);
    }

    /** Creates an error with exactly this message, without a position prefix. */
    public LuaError(String message) {
        this(LuaString.of(message));
    }

    /** Creates an error such as {@code attempt to index local 'x' (a nil value)}. */
    static LuaError ofType(String attempt, int operand, @Nullable Object culprit) {
        return new LuaError(LuaString.of(Lua.typeName(culprit)), attempt, operand);
    }

    public @Nullable Object value() {
        return isFrozen || attempt == null ? value : message(null);
    }

    /**
     * The name of the chunk in which the error occurred, such as {@code user_script}; empty if no script was running.
     */
    public String chunk() {
        return chunk;
    }

    /** The 1-based line on which the error occurred. */
    public int line() {
        return line;
    }

    /** Records where the error occurred. Only the first position counts; those of callers are ignored. */
    void recordPosition(String inChunk, int atLine) {
        if (chunk.isEmpty()) {
            chunk = inChunk;
            line = atLine;
        }
    }

    int operand() {
        return operand;
    }

    boolean isFrozen() {
        return isFrozen;
    }

    /** Freezes the value as it is: the error was thrown by Java code, which has no source position. */
    void freeze() {
        value = value();
        isFrozen = true;
    }

    /** Freezes the value, adding the source position and the operand's name. */
    void freeze(String position, @Nullable Name name) {
        value = LuaString.of(position + (attempt == null ? value : message(name)));
        isFrozen = true;
    }

    private LuaString message(@Nullable Name name) {
        return LuaString.of("attempt to " + attempt + " "
                + (name == null || name.kind().isEmpty()
                        ? "a " + value + " value"
                        : name.kind() + " '" + name.name() + "' (a " + value + " value)"));
    }

    @Override
    public String getMessage() {
        return String.valueOf(value());
    }
}
