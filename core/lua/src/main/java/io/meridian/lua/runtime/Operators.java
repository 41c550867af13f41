// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import io.meridian.lua.runtime.Instruction.Name;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The slow paths of operators: string coercion, metamethods and errors. */
public final class Operators {
    /** The maximum length of an {@code __index} or {@code __newindex} chain. */
    private static final int CHAIN_MAX = 100;

    private static final LuaString INDEX = LuaString.of("__index");
    private static final LuaString NEW_INDEX = LuaString.of("__newindex");
    private static final LuaString CALL = LuaString.of("__call");
    private static final LuaString EQUAL = LuaString.of("__eq");
    private static final LuaString LESS = LuaString.of("__lt");
    private static final LuaString LESS_EQUAL = LuaString.of("__le");
    private static final LuaString CONCAT = LuaString.of("__concat");
    private static final LuaString NEGATE = LuaString.of("__unm");
    private static final LuaString[] ARITHMETIC = {
        LuaString.of("__add"),
        LuaString.of("__sub"),
        LuaString.of("__mul"),
        LuaString.of("__div"),
        LuaString.of("__mod"),
        LuaString.of("__pow")
    };

    /** The cost, in steps, of following one link of such a chain. */
    private static final int CHAIN_STEPS = 5;

    private final Lua lua;

    Operators(Lua lua) {
        this.lua = lua;
    }

    public @Nullable Object metamethod(@Nullable Object value, LuaString event) {
        LuaTable metatable = lua.metatable(value);
        return metatable == null ? null : metatable.get(event);
    }

    @Nullable
    Object index(@Nullable Object container, @Nullable Object key) {
        Object holder = container;
        for (int step = 0; step < CHAIN_MAX; step++) {
            lua.budget().spend(step == 0 ? 0 : CHAIN_STEPS);
            Object handler;
            if (holder instanceof LuaTable table) {
                Object value = table.get(key);
                if (value != null || table.metatable() == null) {
                    return value;
                }
                handler = table.metatable().get(INDEX);
                if (handler == null) {
                    return null;
                }
            } else {
                handler = metamethod(holder, INDEX);
                if (handler == null) {
                    throw LuaError.ofType("index", step == 0 ? 0 : -1, holder);
                }
            }
            if (handler instanceof LuaFunction) {
                return Results.first(lua.invoke(handler, holder, key));
            }
            holder = handler;
        }
        throw new LuaError("loop in gettable");
    }

    void setIndex(@Nullable Object container, @Nullable Object key, @Nullable Object value) {
        Object holder = container;
        for (int step = 0; step < CHAIN_MAX; step++) {
            lua.budget().spend(step == 0 ? 0 : CHAIN_STEPS);
            Object handler;
            if (holder instanceof LuaTable table) {
                LuaTable metatable = table.metatable();
                handler = metatable == null || table.get(key) != null ? null : metatable.get(NEW_INDEX);
                if (handler == null) {
                    table.set(key, value);
                    return;
                }
            } else {
                handler = metamethod(holder, NEW_INDEX);
                if (handler == null) {
                    throw LuaError.ofType("index", step == 0 ? 0 : -1, holder);
                }
            }
            if (handler instanceof LuaFunction) {
                lua.invoke(handler, holder, key, value);
                return;
            }
            holder = handler;
        }
        throw new LuaError("loop in settable");
    }

    /**
     * The {@code __call} metamethod of a value that is not a function.
     *
     * @param operand the value's operand index in the instruction; -1 for none
     */
    LuaFunction callable(@Nullable Object value, int operand) {
        if (metamethod(value, CALL) instanceof LuaFunction function) {
            return function;
        }
        throw LuaError.ofType("call", operand, value);
    }

    /** Coerces a number or a numeric string; {@code null} for anything else. */
    public @Nullable Double number(@Nullable Object value) {
        if (value instanceof LuaString string) {
            return lua.number(string);
        }
        return value instanceof Double number ? number : null;
    }

    /** @param operator the offset from {@link Op#ADD} */
    @Nullable
    Object arithmetic(int operator, @Nullable Object one, @Nullable Object other) {
        Double left = number(one);
        Double right = number(other);
        if (left != null && right != null) {
            return Arithmetic.compute(Op.ADD + operator, left, right);
        }
        Object handler = metamethodOfEither(one, other, ARITHMETIC[operator]);
        if (handler == null) {
            throw LuaError.ofType("perform arithmetic on", left == null ? 0 : 1, left == null ? one : other);
        }
        return Results.first(lua.invoke(handler, one, other));
    }

    @Nullable
    Object negate(@Nullable Object value) {
        Double number = number(value);
        if (number != null) {
            return -number;
        }
        Object handler = metamethod(value, NEGATE);
        if (handler == null) {
            throw LuaError.ofType("perform arithmetic on", 0, value);
        }
        return Results.first(lua.invoke(handler, value, value));
    }

    Double length(@Nullable Object value) {
        return switch (value) {
            case LuaString string -> (double) string.length();
            case LuaTable table -> (double) table.length();
            case null, default -> throw LuaError.ofType("get length of", 0, value);
        };
    }

    private @Nullable Object metamethodOfEither(@Nullable Object one, @Nullable Object other, LuaString event) {
        Object handler = metamethod(one, event);
        return handler == null ? metamethod(other, event) : handler;
    }

    /** Raw equality, ignoring metatables. */
    public boolean isRawEqual(@Nullable Object one, @Nullable Object other) {
        if (one instanceof Double left) {
            return other instanceof Double right && (double) left == right;
        }
        if (one instanceof LuaString left && other instanceof LuaString right) {
            if (left.length() != right.length()) {
                return false;
            }
            lua.budget().spendBytes(left.length());
            return left.equals(right);
        }
        return Objects.equals(one, other);
    }

    boolean isEqual(@Nullable Object one, @Nullable Object other) {
        if (isRawEqual(one, other)) {
            return true;
        }
        if (one instanceof LuaTable && other instanceof LuaTable) {
            Object handler = sharedMetamethod(one, other, EQUAL);
            return handler != null && Lua.isTrue(Results.first(lua.invoke(handler, one, other)));
        }
        return false;
    }

    /** The metamethod that both values share, which comparisons require. */
    private @Nullable Object sharedMetamethod(@Nullable Object one, @Nullable Object other, LuaString event) {
        Object handler = metamethod(one, event);
        return handler != null && isRawEqual(handler, metamethod(other, event)) ? handler : null;
    }

    boolean isLess(@Nullable Object one, @Nullable Object other) {
        if (one instanceof Double left && other instanceof Double right) {
            return left < right;
        }
        if (one instanceof LuaString left && other instanceof LuaString right) {
            return compare(left, right) < 0;
        }
        Object handler = isSameType(one, other) ? sharedMetamethod(one, other, LESS) : null;
        if (handler == null) {
            throw notComparable(one, other);
        }
        return Lua.isTrue(Results.first(lua.invoke(handler, one, other)));
    }

    boolean isLessOrEqual(@Nullable Object one, @Nullable Object other) {
        if (one instanceof Double left && other instanceof Double right) {
            return left <= right;
        }
        if (one instanceof LuaString left && other instanceof LuaString right) {
            return compare(left, right) <= 0;
        }
        if (isSameType(one, other)) {
            Object handler = sharedMetamethod(one, other, LESS_EQUAL);
            if (handler != null) {
                return Lua.isTrue(Results.first(lua.invoke(handler, one, other)));
            }
            handler = sharedMetamethod(other, one, LESS);
            if (handler != null) {
                return !Lua.isTrue(Results.first(lua.invoke(handler, other, one)));
            }
        }
        throw notComparable(one, other);
    }

    private int compare(LuaString one, LuaString other) {
        lua.budget().spendBytes(Math.min(one.length(), other.length()));
        return one.compareTo(other);
    }

    private static boolean isSameType(@Nullable Object one, @Nullable Object other) {
        return Lua.typeName(one).equals(Lua.typeName(other));
    }

    private static LuaError notComparable(@Nullable Object one, @Nullable Object other) {
        String left = Lua.typeName(one);
        String right = Lua.typeName(other);
        return new LuaError(
                left.equals(right)
                        ? "attempt to compare two " + left + " values"
                        : "attempt to compare " + left + " with " + right);
    }

    /**
     * Concatenates a range of registers, from the right.
     *
     * @param names the operands' source names, for error messages
     */
    @Nullable
    Object concat(@Nullable Object[] registers, int first, int last, @Nullable Name[] names) {
        Object right = registers[last];
        int at = last - 1;
        while (at >= first) {
            if (isStringOrNumber(registers[at]) && isStringOrNumber(right)) {
                int start = at;
                while (start > first && isStringOrNumber(registers[start - 1])) {
                    start--;
                }
                right = join(registers, start, at, right);
                at = start - 1;
            } else {
                Object left = registers[at];
                Object handler = metamethodOfEither(left, right, CONCAT);
                if (handler == null) {
                    boolean isRight = isStringOrNumber(left);
                    int culprit = isRight ? at + 1 : at;
                    boolean isNamed = !isRight || culprit == last;
                    LuaError error = LuaError.ofType("concatenate", -1, isRight ? right : left);
                    error.freeze(lua.position(1), isNamed ? names[culprit - first] : null);
                    throw error;
                }
                right = Results.first(lua.invoke(handler, left, right));
                at--;
            }
        }
        return right;
    }

    private static boolean isStringOrNumber(@Nullable Object value) {
        return value instanceof LuaString || value instanceof Double;
    }

    private LuaString join(@Nullable Object[] registers, int start, int end, @Nullable Object last) {
        LuaString[] parts = new LuaString[end - start + 2];
        long length = 0;
        for (int at = 0; at < parts.length; at++) {
            Object value = at == parts.length - 1 ? last : registers[start + at];
            parts[at] = value instanceof Double number ? digits(number) : Objects.requireNonNull((LuaString) value);
            length += parts[at].length();
        }
        lua.budget().allocate(Lua.STRING_BYTES + length);
        if (length > Lua.STRING_MAX) {
            throw new LuaError("string length overflow");
        }
        byte[] joined = new byte[(int) length];
        int at = 0;
        for (LuaString part : parts) {
            System.arraycopy(part.bytes(), 0, joined, at, part.length());
            at += part.length();
        }
        return LuaString.wrap(joined);
    }

    private LuaString digits(double number) {
        lua.budget().spendFormatting(number);
        return NumberText.of(number);
    }
}
