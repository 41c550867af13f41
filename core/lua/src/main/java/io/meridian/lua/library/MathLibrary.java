// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library;

import static io.meridian.lua.library.common.Library.add;

import io.meridian.lua.library.common.Library;
import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.HostFunction;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaTable;
import io.meridian.lua.runtime.Power;
import io.meridian.lua.runtime.Results;
import java.util.function.DoubleUnaryOperator;

/** The {@code math} library. It uses {@link StrictMath}, whose results are the same on every machine. */
final class MathLibrary {
    private static final double DEGREE = Math.PI / 180;

    private MathLibrary() {}

    static void install(Lua lua, RandomNumbers random) {
        LuaTable math = new LuaTable(lua.budget());
        addFunction(math, "abs", Math::abs);
        addFunction(math, "acos", StrictMath::acos);
        addFunction(math, "asin", StrictMath::asin);
        addFunction(math, "atan", StrictMath::atan);
        add(math, "atan2", call -> StrictMath.atan2(call.number(1), call.number(2)));
        addFunction(math, "ceil", Math::ceil);
        addFunction(math, "cos", StrictMath::cos);
        addFunction(math, "cosh", StrictMath::cosh);
        addFunction(math, "deg", value -> value / DEGREE);
        addFunction(math, "exp", StrictMath::exp);
        addFunction(math, "floor", Math::floor);
        HostFunction remainder = HostFunction.of(call -> call.number(1) % call.number(2));
        math.set("fmod", remainder);
        math.set("mod", remainder);
        add(math, "frexp", MathLibrary::frexp);
        add(math, "ldexp", call -> Math.scalb(call.number(1), Library.integer(call, 2)));
        addFunction(math, "log", StrictMath::log);
        addFunction(math, "log10", StrictMath::log10);
        add(math, "max", MathLibrary::max);
        add(math, "min", MathLibrary::min);
        add(math, "modf", MathLibrary::modf);
        add(math, "pow", call -> Power.of(call.number(1), call.number(2)));
        addFunction(math, "rad", value -> value * DEGREE);
        add(math, "random", call -> random(call, random));
        add(math, "randomseed", call -> {
            random.seed(Library.integer(call, 1));
            return Results.NONE;
        });
        addFunction(math, "sin", StrictMath::sin);
        addFunction(math, "sinh", StrictMath::sinh);
        addFunction(math, "sqrt", Math::sqrt);
        addFunction(math, "tan", StrictMath::tan);
        addFunction(math, "tanh", StrictMath::tanh);
        math.set("huge", Double.POSITIVE_INFINITY);
        math.set("pi", Math.PI);
        Library.publish(lua, "math", math);
    }

    private static void addFunction(LuaTable math, String name, DoubleUnaryOperator function) {
        add(math, name, call -> function.applyAsDouble(call.number(1)));
    }

    /** Splits a number into a mantissa in [0.5, 1) and a power of two. */
    private static Results frexp(Call call) {
        double value = call.number(1);
        if (value == 0 || Double.isNaN(value) || Double.isInfinite(value)) {
            return Results.of(value, 0.0);
        }
        int exponent = Math.getExponent(value) + 1;
        if (Math.abs(value) < Double.MIN_NORMAL) {
            exponent = Math.getExponent(value * 0x1p64) + 1 - 64;
        }
        // Scale in two steps, because the factor for a very small number overflows a double.
        double fraction = Math.scalb(Math.scalb(value, -exponent / 2), -exponent - -exponent / 2);
        return Results.of(fraction, (double) exponent);
    }

    private static Results modf(Call call) {
        double value = call.number(1);
        double integral = value < 0 ? Math.ceil(value) : Math.floor(value);
        double fraction = Double.isInfinite(value) ? 0 : value - integral;
        return Results.of(integral, Math.copySign(fraction, value));
    }

    private static Double max(Call call) {
        double max = call.number(1);
        for (int i = 2; i <= call.count(); i++) {
            double value = call.number(i);
            if (value > max) {
                max = value;
            }
        }
        return max;
    }

    private static Double min(Call call) {
        double min = call.number(1);
        for (int i = 2; i <= call.count(); i++) {
            double value = call.number(i);
            if (value < min) {
                min = value;
            }
        }
        return min;
    }

    private static Double random(Call call, RandomNumbers numbers) {
        double random = numbers.nextFraction();
        return switch (call.count()) {
            case 0 -> random;
            case 1 -> {
                int max = Library.integer(call, 1);
                if (max < 1) {
                    throw call.badArgument(1, "interval is empty");
                }
                yield Math.floor(random * max) + 1;
            }
            case 2 -> {
                int min = Library.integer(call, 1);
                int max = Library.integer(call, 2);
                if (min > max) {
                    throw call.badArgument(2, "interval is empty");
                }
                // The range overflows as it does in Redis.
                yield Math.floor(random * (max - min + 1)) + min;
            }
            default -> throw call.error("wrong number of arguments");
        };
    }
}
